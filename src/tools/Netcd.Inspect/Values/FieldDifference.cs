using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Netcd.Base;

namespace Netcd.Inspect.Values;

/// <summary>Lists the fields in which two objects differ, one per line.</summary>
internal static class FieldDifference
{
    // Here the API server records who set which field. It changes with every write, so it is left out.
    private const string Ownership = "metadata.managedFields";

    // Members that identify the elements of a list in Kubernetes objects.
    private static readonly string[] Identities = ["name", "type", "uid", "key"];

    public static List<string> Lines(JsonObject before, JsonObject after)
    {
        var lines = new List<string>();
        Compare("", before, after, lines);
        return lines;
    }

    private static void Compare(string path, JsonNode? before, JsonNode? after, List<string> lines)
    {
        if (JsonNode.DeepEquals(before, after))
        {
            return;
        }

        switch (before, after)
        {
            case (JsonObject old, JsonObject present):
                var start = path.Length == 0 ? "" : path + ".";
                CompareMembers(start, "", old.ToDictionary(), present.ToDictionary(), lines);
                break;
            case (JsonArray old, JsonArray present):
                var (oldItems, items) = (ByIdentity(old, present), ByIdentity(present, old));
                CompareMembers(path + "[", "]", oldItems, items, lines);
                if (!oldItems.Keys.Where(items.ContainsKey).SequenceEqual(items.Keys.Where(oldItems.ContainsKey)))
                {
                    lines.Add($"~ {VisibleText.Of(path)}: in another order");
                }

                break;
            case (JsonValue old, JsonValue present) when TextOf(old) is { } from && TextOf(present) is { } to
                && (from.Contains('\n') || to.Contains('\n')):
                lines.Add($"~ {VisibleText.Of(path)}:");
                lines.AddRange(LineDifference.Lines(from, to).Select(line => "    " + line));
                break;
            default:
                lines.Add($"~ {VisibleText.Of(path)}: {Show(before)} -> {Show(after)}");
                break;
        }
    }

    private static void CompareMembers(
        string start, string end, Dictionary<string, JsonNode?> before, Dictionary<string, JsonNode?> after,
        List<string> lines)
    {
        foreach (var name in before.Keys.Union(after.Keys))
        {
            var path = start + name + end;
            if (path == Ownership)
            {
                continue;
            }

            if (!after.TryGetValue(name, out var present))
            {
                lines.Add($"- {VisibleText.Of(path)}: {Show(before[name])}");
            }
            else if (!before.TryGetValue(name, out var old))
            {
                lines.Add($"+ {VisibleText.Of(path)}: {Show(present)}");
            }
            else
            {
                Compare(path, old, present, lines);
            }
        }
    }

    // Identifies elements by a member that is different in each, such as a container's name, or else by their position.
    private static Dictionary<string, JsonNode?> ByIdentity(JsonArray list, JsonArray other)
    {
        foreach (var member in Identities)
        {
            if (IsIdentity(member, list) && IsIdentity(member, other))
            {
                // IsIdentity has checked that each element has this member.
                return list.ToDictionary(element => TextOf(element![member])!, StringComparer.Ordinal);
            }
        }

        return list.Index().ToDictionary(element => element.Index.ToString(), element => element.Item);
    }

    private static bool IsIdentity(string member, JsonArray list)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        return list.All(element => element is JsonObject && TextOf(element[member]) is { } text && seen.Add(text));
    }

    private static string? TextOf(JsonNode? node) =>
        node is JsonValue value && value.TryGetValue<string>(out var text) ? text : null;

    private static string Show(JsonNode? node)
    {
        if (node is null)
        {
            return "null";
        }

        var text = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(
            text, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
        {
            node.WriteTo(writer);
        }

        return VisibleText.Of(Encoding.UTF8.GetString(text.WrittenSpan));
    }
}
