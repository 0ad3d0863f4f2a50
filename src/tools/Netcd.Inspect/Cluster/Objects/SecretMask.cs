using System.Text.Json.Nodes;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Objects;

/// <summary>Hides the values of secrets in a comparison, as kubectl diff does.</summary>
internal static class SecretMask
{
    private const string LastApplied = "kubectl.kubernetes.io/last-applied-configuration";

    private static readonly string[] OpenMembers = ["apiVersion", "kind", "metadata", "type", "immutable"];

    /// <summary>
    /// Replaces the values of both objects if their key or their kind is that of a secret. Different values stay
    /// different. Returns false if a secret is so damaged that its values may be in any field.
    /// </summary>
    public static bool TryApply(RegistryPlace place, JsonObject before, JsonObject after)
    {
        if (place is not { Resource: "secrets", Group: "" } && !IsSecret(before) && !IsSecret(after))
        {
            return true;
        }

        if (!IsRecognizable(before, place) || !IsRecognizable(after, place))
        {
            return false;
        }

        // Damage can give the data another name.
        foreach (var member in Names(before).Union(Names(after)).Except(OpenMembers).ToList())
        {
            Hide(before[member] as JsonObject, after[member] as JsonObject);

            // A malformed secret may have a text or a list in place of its entries.
            var isSame = JsonNode.DeepEquals(before[member], after[member]);
            Mask(before[member] is JsonValue or JsonArray ? before : null, member, isSame ? "***" : "*** (before)");
            Mask(after[member] is JsonValue or JsonArray ? after : null, member, isSame ? "***" : "*** (after)");
        }

        // kubectl apply keeps a copy of the whole secret in this annotation.
        (new ObjectPart(before)["metadata"]["annotations"].Node as JsonObject)?.Remove(LastApplied);
        (new ObjectPart(after)["metadata"]["annotations"].Node as JsonObject)?.Remove(LastApplied);
        return true;
    }

    private static bool IsRecognizable(JsonObject content, RegistryPlace place) =>
        IsSecret(content) && new ObjectPart(content)["metadata"]["name"].TextOr(place.Name) == place.Name;

    private static bool IsSecret(JsonObject content) => new ObjectPart(content)["kind"].Text == "Secret";

    /// <summary>Replaces all values of two maps. Different values stay different.</summary>
    public static void Hide(JsonObject? before, JsonObject? after)
    {
        foreach (var name in Names(before).Union(Names(after)).ToList())
        {
            var isSame = before is not null && after is not null && JsonNode.DeepEquals(before[name], after[name]);
            Mask(before, name, isSame ? "***" : "*** (before)");
            Mask(after, name, isSame ? "***" : "*** (after)");
        }
    }

    private static IEnumerable<string> Names(JsonObject? members) => members?.Select(member => member.Key) ?? [];

    private static void Mask(JsonObject? members, string name, string text)
    {
        if (members?.ContainsKey(name) == true)
        {
            members[name] = text;
        }
    }
}
