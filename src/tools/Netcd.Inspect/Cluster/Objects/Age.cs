using System.Globalization;

namespace Netcd.Inspect.Cluster.Objects;

/// <summary>
/// Formats times and durations like kubectl: 45s, 2m5s, 3h, 5d20h, 2y35d.
/// Source: k8s.io/apimachinery/pkg/util/duration.
/// </summary>
public static class Age
{
    public const string Unknown = "<unknown>";

    private const int DaysPerYear = 365;

    /// <summary>Formats the time from an object's time stamp until now.</summary>
    public static string Since(ObjectPart time, DateTimeOffset now) =>
        TryRead(time, out var then) ? Format(now - then) : Unknown;

    /// <summary>Returns false if the time is missing or is Go's zero time.</summary>
    public static bool TryRead(ObjectPart time, out DateTimeOffset value) =>
        DateTimeOffset.TryParse(
            time.Text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out value)
        && value.Year > 1;

    public static string Format(TimeSpan duration)
    {
        var seconds = (long)duration.TotalSeconds;
        var (minutes, hours) = (seconds / 60, seconds / 3600);
        var days = hours / 24;
        return seconds switch
        {
            < -1 => "<invalid>",
            < 0 => "0s",
            < 2 * 60 => $"{seconds}s",
            < 10 * 60 => Pair(minutes, 'm', seconds % 60, 's'),
            < 3 * 3600 => $"{minutes}m",
            < 8 * 3600 => Pair(hours, 'h', minutes % 60, 'm'),
            < 48 * 3600 => $"{hours}h",
            < 8 * 24 * 3600 => Pair(days, 'd', hours % 24, 'h'),
            < 2L * DaysPerYear * 24 * 3600 => $"{days}d",
            < 8L * DaysPerYear * 24 * 3600 => Pair(days / DaysPerYear, 'y', days % DaysPerYear, 'd'),
            _ => $"{days / DaysPerYear}y",
        };
    }

    private static string Pair(long large, char largeUnit, long small, char smallUnit) =>
        small == 0 ? $"{large}{largeUnit}" : $"{large}{largeUnit}{small}{smallUnit}";
}
