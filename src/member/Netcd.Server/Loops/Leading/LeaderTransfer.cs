using Netcd.Base;
using Netcd.Server.Loops.Shared;

namespace Netcd.Server.Loops.Leading;

/// <summary>Waits until the lead has moved, with etcd's results and log lines. Thread safe.</summary>
internal sealed class LeaderTransfer(MemberCore core, HandOver handOver)
{
    /// <summary>
    /// Transfers leadership to <paramref name="target"/> and waits until it leads; completes at once if that is this
    /// member. Only for the leader.
    /// </summary>
    /// <param name="target">The id of a voter.</param>
    /// <param name="cancellation">
    /// Ends the wait with <see cref="Refusal.TimeoutLeaderTransfer"/>. If it can never be cancelled, the member's
    /// request timeout applies.
    /// </param>
    internal async Task<Refusal> MoveAsync(MemberId target, CancellationToken cancellation)
    {
        var refusal = core.Status.Leader != core.Id ? Refusal.NotLeader
            : core.Cluster.Configuration.Voters.Contains(target) ? Refusal.None
            : Refusal.BadLeaderTransferee;
        if (refusal != Refusal.None || target == core.Id)
        {
            return refusal;
        }

        Log("leadership transfer starting", ("current-leader-member-id", core.Id), ("transferee-member-id", target));
        core.Raft.Post(RaftInput.TransferLeader(target));
        return await WaitAsync(target, cancellation);
    }

    /// <summary>
    /// Waits until a member that stops or enters a quarantine has handed over, so that the cluster can go on at once.
    /// Also completes if there is nothing to hand over, or nobody to take it. Call it while the raft loop still runs.
    /// </summary>
    internal async Task LeaveAsync(CancellationToken cancellation)
    {
        var leader = ("current-leader-member-id", (object)core.Status.Leader);
        if (core.Status.Leader != core.Id || core.State.IsStopping)
        {
            Log("skipped leadership transfer; local server is not leader", leader);
        }
        else if (core.Cluster.Configuration.Voters.All(voter => voter == core.Id))
        {
            Log("skipped leadership transfer for single voting member cluster", leader);
        }
        else
        {
            core.Raft.Post(RaftInput.LookAtLead);
            await WaitAsync(MemberId.None, cancellation);
        }
    }

    // Without a target, any other leader will do.
    private async Task<Refusal> WaitAsync(MemberId target, CancellationToken cancellation)
    {
        var (time, started) = (core.Options.Time, core.Options.Time.GetTimestamp());
        MemberId leader;
        while ((leader = core.Status.Leader).IsNone || (target.IsNone ? leader == core.Id : leader != target))
        {
            var isLate = cancellation.CanBeCanceled
                ? cancellation.IsCancellationRequested
                : time.GetElapsedTime(started) > core.Options.RequestTimeout;
            var error = isLate || core.State.IsStopping ? "request timed out, leader transfer took too long"
                : target.IsNone && handOver.LacksSuccessor ? "unhealthy cluster"
                : null;
            if (error is not null)
            {
                core.Log(
                    RaftLogLevel.Warning, "leadership transfer failed", ("local-member-id", core.Id),
                    ("error", "etcdserver: " + error));
                return Refusal.TimeoutLeaderTransfer;
            }

            await Task.Delay(core.Options.TickInterval / 10, time, CancellationToken.None);
        }

        Log(
            "leadership transfer finished", ("old-leader-member-id", core.Id), ("new-leader-member-id", leader),
            ("took", time.GetElapsedTime(started)));
        return Refusal.None;
    }

    private void Log(string message, params ReadOnlySpan<(string Name, object Value)> fields) =>
        core.Log(RaftLogLevel.Information, message, [("local-member-id", core.Id), .. fields]);
}
