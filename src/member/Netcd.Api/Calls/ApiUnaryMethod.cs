using System.Diagnostics.CodeAnalysis;
using Netcd.Api.Access;
using Netcd.Api.Errors;
using Netcd.Api.Inner;
using Netcd.Api.Responses;
using Netcd.Api.Wire;
using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Base.Protobuf;
using Netcd.Grpc;
using Netcd.Scheduling;
using Netcd.State.Machine.KeyValues;

namespace Netcd.Api.Calls;

/// <summary>
/// A unary method: checks that the message is well formed, then the gate's conditions, and then calls the method with
/// the message in its canonical form. It also replies and counts. All connections share one object per method.
/// </summary>
internal abstract class ApiUnaryMethod : IUnaryHandler
{
    private readonly MessageShape _shape;
    private readonly AccessRule _rule;

    protected ApiUnaryMethod(ApiContext api, Rpc rpc, MessageShape shape)
    {
        Api = api;
        _shape = shape;
        _rule = AccessPolicy.Of(rpc);
        var (service, name) = RpcTraits.NameOf(rpc);
        Method = new Method(service, name, this);
        Counters = api.Metrics.AddMethod("unary", service, name);
    }

    public Method Method { get; }

    /// <inheritdoc/>
    public virtual bool IsWrite => false;

    protected ApiContext Api { get; }

    protected MethodCounters Counters { get; }

    /// <summary>Whether the handler gets the request's unknown fields too.</summary>
    protected virtual bool KeepsUnknownFields => false;

    /// <inheritdoc/>
    public virtual bool NeedsShare(in CallHead head, ReadOnlySpan<byte> message) => !Api.Gate.LacksLeader(head);

    public CallStep Invoke(in CallHead head, ReadOnlySpan<byte> message, ref ReplyWriter reply, CallTicket ticket)
    {
        // As in etcd, malformed requests are rejected before they are counted.
        var verdict = Check(message);
        if (verdict.Problem is { } problem)
        {
            reply.Error(ErrorTable.Malformed(problem));
            return CallStep.Done;
        }

        // Such a field in the log would end all members that run etcd 3.7.
        if (verdict.HasUnreadableField && KeepsUnknownFields)
        {
            reply.Error(ErrorTable.InvalidWireFormat);
            return CallStep.Done;
        }

        Counters.Started.Increment();
        head.Peer.Usage.CountRequest();
        Api.Metrics.ReceivedBytes.Add(message.Length);
        if (Api.Gate.Check(head, !Api.Member.IsLearner || ServesLearner(message), isStream: false) is { } refusal)
        {
            return Refuse(ref reply, refusal);
        }

        // This check comes first, because everything that processes a transaction is recursive.
        if (IsTooDeep(verdict))
        {
            return Refuse(ref reply, ErrorTable.TooManyOperations);
        }

        if (!verdict.IsCanonical)
        {
            message = CanonicalForm.Of(_shape, message, KeepsUnknownFields);
        }

        return Api.Callers.MustWait(head.Metadata, out var token) && TryPark(token, head, message, ticket)
            ? CallStep.Pending
            : Handle(head, message, ref reply, ticket);
    }

    /// <summary>
    /// Identifies the caller after a call has waited for a read index. Returns an error if the method's rule forbids
    /// the call.
    /// </summary>
    public Status? AdmitLater(Credentials credentials, out CallerIdentity caller) =>
        Api.Callers.Admit(_rule, credentials, out caller);

    /// <summary>Replies to a pending call with a status. The caller flushes.</summary>
    public void Complete(CallTicket ticket, Status status)
    {
        Counters.Handled(status.Code).Increment();
        AnswerBatch.Complete(ticket, Reply.Error(status));
    }

    /// <summary>
    /// Replies to a pending call with a header and further fields. Revision 0 means the current one. The caller
    /// flushes.
    /// </summary>
    public void Complete(CallTicket ticket, long revision, ReadOnlySpan<byte> body) =>
        Complete(ticket, revision, Api.Member.AppliedTerm, body);

    /// <summary>Does the same for a read, which has taken its term before its data.</summary>
    public void Complete(CallTicket ticket, long revision, Term term, ReadOnlySpan<byte> body)
    {
        revision = revision == 0 ? Api.Member.Store.CurrentRevision : revision;
        var message = SharedBytes.Rent(Api.Header.Size(revision, term) + body.Length);
        var writer = new ProtoWriter(message.Span);
        Api.Header.Write(ref writer, revision, term);
        writer.Raw(body);
        Complete(ticket, message);
    }

    /// <summary>
    /// Replies to a pending call with a header and long fields, which it takes over. The caller flushes.
    /// </summary>
    public void Complete(CallTicket ticket, long revision, LongBody body) =>
        Complete(ticket, new LongBodySource(Api, revision, Api.Member.AppliedTerm, body));

    /// <summary>Replies to a pending call with a complete message. The caller flushes.</summary>
    public void Complete(CallTicket ticket, SharedBytes message)
    {
        CountSent(message.Length);
        AnswerBatch.Complete(ticket, Reply.Of(message));
    }

    /// <summary>
    /// Replies to a pending call with a message that is read while it is being sent. The caller flushes.
    /// </summary>
    public void Complete(CallTicket ticket, IReplySource source)
    {
        CountSent(source.Length);
        AnswerBatch.Complete(ticket, IsTooLong(source, out var refusal) ? Reply.Error(refusal) : Reply.Of(source));
    }

    /// <summary>Replies to a pending call whose later part has thrown, and sends the reply.</summary>
    public void Fail(CallTicket ticket, Exception error)
    {
        Complete(ticket, Api.Faults.Answer(error, Method));
        AnswerBatch.Flush();
    }

    /// <summary>Runs a later part of a pending call. The call fails if that throws.</summary>
    public void Continue(CallTicket ticket, Action part)
    {
        try
        {
            part();
        }
        catch (Exception error)
        {
            Fail(ticket, error);
        }
    }

    /// <summary>
    /// Runs a later part of a pending call in its client's turn, unless that has given up by then. Replies that the
    /// part gives are sent. The caller flushes, because the lane may be full.
    /// </summary>
    public void ContinueIn(FairLane lane, CallTicket ticket, Action part)
    {
        if (!lane.TryRun(ticket.Owner.Sender, Run))
        {
            Complete(ticket, ErrorTable.For(Refusal.TooManyRequests));
        }

        void Run()
        {
            if (ticket.IsAbandoned)
            {
                Complete(ticket, GrpcErrors.DeadlineExceeded);
            }
            else
            {
                Continue(ticket, part);
            }

            // A list waits for each page, and on a busy machine each further thread would wait for a processor.
            if (lane == Api.LongReads)
            {
                AnswerBatch.FlushOnWorker();
            }

            AnswerBatch.Flush();
        }
    }

    /// <summary>Only transactions nest. Each level has two messages, a RequestOp and its contents.</summary>
    protected static bool IsTooDeep(in WireVerdict verdict) => verdict.Depth > 2 * ApiLimits.TxnDepthMax;

    /// <summary>Leaves the rest of a call to a worker, because its time depends on the leases.</summary>
    protected CallStep OnWorker(CallTicket ticket, Action part)
    {
        ContinueIn(Api.LeaseWork, ticket, part);
        AnswerBatch.Flush();
        return CallStep.Pending;
    }

    /// <inheritdoc cref="Continue"/>
    public async Task ContinueAsync(CallTicket ticket, Task part)
    {
        try
        {
            await part;
        }
        catch (Exception error)
        {
            Fail(ticket, error);
        }
    }

    /// <summary>Handles a request in its canonical form.</summary>
    protected abstract CallStep Handle(
        in CallHead head, ReadOnlySpan<byte> message, ref ReplyWriter reply, CallTicket ticket);

    /// <summary>
    /// Identifies the caller, and returns an error if the method's rule forbids the call. Every method must call this
    /// at the same point as etcd does, and continue only if the result is null.
    /// </summary>
    protected Status? Admit(in CallHead head, out CallerIdentity caller) => Api.Callers.Admit(_rule, head, out caller);

    /// <summary>Checks the bytes of a request.</summary>
    protected virtual WireVerdict Check(ReadOnlySpan<byte> message) => WireCheck.Of(_shape, message);

    /// <summary>Whether a learner may answer this request.</summary>
    protected virtual bool ServesLearner(ReadOnlySpan<byte> message) => false;

    protected CallStep Refuse(ref ReplyWriter reply, Status status)
    {
        Counters.Handled(status.Code).Increment();
        reply.Error(status);
        return CallStep.Done;
    }

    /// <summary>Replies at once with a header and further fields.</summary>
    protected CallStep Answer(ref ReplyWriter reply, long revision, ReadOnlySpan<byte> body) =>
        Answer(ref reply, revision, Api.Member.AppliedTerm, body);

    /// <summary>Does the same for a read, which has taken its term before its data.</summary>
    protected CallStep Answer(ref ReplyWriter reply, long revision, Term term, ReadOnlySpan<byte> body)
    {
        var length = Api.Header.Size(revision, term) + body.Length;
        if (length > IReplySink.InlineBytesMax)
        {
            var bytes = SharedBytes.Rent(length);
            Fill(bytes.Span, body);
            return Answer(ref reply, new BytesSource(bytes));
        }

        Fill(reply.Message(length), body);
        CountSent(length);
        return CallStep.Done;

        void Fill(Span<byte> destination, ReadOnlySpan<byte> fields)
        {
            var writer = new ProtoWriter(destination);
            Api.Header.Write(ref writer, revision, term);
            writer.Raw(fields);
        }
    }

    protected CallStep Answer(ref ReplyWriter reply, IReplySource source)
    {
        CountSent(source.Length);
        if (IsTooLong(source, out var refusal))
        {
            reply.Error(refusal);
        }
        else
        {
            reply.Source(source);
        }

        return CallStep.Done;
    }

    protected void CountSent(long length)
    {
        Counters.Handled(StatusCode.OK).Increment();
        Api.Metrics.SentBytes.Add(length);
    }

    // Whether a response is too long for a message. If it is, the source is released. Checked at the same point as in
    // etcd: the call itself has succeeded, and is counted as such.
    private static bool IsTooLong(IReplySource source, [NotNullWhen(true)] out Status? refusal)
    {
        refusal = source.Length > int.MaxValue ? GrpcErrors.AnswerTooLarge(source.Length) : null;
        if (refusal is not null)
        {
            source.Release();
        }

        return refusal is not null;
    }

    // The head is valid only during the call, so what the method may need is copied.
    private bool TryPark(ReadOnlySpan<byte> token, in CallHead head, ReadOnlySpan<byte> message, CallTicket ticket)
    {
        var metadata = new CallerMetadata(head.Metadata);
        var request = message.ToArray();
        var (deadline, peer) = (head.Deadline, head.Peer);
        return Api.TokenWaits.TryPark(token.ToArray(), request.Length, () => Continue(ticket, Resume));

        void Resume()
        {
            var late = new LateReply();
            var reply = new ReplyWriter(late);
            if (Handle(new CallHead(Method, deadline, metadata, peer), request, ref reply, ticket) == CallStep.Done)
            {
                AnswerBatch.Complete(ticket, late.ToReply());
                AnswerBatch.Flush();
            }
        }
    }
}
