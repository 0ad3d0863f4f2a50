using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Raft;
using Netcd.Raft.ConfChanges;
using Netcd.Scheduling;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Waiting;
using Netcd.State.Machine.Membership;
using Netcd.State.Machine.Requests;
using Netcd.Store.Auth;

namespace Netcd.Server.Loops.Proposals;

/// <summary>
/// The way into the raft loop for proposals and reads, from clients and from the member itself. Thread safe.
/// </summary>
internal sealed class RequestIntake(MemberCore core, Func<AuthState> currentAuth, Func<AlarmType, bool> hasAlarm)
{
    // Upstream: applyTimeout of server/etcdserver/v3_server.go.
    private static readonly TimeSpan ApplyTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Has no size limit, because the member could not serve without its own requests.</summary>
    internal void Propose(ulong requestId, ReadOnlyMemory<byte> request, IProposalWaiter waiter)
    {
        var refusal = AddPending(requestId, InternalRequestView.KindOf(request.Span), waiter, request.Length);
        if (refusal != Refusal.None)
        {
            waiter.Refused(refusal);
            return;
        }

        Post(RaftInput.Proposal(requestId, request, waiter));
    }

    /// <summary>Commits an entry that changes nothing. Returns whether that has succeeded.</summary>
    /// <remarks>A request for the list of alarms passes under any alarm, and every release of etcd knows it.</remarks>
    internal async Task<bool> AddEntryAsync() => await ProposeAsync(InternalRequestKind.Alarm, []) is Refusal.None;

    /// <summary>Proposes a request of the member itself.</summary>
    /// <param name="encode">Encodes the request with the given id.</param>
    internal Task<Refusal> ProposeAsync(Func<ulong, byte[]> encode)
    {
        var (id, waiter) = (NextOwnId(), new TaskWaiter());
        Propose(id, encode(id), waiter);
        return waiter.Result;
    }

    /// <summary>Proposes a request of the member itself.</summary>
    internal Task<Refusal> ProposeAsync(InternalRequestKind kind, byte[] request) =>
        ProposeAsync(id => InternalRequestEncoder.Encode(kind, request, id, [], 0));

    /// <summary>Proposes a request that only the leader of a term may make. False if it was not accepted.</summary>
    internal bool ProposeAsLeader(InternalRequestKind kind, byte[] request, Term term, Action<Refusal> done)
    {
        // A lease may have keys of any user, so the leader revokes it with the rights of root.
        var id = NextOwnId();
        var auth = currentAuth();
        var data = auth.IsEnabled
            ? InternalRequestEncoder.Encode(kind, request, id, AuthUser.Root, auth.Revision)
            : InternalRequestEncoder.Encode(kind, request, id, [], 0);
        if (AddPending(id, kind, new CallbackWaiter(done), data.Length) != Refusal.None)
        {
            return false;
        }

        Post(RaftInput.LeaderProposal(id, data, term));
        return true;
    }

    /// <summary>Proposes a change of members. Null if another one came first: see <see cref="ChangeBasis"/>.</summary>
    internal async Task<MemberChange?> ProposeChangeAsync(
        ConfChangeType type, MemberId id, byte[] context, byte[] basis, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        var requestId = core.Ids.Next();
        var waiter = new ChangeWaiter();
        Refusal? result = AddPending(requestId, InternalRequestKind.None, waiter, context.Length);
        if (result == Refusal.None)
        {
            var change = new ConfChange { Id = requestId, Type = type, MemberId = id, Context = context };
            Post(RaftInput.ConfChangeProposal(requestId, change, basis));
            try
            {
                result = await waiter.Result.WaitAsync(cancellation);
            }
            finally
            {
                // If the caller has given up, a change that still waits is not proposed any more.
                core.Pending.TryTake(requestId, out _);
            }
        }

        return result is not { } refusal ? null
            : refusal == Refusal.None ? new MemberChange(Refusal.None, null, core.Cluster.Members)
            : MemberChange.Refused(refusal);
    }

    /// <summary>Raises an alarm through the log.</summary>
    internal void RaiseAlarm(MemberId member, AlarmType alarm, Action<Refusal> done)
    {
        var request = new byte[
            ProtoSize.Int64(1, (long)AlarmAction.Activate) + ProtoSize.UInt64(2, member.Value)
            + ProtoSize.Int64(3, (long)alarm)];
        var writer = new ProtoWriter(request);
        writer.Int64(1, (long)AlarmAction.Activate);
        writer.UInt64(2, member.Value);
        writer.Int64(3, (long)alarm);
        var id = NextOwnId();
        var encoded = InternalRequestEncoder.Encode(InternalRequestKind.Alarm, request, id, [], 0);
        Propose(id, encoded, new CallbackWaiter(done));
    }

    /// <summary>Raises the alarm for lack of space through the log, and then refuses the request.</summary>
    internal void RefuseForSpace(IProposalWaiter? waiter)
    {
        if (waiter is not null && hasAlarm(AlarmType.NoSpace))
        {
            waiter.Applied(ApplyAnswer.Refused(Refusal.NoSpace));
            return;
        }

        core.Log(
            RaftLogLevel.Warning,
            "message exceeded backend quota; raising alarm",
            ("quota-size-bytes", core.Options.QuotaBytes));
        RaiseAlarm(core.Id, AlarmType.NoSpace, _ => waiter?.Applied(ApplyAnswer.Refused(Refusal.NoSpace)));
    }

    /// <summary>The read may have to wait for others: see <see cref="LinearizableReads.NextTurn"/>.</summary>
    internal void ReadIndex(IReadWaiter waiter)
    {
        if (core.State.IsStopping || !core.Raft.PostPatiently(RaftInput.Read(waiter)))
        {
            waiter.Refused(Refusal.Stopped);
        }
    }

    internal Task<Refusal> ReadIndexAsync(bool waitsForApplier = true)
    {
        var waiter = new TaskReadWaiter { WaitsForApplier = waitsForApplier };
        ReadIndex(waiter);
        return waiter.Result;
    }

    /// <summary>
    /// Waits until everything committed now is applied; <see cref="Refusal.TimeoutWaitAppliedIndex"/> after a second.
    /// </summary>
    internal async Task<Refusal> WaitAppliedAsync()
    {
        var waiter = new TaskReadWaiter();
        if (!core.Waiters.TryAdd(core.Status.Committed, waiter))
        {
            return Refusal.None;
        }

        try
        {
            return await waiter.Result.WaitAsync(ApplyTimeout, core.Options.Time);
        }
        catch (TimeoutException)
        {
            return Refusal.TimeoutWaitAppliedIndex;
        }
    }

    /// <summary>Asks the raft loop for its state. Null if the member stops in the meantime.</summary>
    internal async Task<RaftStatus?> StatusAsync()
    {
        var status = new Completion<RaftStatus>();
        if (!core.Raft.Post(RaftInput.Status(status)))
        {
            return null;
        }

        try
        {
            return await status.Task.WaitAsync(core.Options.RequestTimeout, core.Options.Time);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    private ulong NextOwnId()
    {
        var id = core.Ids.Next();
        core.Options.RequestObserver?.ProposingOwn(id);
        return id;
    }

    private Refusal AddPending(ulong requestId, InternalRequestKind kind, IProposalWaiter waiter, int bytes)
    {
        if (core.State.IsStopping)
        {
            return Refusal.Stopped;
        }

        // Entries that wait for this member's disk are not the applier's fault, and have a limit of their own.
        var applied = core.Waiters.Applied;
        var committed = LogIndex.Min(core.Status.Committed, core.Status.LastEntry.Index);
        var unappliedMax = kind == InternalRequestKind.LeaseRevoke && core.Options.PrioritizesRevocations
            ? MemberLimits.UnappliedEntriesForPriorityMax
            : MemberLimits.UnappliedEntriesMax;
        return committed > applied && committed - applied > unappliedMax
            ? Refusal.TooManyRequests
            : core.Pending.TryAdd(
                requestId, new PendingRequest(waiter, core.Options.Time.GetTimestamp(), bytes, Kind: kind));
    }

    private void Post(in RaftInput input)
    {
        if (!core.Raft.PostDeferrable(input) && core.Pending.TryTake(input.RequestId, out var pending))
        {
            pending.Waiter.Refused(Refusal.Stopped);
        }
    }
}
