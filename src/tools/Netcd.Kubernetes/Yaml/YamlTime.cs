using System.Buffers;

namespace Netcd.Kubernetes.Yaml;

/// <summary>Finds texts that YAML readers may interpret as a time, and which therefore need quotes.</summary>
internal static class YamlTime
{
    private static readonly SearchValues<char> Digits = SearchValues.Create("0123456789_");

    /// <summary>
    /// Whether a text is a date or time: <c>2006-1-2</c>, <c>2006-01-02T15:04:05.999Z</c>, <c>2006-01-02 15:04:05</c>.
    /// </summary>
    public static bool IsTime(ReadOnlySpan<char> text)
    {
        if (!TakeNumber(ref text, 4, 4, out var year) || !Take(ref text, '-')
            || !TakeNumber(ref text, 1, 2, out var month) || !Take(ref text, '-')
            || !TakeNumber(ref text, 1, 2, out var day)
            || month is 0 or > 12 || day == 0 || day > DateTime.DaysInMonth(year == 0 ? 2000 : year, month))
        {
            return false;
        }

        if (text.IsEmpty)
        {
            return true;
        }

        var hasZone = text[0] is 'T' or 't';
        if ((!hasZone && text[0] != ' ') || !TakeClock(ref text))
        {
            return false;
        }

        return hasZone ? IsZone(text) : text.IsEmpty;
    }

    /// <summary>Whether a text is a number such as <c>1:30</c>, which YAML 1.1 reads as 90.</summary>
    public static bool IsInBase60(ReadOnlySpan<char> text)
    {
        text = text is ['-' or '+', ..] ? text[1..] : text;
        if (text.IsEmpty || !char.IsAsciiDigit(text[0]))
        {
            return false;
        }

        var colon = text.IndexOfAnyExcept(Digits);
        if (colon < 0 || text[colon] != ':')
        {
            return false;
        }

        text = text[colon..];
        while (Take(ref text, ':'))
        {
            if (!TakeNumber(ref text, 1, 2, out var part) || part >= 60)
            {
                return false;
            }
        }

        return text.IsEmpty || (text[0] == '.' && !text[1..].ContainsAnyExcept(Digits));
    }

    private static bool TakeClock(ref ReadOnlySpan<char> text)
    {
        text = text[1..];
        if (!TakeNumber(ref text, 1, 2, out var hour) || !Take(ref text, ':')
            || !TakeNumber(ref text, 1, 2, out var minute) || !Take(ref text, ':')
            || !TakeNumber(ref text, 1, 2, out var second) || hour > 23 || minute > 59 || second > 59)
        {
            return false;
        }

        if (text is ['.' or ',', >= '0' and <= '9', ..])
        {
            text = text[1..].TrimStart("0123456789");
        }

        return true;
    }

    private static bool IsZone(ReadOnlySpan<char> text) =>
        text is "Z"
        || ((Take(ref text, '+') || Take(ref text, '-'))
            && TakeNumber(ref text, 2, 2, out var hours) && Take(ref text, ':')
            && TakeNumber(ref text, 2, 2, out var minutes) && text.IsEmpty && hours <= 24 && minutes <= 60);

    private static bool Take(ref ReadOnlySpan<char> text, char character)
    {
        var isThere = !text.IsEmpty && text[0] == character;
        text = isThere ? text[1..] : text;
        return isThere;
    }

    private static bool TakeNumber(ref ReadOnlySpan<char> text, int digitsMin, int digitsMax, out int number)
    {
        number = 0;
        var count = 0;
        while (count < digitsMax && count < text.Length && char.IsAsciiDigit(text[count]))
        {
            number = (number * 10) + (text[count] - '0');
            count++;
        }

        text = text[count..];
        return count >= digitsMin;
    }
}
