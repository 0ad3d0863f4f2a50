using System.Buffers;
using System.Globalization;

namespace Netcd.Kubernetes.Protobuf;

/// <summary>
/// Quantities of resources such as <c>500m</c> or <c>1536Mi</c>. An API server stores each quantity in only one form.
/// </summary>
internal static class QuantityText
{
    private const string DecimalSuffixes = "numkMGTPE";
    private const string BinarySuffixes = "KMGTPE";
    private const int SmallestExponent = -9;
    private const int NoExponent = 3;
    private const int DigitsMax = 18;

    private static readonly SearchValues<char> NumberCharacters = SearchValues.Create("0123456789.");

    /// <summary>Whether an API server can read a text as a quantity.</summary>
    public static bool IsValid(string text)
    {
        var digits = text.AsSpan(text is ['+' or '-', ..] ? 1 : 0);
        var suffix = digits.TrimStart("0123456789.");
        return digits.Count('.') <= 1 && suffix switch
        {
            [] => true,
            [var letter] => DecimalSuffixes.Contains(letter, StringComparison.Ordinal),
            [var letter, 'i'] => BinarySuffixes.Contains(letter, StringComparison.Ordinal),
            ['e' or 'E', .. var exponent] =>
                long.TryParse(exponent, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out _),
            _ => false,
        };
    }

    /// <summary>
    /// Returns the stored form: <c>500m</c> for <c>0.5</c>, <c>1Gi</c> for <c>1024Mi</c>; null for other texts.
    /// </summary>
    public static string? Normalize(string text)
    {
        var digits = text.AsSpan(text is ['+' or '-', ..] ? 1 : 0);
        var end = digits.IndexOfAnyExcept(NumberCharacters);
        var suffix = end < 0 ? "" : digits[end..];
        digits = end < 0 ? digits : digits[..end];
        if (!digits.ContainsAnyInRange('0', '9') || !IsValid(text))
        {
            return null;
        }

        // A decimal cannot hold so many digits exactly. An API server accepts them too, so they stay as they are.
        if (!TryReadSuffix(suffix, out var factor, out var form)
            || digits.Length > DigitsMax || factor > (decimal)long.MaxValue)
        {
            return text;
        }

        var value = decimal.Parse(digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture);
        if (value == 0)
        {
            return "0";
        }

        if (value > long.MaxValue / factor)
        {
            return text;
        }

        value *= factor;
        var sign = text[0] == '-' ? "-" : "";
        var isBinary = form == Form.Binary && value >= 1024 && decimal.IsInteger(value);
        return sign + (isBinary ? Binary(value) : Decimal(value, form));
    }

    private static bool TryReadSuffix(ReadOnlySpan<char> suffix, out decimal factor, out Form form)
    {
        (factor, form) = (1, Form.Decimal);
        if (suffix.IsEmpty)
        {
            return true;
        }

        if (suffix is [var letter, 'i'])
        {
            var power = BinarySuffixes.IndexOf(letter, StringComparison.Ordinal) + 1;
            (factor, form) = (1L << (power * 10), Form.Binary);
            return power > 0;
        }

        var index = suffix.Length == 1 ? DecimalSuffixes.IndexOf(suffix[0], StringComparison.Ordinal) : -1;
        var exponent = (index < NoExponent ? index - NoExponent : index - NoExponent + 1) * 3;
        if (index < 0)
        {
            form = Form.Exponent;
            if (suffix[0] is not ('e' or 'E')
                || !int.TryParse(suffix[1..], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out exponent)
                || exponent is < -DigitsMax or > DigitsMax)
            {
                return false;
            }
        }

        for (; exponent > 0; exponent--)
        {
            factor *= 10;
        }

        for (; exponent < 0; exponent++)
        {
            factor /= 10;
        }

        return true;
    }

    private static string Binary(decimal value)
    {
        var power = 0;
        while (value % 1024 == 0 && power < BinarySuffixes.Length)
        {
            value /= 1024;
            power++;
        }

        var suffix = power == 0 ? "" : $"{BinarySuffixes[power - 1]}i";
        return string.Create(CultureInfo.InvariantCulture, $"{value:0}{suffix}");
    }

    // Uses the largest unit that gives a whole number. Fractions of a billionth are rounded up.
    private static string Decimal(decimal value, Form form)
    {
        var number = decimal.Ceiling(value * 1_000_000_000);
        var exponent = SmallestExponent;
        while (number % 1000 == 0 && exponent < DigitsMax)
        {
            number /= 1000;
            exponent += 3;
        }

        var index = (exponent - SmallestExponent) / 3;
        var suffix = exponent == 0 ? ""
            : form == Form.Exponent ? string.Create(CultureInfo.InvariantCulture, $"e{exponent}")
            : DecimalSuffixes[index < NoExponent ? index : index - 1].ToString();
        return string.Create(CultureInfo.InvariantCulture, $"{number:0}{suffix}");
    }

    private enum Form
    {
        Decimal,
        Binary,
        Exponent,
    }
}
