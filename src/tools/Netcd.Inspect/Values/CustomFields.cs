using System.Text.Json;
using System.Text.Json.Nodes;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Values;

/// <summary>Checks an edit of a custom resource, whose schema the table of kinds does not have.</summary>
internal static class CustomFields
{
    /// <summary>
    /// Refuses new values that are not text in the labels and annotations of embedded objects, such as pod templates,
    /// and in their selectors. Values that the user has not changed are accepted.
    /// </summary>
    /// <exception cref="ObjectFormatException">Such a value is not text.</exception>
    public static void CheckTexts(JsonNode? before, JsonNode? after) => Check(before, after, "");

    private static void Check(JsonNode? before, JsonNode? after, string path)
    {
        if (after is JsonArray items)
        {
            foreach (var (index, item) in items.Index())
            {
                Check((before as JsonArray)?.ElementAtOrDefault(index), item, $"{path}[{index}]");
            }
        }

        foreach (var (name, value) in after as JsonObject ?? [])
        {
            var old = (before as JsonObject)?[name];
            if (HoldsTexts(path)
                && value?.GetValueKind() is JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False
                && !JsonNode.DeepEquals(old, value))
            {
                throw new ObjectFormatException($"{path}.{name}: must be text; put it in quotes");
            }

            Check(old, value, path.Length == 0 ? name : $"{path}.{name}");
        }
    }

    private static bool HoldsTexts(string path) =>
        path.Split('.') is [.., "metadata", "labels" or "annotations"] or [.., "matchLabels"];
}
