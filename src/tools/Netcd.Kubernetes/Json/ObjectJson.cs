using System.Text;
using System.Text.Json.Nodes;
using Netcd.Base.GoSyntax;

namespace Netcd.Kubernetes.Json;

/// <summary>Writes JSON as Go's encoder does.</summary>
internal sealed class ObjectJson(StringBuilder output, string indentation)
{
    /// <summary>Formats a value on one line and without spaces, as API servers store it.</summary>
    public static string Compact(JsonNode? value) => Write(value, "");

    public static string Write(JsonNode? value, string indentation)
    {
        var output = new StringBuilder();
        new ObjectJson(output, indentation).WriteValue(value, 0);
        return output.ToString();
    }

    private void WriteValue(JsonNode? value, int depth)
    {
        switch (value)
        {
            case JsonObject members:
                WriteList('{', '}', members.OrderBy(static one => one.Key, StringComparer.Ordinal), depth, member =>
                {
                    GoJson.AppendString(output, member.Key);
                    output.Append(indentation.Length > 0 ? ": " : ":");
                    WriteValue(member.Value, depth + 1);
                });
                break;
            case JsonArray items:
                WriteList('[', ']', items, depth, item => WriteValue(item, depth + 1));
                break;
            case JsonValue text when text.TryGetValue(out string? characters):
                GoJson.AppendString(output, characters);
                break;
            default:
                output.Append(GoFloat.InJson(value));
                break;
        }
    }

    private void WriteList<T>(char start, char end, IEnumerable<T> items, int depth, Action<T> write)
    {
        output.Append(start);
        var isEmpty = true;
        foreach (var item in items)
        {
            output.Append(isEmpty ? "" : ",");
            isEmpty = false;
            StartLine(depth + 1);
            write(item);
        }

        if (!isEmpty)
        {
            StartLine(depth);
        }

        output.Append(end);
    }

    private void StartLine(int depth)
    {
        if (indentation.Length > 0)
        {
            output.Append('\n').Insert(output.Length, indentation, depth);
        }
    }
}
