using Google.Protobuf;
using Netcd.Api.Access;
using Netcd.Api.Errors;
using Netcd.Api.Responses;
using Netcd.Api.Wire;
using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Base.Protobuf;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

namespace Netcd.Api.Calls;

/// <summary>A method that is rarely called, and therefore uses generated messages.</summary>
internal abstract class MessageMethod<TRequest>(
    ApiContext api, Rpc rpc, MessageShape shape, MessageParser<TRequest> parser)
    : ApiUnaryMethod(api, rpc, shape)
    where TRequest : class, IMessage<TRequest>
{
    /// <summary>Replies to a pending call and sends the reply.</summary>
    public void Finish(CallTicket ticket, IMessage response)
    {
        Complete(ticket, Encode(response));
        AnswerBatch.Flush();
    }

    /// <inheritdoc cref="Finish(CallTicket, IMessage)"/>
    public void Finish(CallTicket ticket, Status status)
    {
        Complete(ticket, status);
        AnswerBatch.Flush();
    }

    // The parser would replace the bytes of a string that are not UTF-8.
    protected sealed override WireVerdict Check(ReadOnlySpan<byte> message)
    {
        var verdict = base.Check(message);
        return verdict.HasInvalidString ? verdict with { Problem = ErrorTable.InvalidString } : verdict;
    }

    protected sealed override CallStep Handle(
        in CallHead head, ReadOnlySpan<byte> message, ref ReplyWriter reply, CallTicket ticket) =>
        Handle(head, parser.ParseFrom(message), ref reply, ticket);

    protected abstract CallStep Handle(in CallHead head, TRequest request, ref ReplyWriter reply, CallTicket ticket);

    /// <summary>Adds a change that this method has made to the access log.</summary>
    protected void Record(in CallerIdentity caller, CallTicket ticket, MemberId member) =>
        Api.Options.AccessLog?.Record(Api.AuthorOf(caller, ticket), Method.Name, member);

    /// <summary>Admits the caller of a change. The access log gets a refusal.</summary>
    protected Status? AdmitChange(in CallHead head, CallTicket ticket, out CallerIdentity caller)
    {
        var refusal = Admit(head, out caller);
        if (refusal is not null)
        {
            Api.Options.AccessLog?.Deny(Api.AuthorOf(caller, ticket), Method.Name, refusal);
        }

        return refusal;
    }

    /// <summary>Replies at once.</summary>
    protected CallStep Answer(ref ReplyWriter reply, IMessage response)
    {
        var length = response.CalculateSize();
        if (length > IReplySink.InlineBytesMax)
        {
            return Answer(ref reply, new BytesSource(Encode(response)));
        }

        response.WriteTo(reply.Message(length));
        CountSent(length);
        return CallStep.Done;
    }

    /// <summary>
    /// Begins a response whose last field has very many items, which the caller writes. An object for each would cause
    /// long garbage collections, and those stop all threads.
    /// </summary>
    protected static SharedBytes Begin(IMessage start, int restBytes, out ProtoWriter rest)
    {
        var length = start.CalculateSize();
        var bytes = SharedBytes.Rent(length + restBytes);
        start.WriteTo(bytes.Span[..length]);
        rest = new ProtoWriter(bytes.Span[length..]);
        return bytes;
    }

    /// <summary>Returns a header with all four fields.</summary>
    protected ResponseHeader FullHeader() => Header(Api.Member.Store.CurrentRevision);

    /// <summary>Returns a header without a revision, as in responses about members.</summary>
    protected ResponseHeader ClusterHeader() => Header(0);

    protected ResponseHeader Header(long revision) => new()
    {
        ClusterId = Api.Member.ClusterId,
        MemberId = Api.Member.Id.Value,
        RaftTerm = Api.Member.AppliedTerm.Value,
        Revision = revision,
    };

    private static SharedBytes Encode(IMessage response)
    {
        var bytes = SharedBytes.Rent(response.CalculateSize());
        response.WriteTo(bytes.Span);
        return bytes;
    }
}
