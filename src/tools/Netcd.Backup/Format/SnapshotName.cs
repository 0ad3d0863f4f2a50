using System.Globalization;

namespace Netcd.Backup.Format;

/// <summary>The name of a full snapshot.</summary>
/// <param name="Timeline">The unbroken history that it belongs to.</param>
/// <param name="Time">When the member began to send it.</param>
/// <param name="Revision">The revision, as read from the snapshot itself.</param>
/// <param name="Access">Eight hex digits that change with the users, the roles and the recipients.</param>
/// <param name="Checksum">The first sixteen hex digits of the SHA-256 of the stored file.</param>
/// <param name="IsEncrypted">Whether the file is in the age format.</param>
public sealed record SnapshotName(
    int Timeline, DateTimeOffset Time, long Revision, string Access, string Checksum, bool IsEncrypted)
{
    public const int AccessDigits = 8;
    public const int ChecksumDigits = 16;

    private const string Extension = ".db.zst";
    private const string Encrypted = ".age";

    /// <summary>Sorts snapshots as they were taken.</summary>
    public (int Timeline, long Revision, DateTimeOffset Time) Order => (Timeline, Revision, Time);

    /// <summary>Returns null if the text is not the name of a snapshot.</summary>
    public static SnapshotName? Parse(string name) =>
        name.IndexOf(Extension, StringComparison.Ordinal) is > 0 and var end
        && name[..end].Split('/') is [var folder, var file]
        && file.Split('-') is ["full", var timeText, var revisionText, var access, var checksum]
        && FileNames.TryReadTimeline(folder, out var timeline)
        && FileNames.TryReadTime(timeText, out var time)
        && FileNames.TryReadNumber(revisionText, out var revision)
        && IsHex(access, AccessDigits)
        && IsHex(checksum, ChecksumDigits)
        && name.EndsWith(Encrypted, StringComparison.Ordinal) is var isEncrypted
        && new SnapshotName(timeline, time, revision, access, checksum, isEncrypted) is var parsed
        && parsed.ToString() == name
            ? parsed
            : null;

    public override string ToString() =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{FileNames.FolderOf(Timeline)}/full-{FileNames.Text(Time)}-{Revision}-{Access}-{Checksum}{Extension}")
        + (IsEncrypted ? Encrypted : "");

    private static bool IsHex(string text, int digits) => text.Length == digits && text.All(char.IsAsciiHexDigitLower);
}
