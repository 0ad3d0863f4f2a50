using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Netcd.Backup.Format;

/// <summary>
/// The only file that is rewritten. It says how far an idle cluster is covered and how long files are kept, and shows
/// if the last segments are missing. A backup can be restored without it.
/// </summary>
public sealed record BackupHead
{
    public const string FileName = "netcd-backup.json";
    public const int FormatVersion = 1;
    public const int BytesMax = 64 << 10;

    private const int ChecksumDigits = 16;

    public required int Format { get; init; }

    /// <summary>The number of the last run of <c>backup run</c>.</summary>
    public required long Writer { get; init; }

    /// <summary>The name of the last snapshot; null before the first.</summary>
    public string? Snapshot { get; init; }

    /// <summary>The length of that snapshot.</summary>
    public long? SnapshotBytes { get; init; }

    /// <summary>The writer has checked the database in this snapshot, and in all later ones.</summary>
    public string? FirstChecked { get; init; }

    /// <summary>When and why a snapshot has failed; null if one was stored since.</summary>
    public string? SnapshotFailure { get; init; }

    /// <summary>How far back moments stay restorable; zero for ever, and null if no run has decided it.</summary>
    public TimeSpan? Keep { get; init; }

    /// <summary>When that was last changed.</summary>
    public DateTimeOffset? KeepSince { get; init; }

    /// <summary>The name of the last segment; null before the first.</summary>
    public string? Segment { get; init; }

    /// <summary>The position after that segment.</summary>
    public ClusterPosition? Position { get; init; }

    // The last field. Early releases wrote none.
    private static ReadOnlySpan<byte> ChecksumField => ",\"checksum\":\""u8;

    /// <exception cref="DamagedFileException">The file is damaged.</exception>
    /// <exception cref="BackupException">The backup has a later format.</exception>
    public static BackupHead Parse(ReadOnlyMemory<byte> content)
    {
        try
        {
            using var document = JsonDocument.Parse(content);
            if (document.RootElement is { ValueKind: JsonValueKind.Object } root
                && root.TryGetProperty("format", out var format) && format.ValueKind == JsonValueKind.Number
                && format.TryGetInt64(out var version) && version > FormatVersion)
            {
                throw TooNew(version);
            }

            return content.Span.LastIndexOf(ChecksumField) is >= 0 and var end
                && !content.Span[(end + ChecksumField.Length)..].StartsWith(Checksum(content.Span[..end]))
                    ? throw new JsonException()
                    : document.Deserialize(BackupJson.Default.BackupHead) ?? throw new JsonException();
        }
        catch (Exception problem) when (problem is JsonException or InvalidOperationException)
        {
            throw new DamagedFileException(FileName, "is damaged", problem);
        }
    }

    public byte[] Encode()
    {
        var fields = JsonSerializer.SerializeToUtf8Bytes(this, BackupJson.Default.BackupHead).AsSpan(..^1);
        return [.. fields, .. ChecksumField, .. Checksum(fields), .. "\"}\n"u8];
    }

    private static byte[] Checksum(ReadOnlySpan<byte> fields) =>
        Encoding.ASCII.GetBytes(Convert.ToHexStringLower(SHA256.HashData(fields))[..ChecksumDigits]);

    private static BackupException TooNew(long version) =>
        new($"the backup has format {version}, and this netcd knows format {FormatVersion}: use a later release");
}
