namespace Netcd.Kubernetes;

/// <summary>The parts of an object that lists and trees show.</summary>
public sealed record ObjectHeader
{
    public required ValueEncoding Encoding { get; init; }

    /// <summary>The API version. It is empty if the value is encrypted, as are the other texts.</summary>
    public string ApiVersion { get; init; } = "";

    public string Kind { get; init; } = "";

    public string Name { get; init; } = "";

    /// <summary>The namespace; empty for cluster-wide objects.</summary>
    public string Namespace { get; init; } = "";

    public string Uid { get; init; } = "";

    /// <summary>When the API server created the object; null if it has no time.</summary>
    public DateTimeOffset? Created { get; init; }

    public IReadOnlyDictionary<string, string> Labels { get; init; } = NoLabels;

    public IReadOnlyList<ObjectOwner> Owners { get; init; } = [];

    /// <summary>Describes the encryption; null if the value is not encrypted.</summary>
    public EncryptionLabel? Encryption { get; init; }

    private static IReadOnlyDictionary<string, string> NoLabels { get; } = new Dictionary<string, string>();
}
