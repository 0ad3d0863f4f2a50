using Netcd.Base;
using Netcd.Disk;

namespace Netcd.Wal.Salvage;

/// <summary>Entries of one term that follow each other in a segment, without damage between them.</summary>
/// <param name="First">The first entry that counts.</param>
/// <param name="Last">The last entry that counts.</param>
/// <param name="Term">Their term.</param>
/// <param name="File">The segment.</param>
/// <param name="Offset">Where to begin reading. Earlier entries may come first.</param>
/// <param name="Crc">The checksum chain at that offset.</param>
internal readonly record struct EntryRun(
    LogIndex First, LogIndex Last, Term Term, IDiskFile File, long Offset, uint Crc)
{
    /// <summary>The data of all its entries, also of those that no longer count.</summary>
    internal long Bytes { get; init; }
}
