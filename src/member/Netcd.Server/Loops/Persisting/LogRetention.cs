using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Wal;

namespace Netcd.Server.Loops.Persisting;

/// <summary>
/// Decides from which entry on the log is kept. Its recent part is in memory, the rest in the segments on disk. By
/// default about 105,000 entries are kept for followers that reconnect soon. More are kept while a follower receives a
/// snapshot or catches up: it needs everything that was written in the meantime; otherwise it would need one snapshot
/// after the other. Part of the raft loop.
/// </summary>
/// <remarks>
/// Only applied entries leave memory. They are found on disk by index and term, and a failed read leads to a snapshot.
/// </remarks>
/// <param name="storage">The log as raft sees it.</param>
/// <param name="log">The log on disk.</param>
/// <param name="options">How much to keep.</param>
/// <param name="release">Receives the index up to which the segments on disk are no longer needed.</param>
internal sealed class LogRetention(
    MemoryLogStorage storage, WriteAheadLog log, RaftLoopOptions options, Action<LogIndex> release)
{
    // Applied entries that no follower waits for stay in memory up to this size. They spare a new leader, or one whose
    // follower reconnects, a read from disk.
    private static long SpareBytesMax => Knob.Of(2 * 1024 * 1024, least: 256);

    // A leader knows what its followers need, and keeps fewer. Otherwise all would survive a garbage collection.
    private static ulong SpareEntriesMax => (ulong)Knob.Of(512, least: 1);

    private readonly FollowerNeeds _needs = new(options.SnapshotReleaseTicks);

    // Segments up to here may have been deleted. Invariant: never above the snapshot's index.
    private LogIndex _released;

    /// <summary>Called with the messages that raft wants to send.</summary>
    internal void Sending(IReadOnlyList<Message> messages) => _needs.Begun(messages);

    /// <summary>Called when sending a snapshot has ended.</summary>
    internal void SnapshotSent(MemberId to, SnapshotDelivery status, ulong ticks) => _needs.Ended(to, status, ticks);

    /// <summary>
    /// Called after entries were applied: drops those that nobody needs, and from memory those that do not fit.
    /// </summary>
    internal void Compact(RaftNode node, LogIndex snapshot)
    {
        var applied = node.AppliedIndex;
        _needs.Advance(node);
        storage.Compact(LogIndex.Min(Behind(snapshot), _needs.Lowest));
        var idle = LogIndex.Min(Before(snapshot, options.CatchUpEntries), _needs.Lowest);
        storage.CompactToBytes(options.LogBytesMax, applied, idle);

        // Ambiguous entries cannot be read again, so a follower that lacks them would need a snapshot.
        var keepsFew = node.Role == RaftRole.Leader && storage.AmbiguousIndex <= storage.UnloadedIndex;
        var surplus = keepsFew ? Before(applied, SpareEntriesMax) : LogIndex.Zero;
        storage.CompactToBytes(SpareBytesMax, LogIndex.Min(applied, _needs.Lowest), surplus);
        storage.Compact(LogIndex.Min(_released, storage.UnloadedIndex));
    }

    /// <summary>Called at each tick: checks the followers and releases segments.</summary>
    internal void Tick(RaftNode node, LogIndex snapshot, ulong ticks)
    {
        var usual = LogIndex.Max(Behind(snapshot), log.StartOfLast(options.SegmentsKept));
        _needs.Look(node, usual, ticks);
        var needed = LogIndex.Max(_needs.Lowest, log.StartOfLast(MemberLimits.SegmentsForFollowersMax));
        var kept = log.IsShortOfSpace ? snapshot : LogIndex.Min(snapshot, LogIndex.Min(usual, needed));
        var released = LogIndex.Max(kept, storage.FirstIndex.Previous);
        if (released > _released)
        {
            _released = released;
            release(released);
        }

        Compact(node, snapshot);

        if (ticks % MemberLimits.UpkeepRoundTicks == 0)
        {
            storage.DropIdle();
        }
    }

    private LogIndex Behind(LogIndex snapshot) =>
        Before(Before(snapshot, options.CatchUpEntries), options.CatchUpEntriesOnDisk);

    private static LogIndex Before(LogIndex index, ulong entries) =>
        index.Value > entries ? index - entries : LogIndex.Zero;
}
