using System.Globalization;

namespace Netcd.Base.GoSyntax;

/// <summary>Timestamps as in the log lines of Go programs: local time with the offset from UTC.</summary>
public static class GoTime
{
    /// <summary>For log lines in JSON; Go's layout <c>2006-01-02T15:04:05.000000Z0700</c>.</summary>
    public static string Precise(DateTimeOffset time) =>
        Text(time, "yyyy-MM-dd'T'HH:mm:ss.ffffff", "hhmm");

    /// <summary>For log lines in columns; Go's layout <c>2006-01-02T15:04:05Z07:00</c>.</summary>
    public static string Short(DateTimeOffset time) => Text(time, "yyyy-MM-dd'T'HH:mm:ss", @"hh\:mm");

    private static string Text(DateTimeOffset time, string timeFormat, string offsetFormat)
    {
        var text = time.ToString(timeFormat, CultureInfo.InvariantCulture);
        var sign = time.Offset < TimeSpan.Zero ? '-' : '+';
        return time.Offset == TimeSpan.Zero
            ? $"{text}Z"
            : $"{text}{sign}{time.Offset.ToString(offsetFormat, CultureInfo.InvariantCulture)}";
    }
}
