using Netcd.Base;
using Netcd.Base.Records;

namespace Netcd.Wal;

/// <summary>The content of a log after a snapshot.</summary>
/// <param name="Metadata">The bytes given at creation (etcd: member and cluster id), equal in every segment.</param>
/// <param name="State">The last hard state.</param>
/// <param name="Entries">
/// Entries after the snapshot in index order without gaps; overridden ones are left out. Those above the state's commit
/// may not be committed.
/// </param>
/// <param name="FoundSnapshot">Whether the log contains the record of the snapshot at which reading began.</param>
/// <param name="Repaired">Whether opening the log cuts something off: a torn write, or what follows damage.</param>
/// <param name="AmbiguousIndex">
/// Up to here, the segments may hold different entries with the same index and term, which <see cref="EntryReader"/>
/// cannot tell apart. --force-new-cluster writes such entries. Zero if there are none.
/// </param>
public sealed record WalContent(
    ReadOnlyMemory<byte> Metadata,
    HardState State,
    IReadOnlyList<Entry> Entries,
    bool FoundSnapshot,
    bool Repaired,
    LogIndex AmbiguousIndex)
{
    /// <summary>The end of the log at the time when the snapshot was recorded.</summary>
    public LogIndex LastIndexAtSnapshot { get; init; }

    /// <summary>Set if the entries and the state are only those before a damaged place.</summary>
    public LogDamage? Damage { get; init; }

    /// <summary>Damaged lengths that have cost no record.</summary>
    public IReadOnlyList<WrongLength> WrongLengths { get; init; } = [];
}
