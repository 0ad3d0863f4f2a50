using Google.Protobuf;
using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Wire;
using Netcd.Grpc;

namespace Netcd.Api.Maintenance;

/// <summary>A method that needs long to read its response from the database, or that waits for the disk.</summary>
internal abstract class DiskMethod<TRequest>(
    ApiContext api, Rpc rpc, MessageShape shape, MessageParser<TRequest> parser)
    : MessageMethod<TRequest>(api, rpc, shape, parser)
    where TRequest : class, IMessage<TRequest>
{
    protected sealed override CallStep Handle(
        in CallHead head, TRequest request, ref ReplyWriter reply, CallTicket ticket)
    {
        if (Admit(head, out _) is { } refusal)
        {
            return Refuse(ref reply, refusal);
        }

        ContinueIn(Api.DiskWork, ticket, () => Read(request, ticket));
        AnswerBatch.Flush();
        return CallStep.Pending;
    }

    /// <summary>Reads the response and finishes the call.</summary>
    protected abstract void Read(TRequest request, CallTicket ticket);
}
