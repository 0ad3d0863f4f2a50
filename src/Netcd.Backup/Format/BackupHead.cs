using System.Text.Json;

namespace Netcd.Backup.Format;

/// <summary>
/// The only file that is rewritten. It says how far an idle cluster is covered, and shows if the last segments are
/// missing. A backup can be restored without it.
/// </summary>
public sealed record BackupHead
{
    public const string FileName = "netcd-backup.json";
    public const int FormatVersion = 1;
    public const int BytesMax = 64 << 10;

    public required int Format { get; init; }

    /// <summary>The number of the last run of <c>backup run</c>.</summary>
    public required long Writer { get; init; }

    /// <summary>The name of the last snapshot; null before the first.</summary>
    public string? Snapshot { get; init; }

    /// <summary>The name of the last segment; null before the first.</summary>
    public string? Segment { get; init; }

    /// <summary>The position after that segment.</summary>
    public ClusterPosition? Position { get; init; }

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

            return document.Deserialize(BackupJson.Default.BackupHead) ?? throw new JsonException();
        }
        catch (JsonException problem)
        {
            throw new DamagedFileException(FileName, "is damaged", problem);
        }
    }

    public byte[] Encode() => [.. JsonSerializer.SerializeToUtf8Bytes(this, BackupJson.Default.BackupHead), (byte)'\n'];

    private static BackupException TooNew(long version) =>
        new($"the backup has format {version}, and this netcd knows format {FormatVersion}: use a later release");
}
