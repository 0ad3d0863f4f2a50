using Netcd.Base.Records;

namespace Netcd.Raft.Log;

/// <summary>
/// The state machine's view of the durable log. Called on the raft loop only, and only between its inputs. What an
/// append wrote must be visible here before that append is reported as completed.
/// </summary>
public interface ILogStorage
{
    /// <summary>Index of the first entry that can be read; one past the snapshot's if there is none.</summary>
    LogIndex FirstIndex { get; }

    /// <summary>Index of the last entry; one before <see cref="FirstIndex"/> if there is none.</summary>
    LogIndex LastIndex { get; }

    /// <summary>The term and vote to start with; empty on a first start.</summary>
    HardState InitialHardState { get; }

    /// <summary>The configuration at the index where the log begins; empty on a first start.</summary>
    ConfState InitialConfState { get; }

    /// <summary>
    /// Returns the term of an entry from <see cref="FirstIndex"/> - 1 to <see cref="LastIndex"/>; false outside of that
    /// range. The term before the first entry is kept for matching.
    /// </summary>
    bool TryGetTerm(LogIndex index, out Term term);

    /// <summary>
    /// Returns entries from <paramref name="low"/> up to but not including <paramref name="high"/>. Stops before their
    /// encoded sizes exceed <paramref name="sizeBytesMax"/>, but returns at least one. Returns none, although there are
    /// some, while the storage reads them from disk: <see cref="RaftNode.EntriesFetched"/> is called when it has them.
    /// That happens only for entries that are applied or have an <see cref="Outline"/>. False if <paramref name="low"/>
    /// is compacted. The returned entries never change, even when the storage does.
    /// </summary>
    bool TryGetEntries(LogIndex low, LogIndex high, ulong sizeBytesMax, out ReadOnlyMemory<Entry> entries);

    /// <summary>
    /// Returns committed entries from the beginning of a range in a form that is only good for applying them again
    /// after a restart. They must never be sent. Empty if the entry at <paramref name="low"/> has no such form.
    /// </summary>
    ReadOnlyMemory<Entry> Outline(LogIndex low, LogIndex high) => default;

    /// <summary>
    /// Returns the newest snapshot; false if there is none at the moment, so the caller asks again later.
    /// </summary>
    bool TryGetSnapshot(out Snapshot snapshot);
}
