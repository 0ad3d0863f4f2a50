using System.Globalization;
using System.Text.RegularExpressions;

namespace Netcd.Backup;

/// <summary>Rewrites times that other programs print into the order that <see cref="TimeText"/> reads.</summary>
internal static partial class TimeSpellings
{
    private const RegexOptions Options =
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    private const string Month = "(?<month>[a-z]{3,9})";
    private const string Day = "(?<day>[0-9]{1,2})";
    private const string Year = "(?<year>[0-9]{4})";

    // As in mail and in kubectl describe; as in American text; as date prints it; as in syslog and journalctl.
    [GeneratedRegex(
        $"^({Day} {Month} {Year},? (?<rest>.+)|{Month} {Day},? {Year},? (?<rest>.+)"
        + $"|{Month} {Day} (?<rest>.+) {Year}|({Month} {Day}|{Day} {Month}),? (?<rest>[0-9]{{1,2}}:.+))$",
        Options,
        matchTimeoutMilliseconds: 1000)]
    private static partial Regex NamedMonth { get; }

    [GeneratedRegex("^(?<name>mon|tue|wed|thu|fri|sat|sun)[a-z]*,? ", Options, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Weekday { get; }

    // klog, which Kubernetes logs with, prints the severity, the month and the day: E1226 14:05:00.123456.
    [GeneratedRegex(
        "^[IWEF]?(?<m>[0-9]{2})(?<d>[0-9]{2}) (?=[0-9]{2}:[0-9]{2}:)", Options, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Klog { get; }

    // Seconds since 1970 as in journalctl's short-unix, or microseconds as in its json. Whole seconds need an @,
    // because the revisions of a restored cluster have ten digits too.
    [GeneratedRegex(
        @"^(?<seconds>[0-9]{10})(\.(?<fraction>[0-9]+)|(?<fraction>[0-9]{6}))$", Options,
        matchTimeoutMilliseconds: 1000)]
    private static partial Regex Unix { get; }

    // systemctl status prints the age after the time.
    [GeneratedRegex("; [0-9a-z. ]+ ago$", Options, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Age { get; }

    // As in dmesg and journalctl's short-monotonic.
    [GeneratedRegex(@"^\[ ?[0-9]+\.[0-9]+( <.*>)? ?\]$", Options, matchTimeoutMilliseconds: 1000)]
    private static partial Regex SinceBoot { get; }

    // As in the names of a backup's files.
    [GeneratedRegex(
        "^(?<y>[0-9]{4})(?<m>[0-9]{2})(?<d>[0-9]{2})T(?<h>[0-9]{2})(?<n>[0-9]{2})(?<s>[0-9]{2})", Options,
        matchTimeoutMilliseconds: 1000)]
    private static partial Regex Compact { get; }

    [GeneratedRegex(@"(?<=^| )(?<hour>[0-9]{1,2})(?= ?[ap]m\b)", Options, matchTimeoutMilliseconds: 1000)]
    private static partial Regex WholeHour { get; }

    [GeneratedRegex("^an? ", Options, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Article { get; }

    /// <summary>Returns the rewritten text, and the weekday that it began with, if any.</summary>
    /// <exception cref="FormatException">The text counts from a machine's start.</exception>
    internal static (string Text, DayOfWeek? Weekday) Plain(string text)
    {
        if (SinceBoot.IsMatch(text))
        {
            throw new FormatException("it counts from a machine's start: use journalctl --output=short-full");
        }

        var weekday = Weekday.Match(text);
        var day = Array.FindIndex(
            DateTimeFormatInfo.InvariantInfo.AbbreviatedDayNames,
            name => name.Equals(weekday.Groups["name"].Value, StringComparison.OrdinalIgnoreCase));
        text = WholeHour.Replace(Age.Replace(text[weekday.Length..], ""), "${hour}:00");
        var parts = NamedMonth.Match(text).Groups;
        var month = Array.FindIndex(
            DateTimeFormatInfo.InvariantInfo.MonthNames,
            name => name.StartsWith(parts["month"].Value, StringComparison.OrdinalIgnoreCase));
        if (parts["month"].Success && month >= 0)
        {
            var year = parts["year"].Success ? parts["year"].Value : "-";
            text = $"{year}-{month + 1}-{parts["day"].Value} {parts["rest"].Value}";
        }

        text = Compact.Replace(text, "${y}-${m}-${d} ${h}:${n}:${s}");
        text = Unix.Replace(Klog.Replace(text, "--${m}-${d} "), "@${seconds}.${fraction}");
        return (Article.Replace(text, "1 "), weekday.Success ? (DayOfWeek)day : null);
    }
}
