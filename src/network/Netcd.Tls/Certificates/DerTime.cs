using System.Globalization;
using System.Text;

namespace Netcd.Tls.Certificates;

/// <summary>Reads a certificate's dates. Like Go, it also accepts an offset, and UTCTime without seconds.</summary>
internal static class DerTime
{
    public const byte Utc = 0x17;
    public const byte Generalized = 0x18;

    public static DateTimeOffset Read(ref DerReader reader)
    {
        var text = Encoding.Latin1.GetString(reader.ReadAny(out var tag).Span);
        var zone = text.AsSpan().IndexOfAnyExceptInRange('0', '9');
        var century = text is [>= '5', ..] ? "19" : "20";
        var digits = (tag, zone) switch
        {
            (Utc, 10) => $"{century}{text[..zone]}00",
            (Utc, 12) => century + text[..zone],
            (Generalized, 14) => text[..zone],
            _ => throw reader.Malformed(),
        };

        // The framework's calendar has no year 0. The year 4 has the same days.
        digits = digits.StartsWith("0000", StringComparison.Ordinal) ? "0004" + digits[4..] : digits;
        if (!DateTime.TryParseExact(digits, "yyyyMMddHHmmss", CultureInfo.InvariantCulture, default, out var local)
            || OffsetOf(text[zone..]) is not { } offset)
        {
            throw reader.Malformed();
        }

        return new DateTimeOffset(Math.Clamp(local.Ticks - offset.Ticks, 0, DateTime.MaxValue.Ticks), TimeSpan.Zero);
    }

    // "Z", or hours and minutes such as "+0130".
    private static TimeSpan? OffsetOf(string zone) => zone switch
    {
        "Z" => TimeSpan.Zero,
        ['+' or '-', _, _, _, _] when int.TryParse(zone.AsSpan(1), NumberStyles.None, null, out var number)
            && number is > 0 and < 2500 && number % 100 < 60 =>
            new TimeSpan(number / 100, number % 100, 0) * (zone[0] == '-' ? -1 : 1),
        _ => null,
    };
}
