using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.Base.GoSyntax;
using Netcd.Kubernetes.Json;
using Netcd.Kubernetes.Schema;

namespace Netcd.Kubernetes.Protobuf;

/// <summary>Writes the messages that <see cref="SpecialValues"/> reads.</summary>
internal static class SpecialWriter
{
    private const string NoTime = "must be a time such as 2006-01-02T15:04:05Z";

    private static readonly string[] TimeFormats = ["yyyy-MM-dd'T'HH:mm:ssK", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK"];

    /// <summary>Writes the content of the message, without its tag. Null is written as the type's zero value.</summary>
    public static void Write(ReverseWriter output, JsonNode? value, SchemaValue type, FieldPath path)
    {
        switch (type)
        {
            case SchemaValue.Time or SchemaValue.MicroTime:
                WriteTime(output, value, type, path);
                break;
            case SchemaValue.Duration:
                var text = value is null ? "0" : TextOf(value, path);
                output.Number(1, GoDuration.TryParseNanoseconds(text, out var nanoseconds)
                    ? nanoseconds
                    : throw path.Invalid("must be a duration such as 1m30s"));
                break;
            case SchemaValue.Quantity:
                // A quantity may also be a number without quotes.
                var written = value switch { null => "0", JsonValue => value.ToString(), _ => "" };
                var amount = QuantityText.Normalize(written)
                    ?? throw path.Invalid("must be an amount such as 500m or 1Gi");
                output.Delimited(1, Encoding.UTF8.GetBytes(amount));
                break;
            case SchemaValue.IntOrString:
                WriteIntOrString(output, value, path);
                break;
            case SchemaValue.Json when value is not null:
                output.Delimited(1, Encoding.UTF8.GetBytes(ObjectJson.Compact(value)));
                break;
            case SchemaValue.Texts when value is JsonArray texts:
                for (var index = texts.Count - 1; index >= 0; index--)
                {
                    output.Delimited(1, Encoding.UTF8.GetBytes(TextOf(texts[index], path.Item(index))));
                }

                break;
            case SchemaValue.Texts when value is not null:
                throw path.Invalid("must be a list of texts");
        }
    }

    public static string TextOf(JsonNode? value, FieldPath path) =>
        value is JsonValue node && node.TryGetValue(out string? text)
            ? text
            : throw path.Invalid("must be text; put it in quotes");

    /// <summary>Checks a time that is stored as text. Go needs its zone as <c>Z</c> or <c>+01:00</c>.</summary>
    public static void CheckTime(JsonNode? value, FieldPath path)
    {
        if (value is null)
        {
            return;
        }

        // Go accepts more digits after the point than the framework.
        var text = TextOf(value, path);
        var zone = text switch { [.., 'Z'] => 1, [.., '+' or '-', _, _, ':', _, _] => 6, _ => 0 };
        var local = text[..^zone].Split('.', 2);
        if (zone == 0 || (local is [_, var digits] && (digits.Length == 0 || !digits.All(char.IsAsciiDigit)))
            || !DateTimeOffset.TryParseExact(
                local[0] + text[^zone..], TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.None, out _))
        {
            throw path.Invalid(NoTime);
        }
    }

    private static void WriteTime(ReverseWriter output, JsonNode? value, SchemaValue type, FieldPath path)
    {
        if (value is null)
        {
            return;
        }

        var text = TextOf(value, path);
        if (!DateTimeOffset.TryParseExact(
                text, TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time))
        {
            throw path.Invalid(NoTime);
        }

        var microseconds = time.Ticks % TimeSpan.TicksPerSecond / TimeSpan.TicksPerMicrosecond;
        output.Number(2, type == SchemaValue.MicroTime ? microseconds * 1000 : 0);
        output.Number(1, time.ToUnixTimeSeconds());
    }

    private static void WriteIntOrString(ReverseWriter output, JsonNode? value, FieldPath path)
    {
        long number = 0;
        var text = "";
        var isText = value is JsonValue node && node.TryGetValue(out text);
        if (!isText && value is not null && (!JsonValues.TryGetInt64(value, out number) || number != (int)number))
        {
            throw path.Invalid("must be text or a whole number");
        }

        output.Delimited(3, Encoding.UTF8.GetBytes(text ?? ""));
        output.Number(2, number);
        output.Number(1, isText ? 1 : 0);
    }
}
