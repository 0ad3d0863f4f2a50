using Netcd.Server.Loops;
using Netcd.Server.Loops.Consensus;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Waiting;

namespace Netcd.Server.Jobs.Upkeep;

/// <summary>
/// Refuses requests that have waited too long. Runs on a timer's thread, because the member's loops may hang while the
/// disk hangs.
/// </summary>
internal sealed class RequestExpiry(MemberCore core, StallGuard stall)
{
    private readonly TimeoutReason _reason = new(
        core.Id, core.Status, new PeerHealth(core.Id, core.Options.Transport), core.Options.Time,
        core.Options.ElectionTimeout);

    private readonly List<PendingRequest> _requests = [];
    private readonly List<IReadWaiter> _reads = [];

    /// <summary>Time between two calls of <see cref="Work"/>.</summary>
    internal TimeSpan Interval { get; } = core.Options.TickInterval * MemberLimits.UpkeepRoundTicks;

    internal void Work()
    {
        var time = core.Options.Time;
        var timeout = core.Options.RequestTimeout;
        core.Pending.TakeStartedBefore(
            time.GetTimestamp() - (long)(timeout.TotalSeconds * time.TimestampFrequency), _requests);
        foreach (var request in _requests)
        {
            core.Options.Metrics.ProposalsFailed.Increment();
            core.Pending.Refuse(request, _reason.Of(request, core.Cluster.Members));
        }

        _requests.Clear();
        core.Waiters.TakeOld((int)Math.Ceiling(timeout / Interval), _reads);
        foreach (var read in _reads)
        {
            read.Refused(Refusal.Timeout);
        }

        _reads.Clear();
        stall.ExpireReads();
        core.FlushAnswers();
    }

    /// <summary>Refuses all requests, after the loops have ended.</summary>
    internal void RefuseAll()
    {
        List<PendingRequest> requests = [];
        core.Pending.Close(requests);
        requests.ForEach(static request => request.Waiter.Refused(Refusal.Stopped));
        stall.Close();
        List<IReadWaiter> reads = [];
        core.Waiters.TakeAll(reads);
        reads.ForEach(static read => read.Refused(Refusal.Stopped));
        core.FlushRefusals();
    }
}
