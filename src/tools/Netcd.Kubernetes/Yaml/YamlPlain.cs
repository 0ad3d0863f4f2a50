using System.Globalization;
using System.Text.Json.Nodes;
using Netcd.Base.GoSyntax;

namespace Netcd.Kubernetes.Yaml;

/// <summary>Interprets text without quotes as YAML 1.1, like <c>go-yaml</c>.</summary>
internal static class YamlPlain
{
    private static readonly HashSet<string> Yes =
        new(StringComparer.Ordinal) { "y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON" };

    private static readonly HashSet<string> No =
        new(StringComparer.Ordinal) { "n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF" };

    private static readonly HashSet<string> Null = new(StringComparer.Ordinal) { "", "~", "null", "Null", "NULL" };

    /// <summary>Infinities and "not a number", which JSON does not have.</summary>
    public static IReadOnlySet<string> NotFinite { get; } = new HashSet<string>(StringComparer.Ordinal)
    {
        ".nan", ".NaN", ".NAN", ".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF", "-.inf", "-.Inf", "-.INF",
    };

    /// <summary>Whether a text is read as text, and not as a number, a time or another value.</summary>
    public static bool IsText(string text) =>
        !TryRead(text, out _) && !NotFinite.Contains(text) && !YamlTime.IsTime(text) && !YamlTime.IsInBase60(text);

    /// <summary>Reads null, booleans and numbers. Returns false for everything else, such as text.</summary>
    public static bool TryRead(string text, out JsonNode? value)
    {
        value = null;
        if (Null.Contains(text))
        {
            return true;
        }

        if (Yes.Contains(text) || No.Contains(text))
        {
            value = JsonValue.Create(Yes.Contains(text));
            return true;
        }

        value = text[0] switch
        {
            '.' when IsDecimal(text) => ReadDecimal(text),
            '+' or '-' or (>= '0' and <= '9') => ReadNumber(text.Replace("_", "", StringComparison.Ordinal)),
            _ => null,
        };
        return value is not null;
    }

    private static JsonValue? ReadNumber(string text)
    {
        if (GoNumber.TryParseInt64(text, 0, out var whole, out _))
        {
            return JsonValue.Create(whole);
        }

        if (GoNumber.TryParseUInt64(text, 0, out var positive, out _))
        {
            return JsonValue.Create(positive);
        }

        return IsDecimal(text) ? ReadDecimal(text) : null;
    }

    private static JsonValue? ReadDecimal(string text)
    {
        var number = double.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture);
        return double.IsFinite(number) ? JsonValue.Create(number) : null;
    }

    // [-+] digits [. digits] [e [-+] digits]; at least one digit before the exponent.
    private static bool IsDecimal(ReadOnlySpan<char> text)
    {
        text = WithoutSign(text);
        var whole = CountDigits(text);
        text = text[whole..];
        if (text is ['.', ..])
        {
            var fraction = CountDigits(text[1..]);
            text = text[(1 + fraction)..];
            whole += fraction;
        }

        if (whole == 0 || text.IsEmpty)
        {
            return whole > 0;
        }

        var exponent = WithoutSign(text[1..]);
        return text[0] is 'e' or 'E' && !exponent.IsEmpty && CountDigits(exponent) == exponent.Length;
    }

    private static ReadOnlySpan<char> WithoutSign(ReadOnlySpan<char> text) =>
        text is ['-' or '+', ..] ? text[1..] : text;

    private static int CountDigits(ReadOnlySpan<char> text)
    {
        var rest = text.IndexOfAnyExceptInRange('0', '9');
        return rest < 0 ? text.Length : rest;
    }
}
