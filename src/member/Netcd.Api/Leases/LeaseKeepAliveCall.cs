using System.Runtime.CompilerServices;
using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Api.Wire;
using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Grpc;
using Netcd.Scheduling;
using Netcd.Server.Loops.Peers;
using Netcd.State.Machine.Auth;
using Netcd.State.Machine.Requests;

namespace Netcd.Api.Leases;

/// <summary>
/// A LeaseKeepAlive call. It answers each request, in order. Renewals go to the leader's lessor, not through Raft.
/// Upstream: server/etcdserver/api/v3rpc/lease.go.
/// </summary>
/// <remarks>
/// On the leader, most renewals complete at once. On a follower, each needs a request to the leader, so several run at
/// the same time.
/// </remarks>
internal sealed class LeaseKeepAliveCall : ApiStreamCall
{
    private readonly Lock _lock = new();

    // Guarded by _lock. Only one thread works at a time, and _isCalledAgain makes it check again.
    private readonly WaitingLeases _waiting = new();
    private bool _isBusy;
    private bool _isCalledAgain;
    private bool _isHalfClosed;
    private bool _isOver;

    // Set before a lease is queued that has too many keys for a brief check. From then on, each renewal is checked
    // when it begins.
    private volatile StrongBox<CallerIdentity>? _unchecked;

    // Renewals that have been started, in order. Used only by the thread that works.
    private readonly Queue<LeaseRenewal> _begun = new();

    public LeaseKeepAliveCall(LeaseKeepAliveMethod method, StreamOut output, in CallHead head)
        : base(method, output, RequestShapes.LeaseKeepAliveRequest, head)
    {
    }

    public override void OnWritable() => Advance();

    protected override void Receive(ReadOnlySpan<byte> message)
    {
        var lease = LeaseIdRequest.Parse(message);
        if (CheckUser(lease) is { } refusal)
        {
            Finish(refusal);
            return;
        }

        bool isTaken;
        lock (_lock)
        {
            isTaken = _isOver || _waiting.TryAdd(lease);
        }

        if (!isTaken)
        {
            Finish(ErrorTable.KeepAlivesTooMany);
            return;
        }

        Advance();
    }

    protected override void ReceiveEnd()
    {
        lock (_lock)
        {
            _isHalfClosed = true;
        }

        Advance();
    }

    protected override void Close()
    {
        lock (_lock)
        {
            _isOver = true;
            _waiting.Clear();
        }
    }

    // Keeping a lease alive keeps its keys, so the user must be allowed to write them.
    private Status? CheckUser(LeaseId lease)
    {
        if (!Api.Member.Auth.IsEnabled)
        {
            return null;
        }

        if (Admit(out var caller) is { } status)
        {
            return status;
        }

        var refusal = Check(caller, lease, isBrief: true);
        if (refusal != Permissions.Undecided)
        {
            return refusal == Refusal.None ? null : ErrorTable.For(refusal);
        }

        _unchecked = new(caller);
        return null;
    }

    private Refusal Check(in CallerIdentity caller, LeaseId lease, bool isBrief)
    {
        var auth = Api.Member.Auth;
        return new Permissions(auth, Api.Member.Lessor, caller.At(auth)) { IsBrief = isBrief }.WriteLease(lease);
    }

    private async ValueTask<PeerLeaseRenewal> CheckAndRenewAsync(CallerIdentity caller, LeaseId lease)
    {
        var refusal = Check(caller, lease, isBrief: true);
        if (refusal == Permissions.Undecided)
        {
            refusal = await Api.LeaseChecks.RunAsync(
                Sender, () => Volatile.Read(ref _isOver) ? Refusal.Canceled : Check(caller, lease, isBrief: false));
        }

        return refusal == Refusal.None
            ? await Api.Member.RenewLeaseAsync(lease, CancellationToken.None)
            : new PeerLeaseRenewal(refusal, 0);
    }

    /// <summary>Starts as many renewals, and answers as many completed ones, as possible at the moment.</summary>
    private void Advance()
    {
        lock (_lock)
        {
            if (_isBusy)
            {
                _isCalledAgain = true;
                return;
            }

            _isBusy = true;
        }

        while (true)
        {
            while (TryBegin() | TryAnswer())
            {
            }

            lock (_lock)
            {
                if (!_isCalledAgain)
                {
                    _isBusy = false;
                    return;
                }

                _isCalledAgain = false;
            }
        }
    }

    private bool TryBegin()
    {
        if (_begun.Count >= ApiLimits.RenewalsAtOnce)
        {
            return false;
        }

        LeaseId lease;
        int requests;
        lock (_lock)
        {
            if (!_waiting.TryTake(out lease, out requests))
            {
                if (_isHalfClosed && _begun.Count == 0)
                {
                    Finish(Status.OK);
                }

                return false;
            }
        }

        Begin(lease, requests);
        return true;
    }

    private void Begin(LeaseId lease, int requests)
    {
        // Read the revision for the header before the renewal. A client must never see a keep-alive succeed at a
        // revision at which the lease was already revoked.
        var term = Api.Member.AppliedTerm;
        var renewal = new LeaseRenewal(lease, requests, Api.Member.Store.CurrentRevision, term);
        _begun.Enqueue(renewal);

        // The renewal is not canceled with the call, because it rarely waits long, and then nobody needs the answer.
        var renewing = _unchecked is { } caller
            ? CheckAndRenewAsync(caller.Value, lease)
            : Api.Member.RenewLeaseAsync(lease, CancellationToken.None);
        if (renewing.IsCompletedSuccessfully)
        {
            renewal.End(renewing.Result);
        }
        else
        {
            _ = ContinueAsync(EndLaterAsync(renewal, renewing));
        }
    }

    private async Task EndLaterAsync(LeaseRenewal renewal, ValueTask<PeerLeaseRenewal> renewing)
    {
        renewal.End(await renewing);
        Advance();
    }

    // OnWritable is called when there is room again after a refused write.
    private bool TryAnswer()
    {
        if (!_begun.TryPeek(out var renewal) || !renewal.IsDone)
        {
            return false;
        }

        if (renewal.Refusal != Refusal.None)
        {
            Finish(ErrorTable.For(renewal.Refusal));
            Close();
            return false;
        }

        if (!Write(renewal))
        {
            return false;
        }

        if (--renewal.Requests == 0)
        {
            _begun.Dequeue();
        }

        return true;
    }

    private bool Write(LeaseRenewal renewal)
    {
        Span<byte> response = stackalloc byte[128];
        var writer = new ProtoWriter(response);
        Api.Header.Write(ref writer, renewal.Revision, renewal.Term);
        writer.Int64(2, renewal.Id.Value);
        writer.Int64(3, renewal.TtlSeconds);
        return TryWrite(response[..writer.Position], body: null);
    }
}
