using System.Globalization;
using Netcd.Base.GoSyntax;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Netcd.Yaml;

/// <summary>
/// Determines the type of a YAML 1.1 scalar: <c>yes</c> is true, <c>0x64</c> and <c>1_00</c> are 100, <c>~</c> is null,
/// and quoted text is a string (gopkg.in/yaml.v2, resolve.go).
/// </summary>
internal static class YamlScalar
{
    private static readonly string[] Nulls = ["", "~", "null", "Null", "NULL"];

    private static readonly string[] Trues =
        ["y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON"];

    private static readonly string[] Falses =
        ["n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF"];

    public static YamlNode Resolve(Scalar scalar)
    {
        var text = scalar.Value;
        var tag = scalar.Tag.IsEmpty ? "" : scalar.Tag.Value;
        if (tag.EndsWith(":str", StringComparison.Ordinal)
            || (scalar.Style != ScalarStyle.Plain && tag.Length == 0))
        {
            return new YamlNode(YamlKind.String, text);
        }

        var (kind, value) = Nulls.Contains(text) ? (YamlKind.Null, "")
            : Trues.Contains(text) ? (YamlKind.Bool, "true")
            : Falses.Contains(text) ? (YamlKind.Bool, "false")
            : Number(text) is { } number ? (YamlKind.Number, number)
            : (YamlKind.String, text);
        return new YamlNode(kind, value) { Plain = scalar.Style == ScalarStyle.Plain ? text : null };
    }

    // Returns a number as Go writes it into JSON, or null if the text is not a number.
    private static string? Number(string text)
    {
        if (text.Length == 0 || !(char.IsAsciiDigit(text[0]) || text[0] is '-' or '+' or '.'))
        {
            return null;
        }

        var plain = text.Replace("_", "", StringComparison.Ordinal);
        if (GoNumber.TryParseInt64(plain, 0, out var whole, out _))
        {
            return whole.ToString(CultureInfo.InvariantCulture);
        }

        if (GoNumber.TryParseUInt64(plain, 0, out var large, out _))
        {
            return large.ToString(CultureInfo.InvariantCulture);
        }

        const NumberStyles Style =
            NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;
        return double.TryParse(plain, Style, CultureInfo.InvariantCulture, out var number) && double.IsFinite(number)
            ? JsonOf(number)
            : null;
    }

    // Like encoding/json, use an exponent only for very small and very large numbers.
    private static string JsonOf(double number) =>
        number != 0 && (Math.Abs(number) < 1e-6 || Math.Abs(number) >= 1e21)
            ? number.ToString("0.################e+00", CultureInfo.InvariantCulture)
            : number.ToString("0.#################", CultureInfo.InvariantCulture);
}
