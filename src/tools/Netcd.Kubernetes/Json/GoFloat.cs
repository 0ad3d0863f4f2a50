using System.Globalization;
using System.Text.Json.Nodes;

namespace Netcd.Kubernetes.Json;

/// <summary>Formats floating point numbers like Go, with the fewest digits that identify the number.</summary>
internal static class GoFloat
{
    // Outside of these powers of ten, Go's format 'g' writes an exponent.
    private const int ExponentMax = 6;
    private const int ExponentMin = -4;

    // In JSON, Go writes an exponent only outside of this larger range.
    private const int JsonExponentMax = 21;
    private const int JsonExponentMin = -6;

    /// <summary>Formats a number like Go's 'g', which YAML uses: <c>0.25</c>, <c>1.5e+06</c>, <c>1e-05</c>.</summary>
    public static string Short(double number)
    {
        var (digits, exponent) = Split(number);
        var sign = number < 0 ? "-" : "";
        if (exponent is >= ExponentMin and < ExponentMax)
        {
            return sign + Place(digits, exponent);
        }

        var fraction = digits.Length > 1 ? $".{digits[1..]}" : "";
        var direction = exponent < 0 ? '-' : '+';
        return string.Create(
            CultureInfo.InvariantCulture, $"{sign}{digits[0]}{fraction}e{direction}{Math.Abs(exponent):00}");
    }

    /// <summary>Formats numbers, booleans and null like Go's JSON: <c>1500000</c>, <c>1e-7</c>.</summary>
    public static string InJson(JsonNode? value)
    {
        var json = value?.ToJsonString() ?? "null";
        if (json[0] is 't' or 'f' or 'n' || !json.AsSpan().ContainsAny(".eE"))
        {
            return json;
        }

        var number = double.Parse(json, NumberStyles.Float, CultureInfo.InvariantCulture);
        var (digits, exponent) = Split(number);
        return number == 0 || exponent is >= JsonExponentMin and < JsonExponentMax
            ? (number < 0 ? "-" : "") + Place(digits, exponent)
            : Short(number).Replace("e-0", "e-", StringComparison.Ordinal);
    }

    private static string Place(string digits, int exponent) => exponent switch
    {
        < 0 => $"0.{new string('0', -exponent - 1)}{digits}",
        _ when digits.Length <= exponent + 1 => digits.PadRight(exponent + 1, '0'),
        _ => $"{digits[..(exponent + 1)]}.{digits[(exponent + 1)..]}",
    };

    // 1234.5 is ("12345", 3): the exponent belongs to the first digit.
    private static (string Digits, int Exponent) Split(double number)
    {
        var text = Math.Abs(number).ToString("R", CultureInfo.InvariantCulture);
        var mark = text.IndexOf('E', StringComparison.Ordinal);
        var exponent = mark < 0 ? 0 : int.Parse(text.AsSpan(mark + 1), CultureInfo.InvariantCulture);
        var mantissa = mark < 0 ? text : text[..mark];
        var point = mantissa.IndexOf('.', StringComparison.Ordinal);
        exponent += (point < 0 ? mantissa.Length : point) - 1;
        var all = mantissa.Replace(".", "", StringComparison.Ordinal);
        var digits = all.TrimStart('0');
        exponent -= all.Length - digits.Length;
        digits = digits.TrimEnd('0');
        return digits.Length == 0 ? ("0", 0) : (digits, exponent);
    }
}
