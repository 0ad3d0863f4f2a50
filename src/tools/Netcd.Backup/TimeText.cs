using System.Globalization;
using System.Text.RegularExpressions;
using Netcd.Base.GoSyntax;

namespace Netcd.Backup;

/// <summary>Reads times as people type them, and prints them so that they can be typed again.</summary>
public static partial class TimeText
{
    public const string Examples = "\"2026-12-26 14:05\", \"2026-12-26 14:05:30 +01:00\", 2026-12-26T13:05:30Z, "
        + "\"14:05 Europe/Berlin\", \"yesterday 18:00\" or \"10m ago\"";

    private const int CharsMax = 200;
    private const RegexOptions Options =
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    // Abbreviations with only one common meaning. CST, IST and BST have several.
    private static readonly (string Name, int Hours)[] Abbreviations =
    [
        ("Z", 0), ("WET", 0), ("WEST", 1), ("CET", 1), ("CEST", 2), ("EET", 2), ("EEST", 3),
        ("JST", 9), ("KST", 9), ("AEST", 10), ("AEDT", 11), ("EST", -5), ("EDT", -4), ("MST", -7), ("MDT", -6),
        ("PST", -8), ("PDT", -7),
    ];

    // A dash right after the day never begins an offset. A date without a year is written --12-26, as in ISO 8601.
    [GeneratedRegex(
        @"^(((?<date>(?>([0-9]{4}|-)[-/][0-9]{1,2}[-/][0-9]{1,2}))|(?<day>today|yesterday))"
        + @"(-(?=[0-9]{1,2}:[0-9]{2})|(?!-)))?[T_, ]*"
        + @"((?<hour>[0-9]{1,2}):(?<minute>[0-9]{2})(:(?<second>[0-9]{2})([.,](?<fraction>[0-9]+))?)?"
        + @" ?(?<half>[ap]m\b)?)? *(?<zone>.*)$",
        Options,
        matchTimeoutMilliseconds: 1000)]
    private static partial Regex Absolute { get; }

    // Go prints the zone's name after the offset.
    [GeneratedRegex(
        "^(UTC|GMT)?(?<sign>[-+])(?<hours>[0-9]{1,2})(:?(?<minutes>00|15|30|45))?( [A-Z]+| [-+][0-9]+)?$", Options,
        matchTimeoutMilliseconds: 1000)]
    private static partial Regex Offset { get; }

    [GeneratedRegex(
        @"^(?<minus>-)?((?<count>[0-9]+(\.[0-9]+)?) ?(?<unit>(?>[a-z]+)),? *)+?(?(minus)|ago)$", Options,
        matchTimeoutMilliseconds: 1000)]
    private static partial Regex Relative { get; }

    /// <summary>A time in UTC, to the millisecond.</summary>
    public static string Of(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss.fff 'UTC'", CultureInfo.InvariantCulture);

    /// <summary>A length of time, in days if it is a number of days.</summary>
    public static string Of(TimeSpan length) => length.Days > 0 && length == TimeSpan.FromDays(length.Days)
        ? string.Create(CultureInfo.InvariantCulture, $"{length.Days}d")
        : GoDuration.Format(length);

    /// <summary>A time in UTC, and also in its own zone if that is another one.</summary>
    public static string WithZone(DateTimeOffset time) => time.Offset == TimeSpan.Zero
        ? Of(time)
        : $"{time.ToString("yyyy-MM-dd HH:mm:ss.fff zzz", CultureInfo.InvariantCulture)}, which is {Of(time)}";

    /// <summary>
    /// Reads a time. Without a zone it is local, and without a date it is today. Without a year it is the latest such
    /// time that is not in the future.
    /// </summary>
    /// <exception cref="FormatException">The text is no time, or could be two.</exception>
    public static DateTimeOffset Parse(string text, TimeProvider clock) =>
        Parse(text, clock.GetUtcNow(), LocalZone.Of(clock));

    internal static DateTimeOffset Parse(string text, DateTimeOffset now, LocalZone local)
    {
        var tidy = string.Join(' ', text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)).Trim('"', '\'');
        (tidy, var weekday) = tidy.Length > CharsMax ? throw Unknown() : TimeSpellings.Plain(tidy);
        now = TimeZoneInfo.ConvertTime(now, local.Zone ?? TimeZoneInfo.Utc);
        try
        {
            if (weekday is not null)
            {
                var time = FromParts(Absolute.Match(tidy), now, local);
                return time.DayOfWeek == weekday
                    ? time
                    : throw new FormatException($"{time:yyyy-MM-dd} is a {time.DayOfWeek}, not a {weekday}");
            }

            return tidy.Equals("now", StringComparison.OrdinalIgnoreCase) ? now
                : tidy is ['@', .. var seconds]
                    ? DateTimeOffset.UnixEpoch.AddTicks(Ticks(seconds, TimeSpan.TicksPerSecond))
                : Relative.Match(tidy) is { Success: true } ago ? now - Duration(ago)
                : FromParts(Absolute.Match(tidy), now, local);
        }
        catch (Exception problem) when (problem is ArgumentException or OverflowException)
        {
            throw new FormatException("there is no such date or time", problem);
        }
    }

    /// <summary>Reads a length of time such as <c>90s</c>, <c>1h30m</c> or <c>7d</c>.</summary>
    /// <exception cref="FormatException">The text is none.</exception>
    public static TimeSpan ParseDuration(string text)
    {
        try
        {
            return text == "0" ? TimeSpan.Zero
                : text.Length <= CharsMax && Relative.Match("-" + text.Trim()) is { Success: true } parts
                    ? Duration(parts)
                : throw new FormatException("write it like 90s, 1h30m or 7d");
        }
        catch (OverflowException problem)
        {
            throw new FormatException("it is too long", problem);
        }
    }

    private static FormatException Unknown() => new($"write it like {Examples}");

    private static long Ticks(string count, long unit) =>
        decimal.TryParse(count, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
            ? (long)(number * unit)
            : throw Unknown();

    private static TimeSpan Duration(Match parts) => TimeSpan.FromTicks(
        parts.Groups["count"].Captures.Zip(parts.Groups["unit"].Captures).Sum(static part => Ticks(
            part.First.Value,
            part.Second.Value.ToLowerInvariant() switch
            {
                "us" or "usec" => TimeSpan.TicksPerMicrosecond,
                "ms" or "msec" => TimeSpan.TicksPerMillisecond,
                "s" or "sec" or "secs" or "second" or "seconds" => TimeSpan.TicksPerSecond,
                "m" when part.Second.Value == "M" =>
                    throw new FormatException("M can mean minutes or months: write m for minutes, or d for days"),
                "m" or "min" or "mins" or "minute" or "minutes" => TimeSpan.TicksPerMinute,
                "h" or "hr" or "hrs" or "hour" or "hours" => TimeSpan.TicksPerHour,
                "d" or "day" or "days" => TimeSpan.TicksPerDay,
                "w" or "week" or "weeks" => 7 * TimeSpan.TicksPerDay,
                _ => throw new FormatException("the units are s, m, h, d and w"),
            })));

    private static DateTimeOffset FromParts(Match parts, DateTimeOffset now, LocalZone local)
    {
        var groups = parts.Groups;
        if (!groups["date"].Success && !groups["hour"].Success)
        {
            throw Unknown();
        }

        var zone = Zone(groups["zone"].Value, local);
        var hour = Number(groups["hour"].Value);
        if (groups["half"].Success)
        {
            hour = hour is < 1 or > 12
                ? throw Unknown()
                : (hour % 12) + (groups["half"].Value[0] is 'p' or 'P' ? 12 : 0);
        }

        var time = new TimeOnly(hour, Number(groups["minute"].Value), Number(groups["second"].Value))
            .Add(TimeSpan.FromTicks(Number(groups["fraction"].Value.PadRight(7, '0')[..7])));
        var present = TimeZoneInfo.ConvertTime(now, zone).DateTime;
        var wall = groups["date"].Value.Split('-', '/') switch
        {
            [var year, var month, var day] => new DateOnly(Number(year), Number(month), Number(day)).ToDateTime(time),
            [_, _, var month, var day] => Latest(Number(month), Number(day), time, present),
            _ => DateOnly.FromDateTime(present).ToDateTime(time)
                .AddDays(groups["day"].Value.Equals("yesterday", StringComparison.OrdinalIgnoreCase) ? -1 : 0),
        };
        return zone.IsInvalidTime(wall) || zone.IsAmbiguousTime(wall)
            ? throw new FormatException("the clocks were changed in that hour: add the offset, such as +01:00")
            : new DateTimeOffset(wall, zone.GetUtcOffset(wall));
    }

    private static DateTime Latest(int month, int day, TimeOnly time, DateTime present)
    {
        for (var year = present.Year; ; year--)
        {
            if (((month, day) != (2, 29) || DateTime.IsLeapYear(year))
                && new DateOnly(year, month, day).ToDateTime(time) is var wall && wall <= present)
            {
                return wall;
            }
        }
    }

    private static TimeZoneInfo Zone(string text, LocalZone localZone)
    {
        if (text.Length == 0)
        {
            return localZone.Require();
        }

        if (Offset.Match(text) is { Success: true, Groups: var parts })
        {
            var size = new TimeSpan(Number(parts["hours"].Value), Number(parts["minutes"].Value), 0);
            return Fixed(parts["sign"].Value == "-" ? -size : size);
        }

        // TZ=UTC-8 calls its zone UTC too, but the times that we print must keep their meaning.
        if (text.ToUpperInvariant() is "UTC" or "GMT")
        {
            return TimeZoneInfo.Utc;
        }

        // date prints the local abbreviation, and PST is also that of Manila.
        var local = localZone.Zone ?? TimeZoneInfo.Utc;
        var known = Array.FindIndex(Abbreviations, one => one.Name.Equals(text, StringComparison.OrdinalIgnoreCase));
        var isLocal = new[] { local.StandardName, local.DaylightName }.Contains(text, StringComparer.OrdinalIgnoreCase);
        return known >= 0 && (!isLocal || Math.Abs(Abbreviations[known].Hours - local.BaseUtcOffset.TotalHours) <= 1)
            ? Fixed(TimeSpan.FromHours(Abbreviations[known].Hours))
            : isLocal ? local
            : !text.Contains('/') ? throw new FormatException($"its zone is not known here: write it like {Examples}")
            : TimeZoneInfo.TryFindSystemTimeZoneById(text, out var named) ? named
            : throw new FormatException(
                "its zone is not known here: check the name, install tzdata, or give an offset such as +01:00");
    }

    private static TimeZoneInfo Fixed(TimeSpan offset) => TimeZoneInfo.CreateCustomTimeZone("fixed", offset, "", "");

    private static int Number(string digits) =>
        digits.Length == 0 ? 0 : int.Parse(digits, CultureInfo.InvariantCulture);
}
