using System.Text.Json.Nodes;

namespace Netcd.Kubernetes.Json;

/// <summary>Creates JSON objects with sorted keys, as kubectl prints them.</summary>
internal static class SortedObject
{
    /// <summary>Creates an object. If a key occurs twice, the last value is used.</summary>
    public static JsonObject Of(List<KeyValuePair<string, JsonNode?>> members)
    {
        if (IsSorted(members))
        {
            return new JsonObject(members);
        }

        // OrderBy keeps the order of equal keys.
        var result = new JsonObject();
        foreach (var (key, value) in members.OrderBy(static member => member.Key, StringComparer.Ordinal))
        {
            result[key] = value;
        }

        return result;
    }

    private static bool IsSorted(List<KeyValuePair<string, JsonNode?>> members)
    {
        for (var index = 1; index < members.Count; index++)
        {
            if (string.CompareOrdinal(members[index - 1].Key, members[index].Key) >= 0)
            {
                return false;
            }
        }

        return true;
    }
}
