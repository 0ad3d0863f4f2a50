using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.Base.Protobuf;
using Netcd.Kubernetes.Json;

namespace Netcd.Kubernetes.Protobuf;

/// <summary>Writes the fields that <see cref="NumberedFields"/> reads.</summary>
internal static class NumberedWriter
{
    /// <summary>Writes the numbered fields among the members of an object.</summary>
    /// <param name="output">Where to write them.</param>
    /// <param name="content">The object.</param>
    /// <param name="prefix">Start of the fields' names; see <see cref="NumberedFields"/>.</param>
    /// <param name="path">Path of the object.</param>
    public static void WriteAll(ReverseWriter output, JsonObject content, string prefix, FieldPath path)
    {
        var fields = content.Select(field => (Number: NumberOf(field.Key, prefix), field.Value))
            .Where(static field => field.Number > 0)
            .OrderByDescending(static field => field.Number);
        foreach (var (number, value) in fields)
        {
            Write(output, number, value, path.Field($"{prefix}{number}"));
        }
    }

    // Returns 0 for names that are not such a number.
    private static int NumberOf(string name, string prefix) =>
        name.StartsWith(prefix, StringComparison.Ordinal)
        && int.TryParse(name.AsSpan(prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : 0;

    private static void Write(ReverseWriter output, int number, JsonNode? value, FieldPath path)
    {
        switch (value)
        {
            case JsonArray items:
                for (var index = items.Count - 1; index >= 0; index--)
                {
                    Write(output, number, items[index], path.Item(index));
                }

                break;
            case JsonObject message:
                if (message.FirstOrDefault(one => NumberOf(one.Key, "") == 0).Key is { } name)
                {
                    throw path.Field(name).Invalid("there is no such field");
                }

                var end = output.Length;
                WriteAll(output, message, "", path);
                output.Close(number, end);
                break;
            case JsonValue text when text.TryGetValue(out string? characters):
                WriteText(output, number, characters, path);
                break;
            case JsonValue whole when JsonValues.TryGetInt64(whole, out var integer):
                output.Number(number, integer);
                break;
            default:
                throw path.Invalid("a field without a name must be text, a whole number, a list or an object");
        }
    }

    private static void WriteText(ReverseWriter output, int number, string text, FieldPath path)
    {
        try
        {
            if (text.StartsWith(NumberedFields.Base64Prefix, StringComparison.Ordinal))
            {
                output.Delimited(number, Convert.FromBase64String(text[NumberedFields.Base64Prefix.Length..]));
            }
            else if (text.StartsWith(NumberedFields.Fixed32Prefix, StringComparison.Ordinal))
            {
                WriteFixed(NumberedFields.Fixed32Prefix, sizeof(uint), WireType.Fixed32);
            }
            else if (text.StartsWith(NumberedFields.Fixed64Prefix, StringComparison.Ordinal))
            {
                WriteFixed(NumberedFields.Fixed64Prefix, sizeof(ulong), WireType.Fixed64);
            }
            else
            {
                output.Delimited(number, Encoding.UTF8.GetBytes(text));
            }
        }
        catch (FormatException)
        {
            throw path.Invalid("the encoded bytes are not valid");
        }

        void WriteFixed(string prefix, int length, WireType wireType)
        {
            var bytes = Convert.FromHexString(text[prefix.Length..]);
            output.Bytes(bytes.Length == length ? bytes : throw new FormatException());
            output.Tag(number, wireType);
        }
    }
}
