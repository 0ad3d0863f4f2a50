using Netcd.Peer;
using Netcd.Peer.Streams;
using Netcd.Server.Loops;
using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Checks;

/// <summary>What a member holds stays within its limits, and is given back when the clients are gone.</summary>
internal sealed class Bounds(World world)
{
    /// <summary>Whether a member holds nothing for requests: no proposal, watcher, stream or state of the database. And no job would yield to a sync.</summary>
    public static bool IsAtRest(MemberRun run) => run.Member is
    {
        ProposalsPending: 0, Watchers.StreamCount: 0, Watchers.WatcherCount: 0, Store.Backend.OpenReadTransactions: <= 1,
        Store.Backend.Options.LogSyncs.IsSyncing: false,
    };

    public static string DescribeUse(MemberRun run) =>
        $"{run.Machine.Name} still has {run.Member.ProposalsPending} proposals, {run.Member.Watchers.StreamCount} watch streams, "
        + $"{run.Member.Watchers.WatcherCount} watchers and {run.Member.Store.Backend.OpenReadTransactions} states of its database"
        + (run.Member.Store.Backend.Options.LogSyncs.IsSyncing ? ", and a sync that has not ended\n" : "\n");

    /// <summary>The space that deleted segments of the log still take.</summary>
    public static long UnfreedLogBytes(MemberRun run) => run.Disk.UnfreedBytes("/data/member/wal");

    /// <summary>Checks after the faults that each member goes on freeing the segment that it has deleted.</summary>
    public async Task CheckFreeingAsync()
    {
        foreach (var run in world.Cluster.Running.ToList())
        {
            var (bytes, since) = (UnfreedLogBytes(run), world.Now);
            while (bytes > 0 && run.IsUp && UnfreedLogBytes(run) == bytes)
            {
                if (world.Now - since > TimeSpan.FromSeconds(10))
                {
                    world.Fail("space", $"{run.Machine.Name} does not free {bytes} bytes of a deleted segment");
                }

                await world.DelayAsync(TimeSpan.FromMilliseconds(20));
            }
        }
    }

    public void Check(MemberRun run)
    {
        var member = run.Member;
        Check(run, "pending proposals", member.ProposalsPending, MemberLimits.PendingRequestsMax);

        // Only entries that Raft does not know to be applied may exceed the limit.
        if (member.Core.Raft.IsDrained && member.Core.Status.LastTick != 0 && member.RaftLog.LastIndex == member.AppliedIndex)
        {
            Check(run, "bytes of the log in memory", member.RaftLog.PayloadBytes, world.Setup.Options.RaftLogBytesMax);
        }

        // These count the messages themselves, and not the member's totals.
        foreach (var backlog in member.Watchers.Backlogs)
        {
            // The limit applies before a response is added, and leaves out the longest one.
            var bytes = backlog.Messages.Select(static message => message.Body).Distinct().Sum(static body => (long?)body?.Length) ?? 0;
            Check(run, "bytes in a watch backlog", bytes, world.Setup.Options.Watch.BacklogBytesMax + (2 * backlog.LongestBytes));
        }

        CheckStreams(run);
    }

    public void CheckStreams(MemberRun run)
    {
        foreach (var (waiting, sending) in run.Transport.OutgoingStreams.Select(static stream => stream.Held))
        {
            Check(run, "messages for a peer", waiting.Count, PeerLimits.StreamMessagesMax);
            if (waiting.Count + sending.Count > 1)
            {
                Check(run, "bytes for a peer", waiting.Concat(sending).Sum(OutgoingStream.WeightOf), PeerLimits.StreamBytesMax);
            }
        }
    }

    private void Check(MemberRun run, string what, long count, long most)
    {
        if (count > most)
        {
            world.Fail("bounded memory", $"{run.Machine.Name} has {count} {what}, but the limit is {most}");
        }
    }
}
