namespace Netcd.Base.GoSyntax;

/// <summary>Integers as Go's strconv reads them, with its error texts.</summary>
public static class GoNumber
{
    /// <summary>Formats a signed number as Go's %016x does.</summary>
    public static string Hex16(long number) => number < 0 ? $"-{(ulong)-number:x15}" : $"{number:x16}";

    /// <summary>
    /// Go's ParseInt for 64 bits. Base 0 takes the base from the prefix (0x, 0o, 0, 0b) and allows underscores. After a
    /// fault, the value is 0.
    /// </summary>
    public static NumberFault Parse(string text, int numberBase, out long value)
    {
        value = 0;
        var negative = text.StartsWith('-');
        var fault = Parse(negative || text.StartsWith('+') ? text[1..] : text, numberBase, out ulong magnitude);
        if (fault == NumberFault.None && magnitude > (negative ? (ulong)long.MaxValue + 1 : long.MaxValue))
        {
            return NumberFault.OutOfRange;
        }

        value = negative ? unchecked(-(long)magnitude) : (long)magnitude;
        return fault;
    }

    /// <summary>Go's ParseUint for 64 bits, with the same rules.</summary>
    public static NumberFault Parse(string text, int numberBase, out ulong value)
    {
        value = 0;
        var digits = text.AsSpan();
        var allowsUnderscores = numberBase == 0;
        if (allowsUnderscores)
        {
            numberBase = TakePrefix(ref digits);
        }

        if (digits.IsEmpty)
        {
            return NumberFault.InvalidSyntax;
        }

        var total = UInt128.Zero;
        foreach (var character in digits)
        {
            if (character == '_' && allowsUnderscores)
            {
                continue;
            }

            if (DigitOf(character) is var digit && digit >= numberBase)
            {
                return NumberFault.InvalidSyntax;
            }

            total = (total * (uint)numberBase) + (uint)digit;
            if (total > ulong.MaxValue)
            {
                // Like Go, stop here even if an invalid character follows.
                return NumberFault.OutOfRange;
            }
        }

        if (allowsUnderscores && text.Contains('_') && !UnderscoresSeparateDigits(text))
        {
            return NumberFault.InvalidSyntax;
        }

        value = (ulong)total;
        return NumberFault.None;
    }

    /// <summary>Parses a signed number; the error is Go's text.</summary>
    public static bool TryParseInt64(string text, int numberBase, out long value, out string error)
    {
        var fault = Parse(text, numberBase, out value);
        error = fault == NumberFault.None ? "" : Error("ParseInt", text, fault);
        return fault == NumberFault.None;
    }

    /// <summary>Parses an unsigned number; the error is Go's text.</summary>
    public static bool TryParseUInt64(string text, int numberBase, out ulong value, out string error)
    {
        var fault = Parse(text, numberBase, out value);
        error = fault == NumberFault.None ? "" : Error("ParseUint", text, fault);
        return fault == NumberFault.None;
    }

    /// <summary>The error of strconv for a text that is not a number, or a number that does not fit its type.</summary>
    public static string Error(string function, string text, NumberFault fault) =>
        $"strconv.{function}: parsing {GoText.Quote(text)}: "
        + (fault == NumberFault.OutOfRange ? "value out of range" : "invalid syntax");

    private static int DigitOf(char character) => character switch
    {
        >= '0' and <= '9' => character - '0',
        >= 'a' and <= 'z' => character - 'a' + 10,
        >= 'A' and <= 'Z' => character - 'A' + 10,
        _ => int.MaxValue,
    };

    private static int TakePrefix(ref ReadOnlySpan<char> digits)
    {
        if (digits.Length < 2 || digits[0] != '0')
        {
            return 10;
        }

        var (numberBase, length) = (digits.Length > 2 ? char.ToLowerInvariant(digits[1]) : ' ') switch
        {
            'x' => (16, 2),
            'o' => (8, 2),
            'b' => (2, 2),
            _ => (8, 1),
        };
        digits = digits[length..];
        return numberBase;
    }

    // Invariant of Go's literals: each _ stands between two digits, or between the prefix and a digit.
    private static bool UnderscoresSeparateDigits(string text)
    {
        for (var index = 0; index < text.Length; index++)
        {
            var between = index > 0 && index + 1 < text.Length && text[index - 1] != '_' && text[index + 1] != '_';
            if (text[index] == '_' && !between)
            {
                return false;
            }
        }

        return true;
    }
}
