using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Raft.Tracker;

namespace Netcd.Server.Loops.Persisting;

/// <summary>
/// Tracks from which entry on followers need the log: those that accept entries, and those that were sent a snapshot
/// and have not caught up yet. Part of the raft loop.
/// </summary>
/// <param name="releaseTicks">How long to wait for a follower that should accept entries but does not.</param>
internal sealed class FollowerNeeds(ulong releaseTicks)
{
    private static readonly LogIndex Highest = new(ulong.MaxValue);

    private readonly Dictionary<MemberId, Need> _needs = [];

    /// <summary>The lowest of these entries; the highest possible index if no follower needs anything.</summary>
    internal LogIndex Lowest { get; private set; } = Highest;

    /// <summary>
    /// Handles the messages that raft wants to send. A snapshot among them begins its receiver's need.
    /// </summary>
    internal void Begun(IReadOnlyList<Message> messages)
    {
        for (var i = 0; i < messages.Count; i++)
        {
            if (messages[i] is { Type: MessageType.Snap, Snapshot: { } snapshot } message)
            {
                _needs[message.To] = new Need(snapshot.Metadata.Index, ulong.MaxValue, HasSnapshot: true);
                Lowest = LogIndex.Min(Lowest, snapshot.Metadata.Index);
            }
        }
    }

    /// <summary>Handles the end of sending a snapshot. A receiver that has it gets some time to install it.</summary>
    internal void Ended(MemberId to, SnapshotDelivery status, ulong ticks)
    {
        if (status == SnapshotDelivery.Failed)
        {
            _needs.Remove(to);
        }
        else if (_needs.TryGetValue(to, out var need))
        {
            _needs[to] = need with { Until = ticks + releaseTicks };
        }
    }

    /// <summary>Notes which entries the followers have accepted since the last tick.</summary>
    internal void Advance(RaftNode node)
    {
        Lowest = Highest;
        foreach (var (id, need) in _needs)
        {
            Lowest = LogIndex.Min(Lowest, LogIndex.Max(need.Index, node.MatchOf(id)));
        }
    }

    /// <summary>Checks how far the followers are. A member that does not lead has none.</summary>
    /// <param name="node">Provides their progress.</param>
    /// <param name="usual">The log is kept from here on in any case. A follower with this entry has caught up.</param>
    /// <param name="ticks">The current tick.</param>
    internal void Look(RaftNode node, LogIndex usual, ulong ticks)
    {
        if (node.Role != RaftRole.Leader)
        {
            _needs.Clear();
        }
        else
        {
            foreach (var progress in node.Status().Progress)
            {
                if (progress.Id != node.Id)
                {
                    Look(progress, usual, ticks);
                }
            }
        }

        Lowest = Highest;
        foreach (var (id, need) in _needs)
        {
            if (need.Until <= ticks)
            {
                _needs.Remove(id);
            }
            else
            {
                Lowest = LogIndex.Min(Lowest, need.Index);
            }
        }
    }

    // A follower that loses its connection while it catches up may continue in a moment. Any other may be away for
    // long, and must make do with the usual part of the log.
    private void Look(ProgressStatus progress, LogIndex usual, ulong ticks)
    {
        var isCatchingUp = _needs.TryGetValue(progress.Id, out var need) && need.HasSnapshot;
        if (progress.State != ProgressState.Replicate)
        {
            if (!isCatchingUp)
            {
                _needs.Remove(progress.Id);
            }
        }
        else if (progress.IsRecentlyActive && (isCatchingUp || !Failpoint.KeepsLogAsEtcd))
        {
            _needs[progress.Id] = new Need(
                progress.Match, ticks + releaseTicks, isCatchingUp && progress.Match < usual);
        }
    }

    /// <param name="Index">The follower has this entry, or will have it with its snapshot.</param>
    /// <param name="Until">The tick at which waiting for the follower ends.</param>
    /// <param name="HasSnapshot">Whether it was sent a snapshot and has not caught up since.</param>
    private readonly record struct Need(LogIndex Index, ulong Until, bool HasSnapshot);
}
