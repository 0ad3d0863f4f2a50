using System.Text.Json.Nodes;

namespace Netcd.Inspect.Cluster.Objects;

/// <summary>Hides the values of secrets in a comparison, as kubectl diff does.</summary>
internal static class SecretMask
{
    private const string LastApplied = "kubectl.kubernetes.io/last-applied-configuration";

    /// <summary>Replaces the values of both objects if they are secrets. Different values stay different.</summary>
    public static void Apply(JsonObject before, JsonObject after)
    {
        if (!IsSecret(before) && !IsSecret(after))
        {
            return;
        }

        foreach (var member in new[] { "data", "stringData" })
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
    }

    private static bool IsSecret(JsonObject content) => new ObjectPart(content)["kind"].Text == "Secret";

    private static void Hide(JsonObject? before, JsonObject? after)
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
