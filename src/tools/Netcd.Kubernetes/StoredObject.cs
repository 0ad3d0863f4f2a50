using System.Text.Json.Nodes;

namespace Netcd.Kubernetes;

/// <summary>A value that an API server wrote.</summary>
public sealed record StoredObject
{
    public required ValueEncoding Encoding { get; init; }

    /// <summary>The API version, such as <c>apps/v1</c>; empty if the value is encrypted.</summary>
    public string ApiVersion { get; init; } = "";

    /// <summary>The kind, such as <c>Deployment</c>; empty if the value is encrypted.</summary>
    public string Kind { get; init; } = "";

    /// <summary>
    /// False if the kind is not in the table, or if the bytes do not match it. <see cref="Content"/> then contains the
    /// metadata, and the other fields under their numbers.
    /// </summary>
    public bool IsKnownKind { get; init; }

    /// <summary>The object as kubectl shows it, with sorted keys; null if the value is encrypted.</summary>
    public JsonObject? Content { get; init; }

    /// <summary>
    /// The newest release of Kubernetes that can have written these bytes, such as 24 for 1.24; null if there is no
    /// limit. <see cref="ObjectWriter"/> needs it to write the same bytes again.
    /// </summary>
    public int? Release { get; init; }

    /// <summary>Whether the bytes contain empty fields that Kubernetes has removed. The content lacks them.</summary>
    public bool HidesRemovedFields { get; init; }

    /// <summary>Describes the encryption; null if the value is not encrypted.</summary>
    public EncryptionLabel? Encryption { get; init; }
}
