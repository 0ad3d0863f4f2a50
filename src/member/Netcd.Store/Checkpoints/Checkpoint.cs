using Netcd.Store.Checksums;

namespace Netcd.Store.Checkpoints;

/// <summary>A checkpoint file that the database names.</summary>
/// <param name="Id">Random, and never zero.</param>
/// <param name="Revision">The index is as of this main revision.</param>
/// <param name="CompactRevision">The last compaction then, which was finished; -1 if there was none.</param>
internal sealed record Checkpoint(ulong Id, long Revision, long CompactRevision)
{
    private const string Prefix = "index-";
    private const string Suffix = ".checkpoint";

    /// <summary>The checksum of the file's last block, which covers all before it.</summary>
    public uint Checksum { get; init; }

    public long Bytes { get; init; }

    /// <summary>The backend's <see cref="Storage.Backend.RecordCost"/> at <see cref="Revision"/>, or less.</summary>
    public long RecordCost { get; init; }

    /// <summary><see cref="Seal.Appended"/> as of <see cref="Revision"/>.</summary>
    public RecordDigest Appended { get; init; }

    /// <summary>What the database stores.</summary>
    public UInt128 Tag => new(Checksum, Id);

    public static string PathOf(CheckpointOptions options, ulong id) => $"{options.Directory}/{Prefix}{id:x16}{Suffix}";

    /// <summary>Returns the paths of all checkpoint files, whole or not.</summary>
    public static List<string> List(CheckpointOptions options) =>
    [
        .. from name in options.Disk.List(options.Directory)
           where name.Length == Prefix.Length + 16 + Suffix.Length
               && name.StartsWith(Prefix, StringComparison.Ordinal) && name.EndsWith(Suffix, StringComparison.Ordinal)
           select $"{options.Directory}/{name}",
    ];
}
