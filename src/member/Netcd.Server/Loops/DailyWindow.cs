using System.Globalization;
using System.Runtime.InteropServices;

namespace Netcd.Server.Loops;

/// <summary>A part of every day in UTC, which may span midnight. The default is the whole day.</summary>
/// <param name="From">Its first moment, since midnight.</param>
/// <param name="Until">The first moment after it. If both are equal, the window never closes.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct DailyWindow(TimeSpan From, TimeSpan Until)
{
    /// <summary>Reads <c>HH:MM-HH:MM</c>. Empty text is the whole day; equal times are refused as ambiguous.</summary>
    public static bool TryParse(string text, out DailyWindow window)
    {
        window = default;
        if (string.IsNullOrWhiteSpace(text))
        {
            return true;
        }

        if (text.Split('-', StringSplitOptions.TrimEntries) is not [var first, var last]
            || TimeOf(first) is not { Days: 0 } from || TimeOf(last) is not { } until || from == until)
        {
            return false;
        }

        window = new DailyWindow(from, until.Days == 0 ? until : TimeSpan.Zero);
        return true;
    }

    public bool Contains(DateTimeOffset moment)
    {
        var time = moment.UtcDateTime.TimeOfDay;
        return From < Until ? From <= time && time < Until : From <= time || time < Until;
    }

    private static TimeSpan? TimeOf(string text) =>
        text.Split(':') is [{ Length: 1 or 2 } hour, { Length: 2 } minute]
        && int.TryParse(hour, NumberStyles.None, CultureInfo.InvariantCulture, out var hours)
        && int.TryParse(minute, NumberStyles.None, CultureInfo.InvariantCulture, out var minutes)
        && (hours, minutes) is ( < 24, < 60) or (24, 0)
            ? new TimeSpan(hours, minutes, 0)
            : null;
}
