using System.Globalization;
using System.Text.RegularExpressions;

namespace Netcd.Backup;

/// <summary>Rewrites times that other programs print into the order that <see cref="TimeText"/> reads.</summary>
internal static partial class TimeSpellings
{
    private const RegexOptions Options =
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    private const string Weekday = "^((mon|tue|wed|thu|fri|sat|sun)[a-z]*,? )?";
    private const string Month = "(?<month>[a-z]{3,9})";
    private const string Day = "(?<day>[0-9]{1,2})";
    private const string Year = "(?<year>[0-9]{4})";

    // As in mail and in kubectl describe; as in American text; as date prints it.
    [GeneratedRegex(
        $"{Weekday}({Day} {Month} {Year},? (?<rest>.+)|{Month} {Day},? {Year},? (?<rest>.+)"
        + $"|{Month} {Day} (?<rest>.+) {Year})$",
        Options,
        matchTimeoutMilliseconds: 1000)]
    private static partial Regex NamedMonth { get; }

    // As in the names of a backup's files.
    [GeneratedRegex(
        "^(?<y>[0-9]{4})(?<m>[0-9]{2})(?<d>[0-9]{2})T(?<h>[0-9]{2})(?<n>[0-9]{2})(?<s>[0-9]{2})", Options,
        matchTimeoutMilliseconds: 1000)]
    private static partial Regex Compact { get; }

    [GeneratedRegex(@"(?<=^| )(?<hour>[0-9]{1,2})(?= ?[ap]m\b)", Options, matchTimeoutMilliseconds: 1000)]
    private static partial Regex WholeHour { get; }

    [GeneratedRegex("^an? ", Options, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Article { get; }

    internal static string Plain(string text)
    {
        var parts = NamedMonth.Match(text).Groups;
        var month = Array.FindIndex(
            DateTimeFormatInfo.InvariantInfo.MonthNames,
            name => name.StartsWith(parts["month"].Value, StringComparison.OrdinalIgnoreCase));
        if (parts["month"].Success && month >= 0)
        {
            text = $"{parts["year"].Value}-{month + 1}-{parts["day"].Value} {parts["rest"].Value}";
        }

        text = Compact.Replace(text, "${y}-${m}-${d} ${h}:${n}:${s}");
        return Article.Replace(WholeHour.Replace(text, "${hour}:00"), "1 ");
    }
}
