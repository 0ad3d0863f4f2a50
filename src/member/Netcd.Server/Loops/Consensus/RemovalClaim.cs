using System.Collections.Concurrent;
using Netcd.Base;
using Netcd.Server.Loops.Shared;

namespace Netcd.Server.Loops.Consensus;

/// <summary>
/// Checks a peer's claim that this member was removed. A member that was recovered during a partition says that to all
/// former members, although they may have a quorum, and the only copy of their writes. Thread safe.
/// </summary>
/// <param name="core">The member.</param>
/// <param name="leaving">Ends it.</param>
/// <param name="readIndex">Waits until a quorum has confirmed the leader, and this member has caught up.</param>
internal sealed class RemovalClaim(MemberCore core, Leaving leaving, Func<Task<Refusal>> readIndex)
{
    // Lost members that are switched on long after a recovery must exit, even if they elect a leader before the first
    // connection to the new cluster is made.
    private const int SettledElectionTimeouts = 5;
    private const int ReadElectionTimeouts = 4;

    private readonly long _started = core.Options.Time.GetTimestamp();
    private readonly ConcurrentDictionary<MemberId, bool> _claimants = [];

    // Those that refuse this member confirm no read of its.
    private bool MayHaveQuorum => core.Cluster.Configuration.Voters is var voters
        && voters.Count(voter => !_claimants.ContainsKey(voter)) > voters.Count / 2;

    internal void Check(MemberId claimant)
    {
        _claimants[claimant] = true;
        if (core.Cluster.IsRemoved(core.Id) || !MayHaveQuorum
            || core.Options.Time.GetElapsedTime(_started) < core.Options.ElectionTimeout * SettledElectionTimeouts)
        {
            Leave();
        }
        else
        {
            _ = AskQuorumAsync(claimant);
        }
    }

    private void Leave()
    {
        leaving.Begin();
        if (!core.Cluster.IsRemoved(core.Id))
        {
            core.Log(
                RaftLogLevel.Warning,
                "only a peer has told of this removal. If the cluster was recovered, this data directory may have "
                + "writes that the cluster lacks: move it aside, and do not delete it");
        }
    }

    // A peer knows of a true removal only after its commit, so a linearizable read would have to show it.
    private async Task AskQuorumAsync(MemberId claimant)
    {
        if (!await IsReadConfirmedAsync() || core.Cluster.IsRemoved(core.Id))
        {
            Leave();
            return;
        }

        // The peer may come back, if its recovery is undone.
        _claimants.TryRemove(claimant, out _);
        core.Log(
            RaftLogLevel.Error,
            "a peer says that this member was removed, but a quorum still lists it, so it goes on. If that peer was "
            + "recovered, there are two clusters now: run etcdctl recover");
    }

    // The claim may arrive during an election, which refuses a read.
    private async Task<bool> IsReadConfirmedAsync()
    {
        var (time, limit) = (core.Options.Time, core.Options.ElectionTimeout * ReadElectionTimeouts);
        try
        {
            for (var start = time.GetTimestamp(); limit - time.GetElapsedTime(start) is { Ticks: > 0 } left;)
            {
                if (await readIndex().WaitAsync(left, time) == Refusal.None)
                {
                    return true;
                }

                await Task.Delay(core.Options.TickInterval, time);
            }
        }
        catch (TimeoutException)
        {
            // No quorum has answered.
        }

        return false;
    }
}
