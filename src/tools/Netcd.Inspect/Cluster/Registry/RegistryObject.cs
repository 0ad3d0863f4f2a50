using System.Text.Json.Nodes;
using Netcd.Base;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Registry;

/// <summary>An object as the registry stores it. Its namespace and name come from the key.</summary>
public sealed record RegistryObject(ApiResource Resource, string Namespace, string Name, StoredKey Stored)
{
    public const string Damaged = "<damaged>";

    /// <summary>The content as the API serves it; null if it cannot be read.</summary>
    public JsonObject? Content { get; private init; }

    /// <summary>The reason why the content cannot be read, in one word; empty if it can be read.</summary>
    public string Problem { get; private init; } = "";

    /// <summary>The reason why the content cannot be read, in a sentence; empty if it can be read.</summary>
    public string ProblemText { get; private init; } = "";

    /// <summary>Whether the API server cannot decode the value. It cannot list the resource then.</summary>
    public bool IsDamaged => Problem == Damaged;

    public ObjectPart Part => new(Content);

    /// <summary>Returns the object with its content, or with the reason why the content cannot be read.</summary>
    public RegistryObject Decode(KindTable kinds)
    {
        var stored = ObjectReader.ReadChecked(Stored.Readable, kinds, out var damage);
        if (stored is { Encryption: { } label })
        {
            return this with
            {
                Problem = "<encrypted>",
                ProblemText = Stored.DecryptionProblem ?? EncryptionText.WithoutKey(label),
            };
        }

        // The reader returns an object with content unless it names damage.
        damage ??= Resource.FindMismatch(stored!, Namespace, Name, kinds);
        return damage is null
            ? this with { Content = Served(stored!.Content!, Stored.ModRevision, kinds) }
            : this with
            {
                Problem = Damaged,
                ProblemText = $"the API server cannot decode this value: {VisibleText.Of(damage)}",
            };
    }

    // The resource version is not stored. The API server sets it to etcd's revision when it reads an object.
    private JsonObject Served(JsonObject content, long revision, KindTable kinds)
    {
        ServedForm.Convert(content, kinds);
        if (Resource is { WantedVersion: { } version, NeedsWebhook: false })
        {
            content["apiVersion"] = $"{Resource.Group}/{version}";
        }

        const string Member = "resourceVersion";
        if (content["metadata"] is JsonObject metadata)
        {
            metadata.Remove(Member);
            var position = metadata.TakeWhile(member => string.CompareOrdinal(member.Key, Member) < 0).Count();
            metadata.Insert(position, Member, JsonValue.Create($"{revision}"));
        }

        return content;
    }
}
