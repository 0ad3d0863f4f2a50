using Netcd.Base;
using Netcd.Raft;
using Netcd.Server.Loops;
using Netcd.Server.Shared;

namespace Netcd.Server.Changes;

/// <summary>Moves the leadership to another voter. Thread safe.</summary>
internal sealed class LeaderTransfer(MemberCore core)
{
    /// <inheritdoc cref="IMember.MoveLeaderAsync"/>
    internal Task<Refusal> MoveAsync(MemberId target, CancellationToken cancellation)
    {
        if (core.Status.Leader != core.Id)
        {
            return Task.FromResult(Refusal.NotLeader);
        }

        if (!core.Cluster.Configuration.Voters.Contains(target))
        {
            return Task.FromResult(Refusal.BadLeaderTransferee);
        }

        return target == core.Id ? Task.FromResult(Refusal.None) : TransferAsync(target, cancellation);
    }

    /// <summary>
    /// Before a stop, transfers leadership to the voter that this leader has been connected to for the longest time, so
    /// that the cluster can continue at once. Also completes if there is nothing to transfer, or nobody to take over.
    /// Call it while everything is still running. Source: TryTransferLeadershipOnShutdown of etcd's server.go.
    /// </summary>
    internal async Task HandOverAsync(CancellationToken cancellation)
    {
        if (core.Status.Leader != core.Id || core.State.IsStopping)
        {
            core.Log(
                RaftLogLevel.Information,
                "skipped leadership transfer; local server is not leader",
                ("local-member-id", core.Id),
                ("current-leader-member-id", core.Status.Leader));
            return;
        }

        if (!core.Cluster.Configuration.Voters.Any(voter => voter != core.Id))
        {
            core.Log(
                RaftLogLevel.Information,
                "skipped leadership transfer for single voting member cluster",
                ("local-member-id", core.Id),
                ("current-leader-member-id", core.Status.Leader));
            return;
        }

        if (LongestActiveVoter() is not { } transferee)
        {
            core.Log(RaftLogLevel.Warning, "leadership transfer failed", ("error", "etcdserver: unhealthy cluster"));
            return;
        }

        await TransferAsync(transferee, cancellation, acceptsAny: true);
    }

    private MemberId? LongestActiveVoter()
    {
        MemberId? longest = null;
        var since = long.MaxValue;
        foreach (var voter in core.Cluster.Configuration.Voters)
        {
            if (voter != core.Id && core.Options.Transport?.ActiveSince(voter) is { } active && active < since)
            {
                longest = voter;
                since = active;
            }
        }

        return longest;
    }

    // A member with a higher priority may take the lead instead of the target.
    private async Task<Refusal> TransferAsync(MemberId target, CancellationToken cancellation, bool acceptsAny = false)
    {
        var started = core.Options.Time.GetTimestamp();
        core.Log(
            RaftLogLevel.Information,
            "leadership transfer starting",
            ("local-member-id", core.Id),
            ("current-leader-member-id", core.Id),
            ("transferee-member-id", target));
        core.Raft.Post(RaftInput.TransferLeader(target));
        while (core.Status.Leader is var leader && leader != target
            && !(acceptsAny && !leader.IsNone && leader != core.Id))
        {
            var isLate = cancellation.CanBeCanceled
                ? cancellation.IsCancellationRequested
                : core.Options.Time.GetElapsedTime(started) > core.Options.RequestTimeout;
            if (isLate || core.State.IsStopping)
            {
                core.Log(
                    RaftLogLevel.Warning,
                    "leadership transfer failed",
                    ("local-member-id", core.Id),
                    ("error", "etcdserver: request timed out, leader transfer took too long"));
                return Refusal.TimeoutLeaderTransfer;
            }

            await Task.Delay(core.Options.TickInterval / 10, core.Options.Time, CancellationToken.None);
        }

        core.Log(
            RaftLogLevel.Information,
            "leadership transfer finished",
            ("local-member-id", core.Id),
            ("old-leader-member-id", core.Id),
            ("new-leader-member-id", acceptsAny ? core.Status.Leader : target),
            ("took", core.Options.Time.GetElapsedTime(started)));
        return Refusal.None;
    }
}
