using Netcd.Base;
using Netcd.Server.Loops.Shared;
using Netcd.Store.Leases;

namespace Netcd.Server.Loops.Leading;

/// <summary>Makes the lessor the primary while this member leads and has applied all earlier terms.</summary>
internal sealed class LeasePrimacy(MemberCore core, Lessor lessor)
{
    // Without it, the applier could promote the lessor just after the raft loop has demoted it.
    private readonly Lock _gate = new();
    private Term _promoted;

    /// <summary>
    /// Called in each tick in which this member could answer renewals. If the calls end, so does the time of the
    /// leases, half an election timeout later: a client that renews in time must not pay for a leader that stood still.
    /// </summary>
    internal void KeepCounting()
    {
        // An application's test moves its own clock ahead on purpose, and that time must count.
        if (core.Options is { ExpiryTime: null } options)
        {
            lessor.Clock.RunFor(
                TimeSpan.FromTicks(Math.Max(options.ElectionTimeout.Ticks / 2, 2 * options.TickInterval.Ticks)));
        }
    }

    /// <summary>Called after the status shows the new leader.</summary>
    internal void Demote()
    {
        core.CheckRaftLoop();
        lock (_gate)
        {
            lessor.Demote();
        }
    }

    /// <summary>
    /// Called with each empty entry. False if this member does not lead in its term, or if it is not the first: a
    /// promotion extends all leases.
    /// </summary>
    internal bool TryPromote(Term term)
    {
        core.CheckApplier();
        var (status, timeout) = (core.Status, core.Options.ElectionTimeout);
        lock (_gate)
        {
            if (status.Leader != core.Id || status.Term != term || _promoted == term || core.State.IsQuarantined)
            {
                return false;
            }

            // A leader that runs Go etcd and was cut off renews leases for up to two election timeouts after it last
            // heard from a quorum, and another one can be elected at once: ADR 4. The only voter knows that there is
            // no other leader.
            _promoted = term;
            KeepCounting();
            lessor.Promote(status.SoleLeaderTerm == term ? timeout : 2 * timeout);
            return true;
        }
    }
}
