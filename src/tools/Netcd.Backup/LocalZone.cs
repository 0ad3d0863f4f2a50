using System.Globalization;
using System.Text.RegularExpressions;
using Netcd.Base.GoSyntax;

namespace Netcd.Backup;

/// <summary>
/// The local time zone, or the reason why it is unknown. .NET reads <c>TZ</c> only as the name of a file, and silently
/// uses UTC if that fails.
/// </summary>
internal sealed partial record LocalZone(TimeZoneInfo? Zone, string Problem = "")
{
    private const string SystemFile = "/etc/localtime";
    private const string Name = "([A-Za-z]{3,}|<[-+A-Za-z0-9]{3,}>)";
    private const string Hours = "[-+]?[0-9]{1,2}(:[0-5][0-9](:00)?)?";

    private static readonly string[] UtcNames = ["", "UTC", "UCT", "GMT", "Universal", "Zulu"];

    // POSIX.1, section 8.3, as in CET-1CEST,M3.5.0,M10.5.0/3. Changes on a day of the year (J60) are not supported.
    [GeneratedRegex(
        $"^(?<name>{Name})(?<west>{Hours})((?<summer>{Name})(?<summerWest>{Hours})?"
        + $@"(,M(?<month>[0-9]{{1,2}})\.(?<week>[1-5])\.(?<day>[0-6])(?<at>(/{Hours})?)){{2}})?$",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000)]
    private static partial Regex Rule { get; }

    /// <summary>Returns the zone of a clock. Only the system's clock depends on the environment of Unix.</summary>
    public static LocalZone Of(TimeProvider clock) => clock == TimeProvider.System && !OperatingSystem.IsWindows()
        ? Read(
            Environment.GetEnvironmentVariable("TZ"), Environment.GetEnvironmentVariable("TZDIR"), clock.LocalTimeZone)
        : new LocalZone(clock.LocalTimeZone);

    /// <param name="variable">The value of <c>TZ</c>; null if it is not set.</param>
    /// <param name="directory">The value of <c>TZDIR</c>; null if it is not set.</param>
    /// <param name="loaded">The zone that .NET has loaded for these values.</param>
    public static LocalZone Read(string? variable, string? directory, TimeZoneInfo loaded)
    {
        var name = variable is [':', .. var rest] ? rest : variable ?? SystemFile;
        if (IsZoneFile(Path.Combine(directory ?? "/usr/share/zoneinfo", name)))
        {
            return new LocalZone(loaded);
        }

        // A system without /etc/localtime uses UTC. A link to a missing file still names the intended zone.
        name = name == SystemFile ? new FileInfo(SystemFile).LinkTarget ?? "" : name;
        return UtcNames.Contains(Path.GetFileName(name), StringComparer.OrdinalIgnoreCase)
            ? new LocalZone(TimeZoneInfo.Utc)
            : new LocalZone(
                FromRule(name),
                variable is null
                    ? $"{SystemFile} points to the missing file {GoText.Quote(name)}"
                    : $"TZ={GoText.Quote(variable)} is neither an installed zone nor a supported rule");
    }

    /// <exception cref="FormatException">The zone is unknown.</exception>
    public TimeZoneInfo Require() => Zone ?? throw new FormatException(
        $"the local time zone is unknown, because {Problem}. Add UTC or an offset such as +01:00 to the time, or "
        + "install tzdata");

    private static bool IsZoneFile(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            Span<byte> magic = stackalloc byte[4];
            file.ReadExactly(magic);
            return magic.SequenceEqual("TZif"u8);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return false;
        }
    }

    private static TimeZoneInfo? FromRule(string text)
    {
        if (Rule.Match(text) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        var (name, offset) = (parts["name"].Value.Trim('<', '>'), -Length(parts["west"].Value));
        try
        {
            if (!parts["summer"].Success)
            {
                return TimeZoneInfo.CreateCustomTimeZone(text, offset, name, name);
            }

            var shift = parts["summerWest"].Success
                ? -Length(parts["summerWest"].Value) - offset
                : TimeSpan.FromHours(1);
            var rule = TimeZoneInfo.AdjustmentRule.CreateAdjustmentRule(
                DateTime.MinValue, DateTime.MaxValue.Date, shift, Change(parts, 0), Change(parts, 1));
            return TimeZoneInfo.CreateCustomTimeZone(
                text, offset, name, name, parts["summer"].Value.Trim('<', '>'), [rule]);
        }
        catch (Exception problem) when (problem is ArgumentException or InvalidTimeZoneException)
        {
            // .NET has no offsets over 14 hours, and no changes before 0:00 or from 24:00 on.
            return null;
        }
    }

    private static TimeZoneInfo.TransitionTime Change(GroupCollection parts, int index)
    {
        var at = parts["at"].Captures[index].Value is ['/', .. var time] ? Length(time) : TimeSpan.FromHours(2);
        return TimeZoneInfo.TransitionTime.CreateFloatingDateRule(
            DateTime.MinValue + at, Part("month"), Part("week"), (DayOfWeek)Part("day"));

        int Part(string name) => Number(parts[name].Captures[index].Value);
    }

    private static TimeSpan Length(string text)
    {
        var numbers = text.TrimStart('-', '+').Split(':');
        var length = new TimeSpan(Number(numbers[0]), numbers.Length > 1 ? Number(numbers[1]) : 0, 0);
        return text[0] == '-' ? -length : length;
    }

    private static int Number(string digits) => int.Parse(digits, CultureInfo.InvariantCulture);
}
