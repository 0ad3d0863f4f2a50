using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Api.Responses;
using Netcd.Api.Validation;
using Netcd.Api.Wire;
using Netcd.Grpc;
using Netcd.State.Machine.Auth;
using Netcd.State.Machine.KeyValues;
using Netcd.State.Machine.Requests;
using Netcd.Store.Auth;

namespace Netcd.Api.Kv;

/// <summary>
/// KV.Txn. A transaction that only contains ranges is a read. It is answered here, after a read index unless every
/// range is serializable. Any other transaction, including those with nested ones, goes through Raft.
/// </summary>
internal sealed class TxnMethod(ApiContext api)
    : ProposalMethod(api, Rpc.KvTxn, RequestShapes.TxnRequest, InternalRequestKind.Txn), IReadMethod
{
    [ThreadStatic]
    private static BodyWriter? _body;

    /// <summary>Never gives up, because only small transactions are tried briefly.</summary>
    public bool TryRead(
        ReadOnlySpan<byte> message, in CallerIdentity caller, CallTicket ticket, in ReadTimes times, bool isBrief)
    {
        if (Api.Reads.Check(caller, TxnRequestView.Parse(message), out var judged) is { } refusal)
        {
            Complete(ticket, refusal);
            return true;
        }

        var term = Api.Member.AppliedTerm;
        var body = Run(message, judged, times, out var problem, out var revision);
        if (problem is not null)
        {
            Complete(ticket, problem);
        }
        else if (body.IsLong)
        {
            Complete(ticket, new LongBodySource(Api, revision, term, body.TakeLong()));
        }
        else
        {
            Complete(ticket, revision, term, body.Written);
        }

        body.Clear();
        return true;
    }

    public override bool NeedsShare(in CallHead head, ReadOnlySpan<byte> message)
    {
        var verdict = Check(message);
        if (!base.NeedsShare(head, message) || verdict.Problem is not null || IsTooDeep(verdict))
        {
            return false;
        }

        if (!verdict.IsCanonical)
        {
            message = CanonicalForm.Of(RequestShapes.TxnRequest, message, KeepsUnknownFields);
        }

        return !TxnClass.IsReadOnly(TxnRequestView.Parse(message), out _, out _);
    }

    protected override CallStep Handle(
        in CallHead head, ReadOnlySpan<byte> message, ref ReplyWriter reply, CallTicket ticket)
    {
        if (TryRefuseForSpace(message, ticket))
        {
            return CallStep.Pending;
        }

        var request = TxnRequestView.Parse(message);
        if (RequestRules.Check(request, Api.Options.MaxTxnOps, out var hasRevision) is { } status)
        {
            return Refuse(ref reply, status);
        }

        if (!TxnClass.IsReadOnly(request, out var isSerializable, out var isSmall))
        {
            if (Admit(head, message, ticket, out var writer) is { } refusal)
            {
                return Refuse(ref reply, refusal);
            }

            return Write(hasRevision ? NestedRead.WrapAll(message) : message, writer, ticket, ref reply);
        }

        reply.LeaveShare();
        if (!isSerializable && !Api.Member.TryReadIndexNow())
        {
            return new ReadCall<TxnMethod>(Api, this, ticket, message) { IsLong = !isSmall }
                .WaitForReadIndex(head, ref reply);
        }

        if (Admit(head, out var caller) is { } stranger)
        {
            return Refuse(ref reply, stranger);
        }

        if (!isSmall)
        {
            return new ReadCall<TxnMethod>(Api, this, ticket, message).WaitForWorker(caller, ref reply);
        }

        return Api.Reads.Check(caller, request, out var judged) is { } userStatus
            ? Refuse(ref reply, userStatus)
            : Read(message, judged, ref reply);
    }

    // An etcd member that did not propose a transaction ignores the reads on its first level, and applies the writes
    // even if a read is forbidden. Older releases also ignore permissions and the NOSPACE alarm in nested transactions.
    // A transaction that is to be rejected must therefore not be written to the log.
    private CallStep Write(ReadOnlySpan<byte> message, CallerIdentity caller, CallTicket ticket, ref ReplyWriter reply)
    {
        var auth = Api.Member.Auth;
        if (!auth.IsEnabled && caller.IsPresent)
        {
            if (IfEnabled(auth, caller, message, isBrief: true) is not { } named)
            {
                return NameOnWorker(auth, caller, message.ToArray(), ticket);
            }

            caller = named;
        }

        var pinned = caller.PinnedTo(auth);

        // A token may be newer than what this member has applied.
        var isInDoubt = Api.Member.MustJudge || caller.TokenRevision > auth.Revision
            || ((auth.IsEnabled || Api.Member.Alarms.Count > 0)
                && Judge(message, pinned, isBrief: true) != Refusal.None);
        return isInDoubt
            ? ProposeIfAllowed(message.ToArray(), caller, ticket)
            : Propose(message, pinned, ticket, ref reply);
    }

    private CallStep NameOnWorker(AuthState auth, CallerIdentity caller, byte[] message, CallTicket ticket) => OnWorker(
        ticket, () => ProposeIfAllowed(message, IfEnabled(auth, caller, message, isBrief: false) ?? default, ticket));

    // Authentication may be on when the entry is applied. Every member then refuses one without a user, so the entry
    // names its caller only if that would be allowed. Returns null if a brief check gives up.
    private CallerIdentity? IfEnabled(
        AuthState auth, in CallerIdentity caller, ReadOnlySpan<byte> message, bool isBrief)
    {
        var verdict = auth.FindUser(caller.Name) is null
            ? Refusal.PermissionDenied
            : new Permissions(auth.AsEnabled(), Api.Member.Lessor, caller.At(auth)) { IsBrief = isBrief }
                .Txn(TxnRequestView.Parse(message));
        return verdict == Permissions.Undecided ? null
            : verdict == Refusal.None ? caller.PinnedTo(auth)
            : default(CallerIdentity);
    }

    private CallStep Read(ReadOnlySpan<byte> message, AuthState judged, ref ReplyWriter reply)
    {
        var term = Api.Member.AppliedTerm;
        var body = Run(message, judged, default, out var problem, out var revision);
        try
        {
            return problem is not null ? Refuse(ref reply, problem)
                : body.IsLong ? Answer(ref reply, new LongBodySource(Api, revision, term, body.TakeLong()))
                : Answer(ref reply, revision, term, body.Written);
        }
        finally
        {
            body.Clear();
        }
    }

    private BodyWriter Run(
        ReadOnlySpan<byte> message,
        AuthState judged,
        in ReadTimes times,
        out Status? problem,
        out long revision)
    {
        var began = Api.Time.GetTimestamp();
        var body = _body ??= new BodyWriter();
        body.Clear();
        var request = TxnRequestView.Parse(message);
        var refusal = KeyValueApplier.ReadOnlyTxn(Api.Member.Store, Api.Member.Lessor, request, body, out revision);
        var ended = Api.Time.GetTimestamp();

        // As in etcd, this time does not include the wait for a read index.
        Api.Member.Metrics.Requests.ReadOnlyTransaction(refusal == Refusal.None, Api.Time.GetElapsedTime(began, ended));
        if (Api.SlowReads.IsSlow(times.Since(began), ended))
        {
            Api.SlowReads.Txn(message, times, began, ended, refusal, revision, body);
        }

        problem = refusal == Refusal.None ? Api.Reads.CheckAgain(judged) : ErrorTable.For(refusal);
        return body;
    }
}
