using System.Globalization;

namespace Netcd.Backup.Format;

/// <summary>The parts that the names of a backup's files share (docs/formats/continuous-backup.md).</summary>
public static class FileNames
{
    public const string Lock = "lock";

    internal const string Folder = "timeline-";

    private const string TimeFormat = "yyyyMMdd'T'HHmmss.fff'Z'";

    public static bool IsTimelineFolder(string name) => TryReadTimeline(name, out _);

    public static bool IsOurs(string name) =>
        name is Lock or BackupHead.FileName || ChangesName.Parse(name) is not null
        || SnapshotName.Parse(name) is not null;

    /// <summary>Rounds a time up to the millisecond, which is what a name can hold.</summary>
    public static DateTimeOffset RoundUp(DateTimeOffset time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(
            time.AddTicks(TimeSpan.TicksPerMillisecond - 1).ToUnixTimeMilliseconds());

    internal static string FolderOf(int timeline) =>
        string.Create(CultureInfo.InvariantCulture, $"{Folder}{timeline:D4}");

    internal static string Text(DateTimeOffset time) =>
        time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);

    internal static bool TryReadTimeline(string folder, out int timeline)
    {
        timeline = 0;
        return folder.StartsWith(Folder, StringComparison.Ordinal)
            && int.TryParse(
                folder.AsSpan(Folder.Length), NumberStyles.None, CultureInfo.InvariantCulture, out timeline);
    }

    internal static bool TryReadNumber(string text, out long number) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number) && number < long.MaxValue;

    internal static bool TryReadTime(string text, out DateTimeOffset time) => DateTimeOffset.TryParseExact(
        text, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out time);
}
