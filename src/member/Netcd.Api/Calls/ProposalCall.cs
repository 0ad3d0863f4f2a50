using Netcd.Api.Errors;
using Netcd.Grpc;
using Netcd.Server.Loops;

namespace Netcd.Api.Calls;

/// <summary>A unary call that waits for its proposal to be applied.</summary>
internal sealed class ProposalCall(ApiUnaryMethod method, CallTicket ticket) : IProposalWaiter
{
    public bool IsAbandoned => ticket.IsAbandoned;

    public void Applied(in ApplyAnswer answer)
    {
        if (answer.Refusal != Refusal.None)
        {
            Refused(answer.Refusal);
            return;
        }

        if (answer.LongBody is { } body)
        {
            method.Complete(ticket, answer.Revision, body);
        }
        else
        {
            method.Complete(ticket, answer.Revision, answer.Body);
        }
    }

    public void Refused(Refusal refusal) => method.Complete(ticket, StatusOf(refusal));

    /// <summary>An abandoned call can only still be answered if its deadline has just passed.</summary>
    public static Status StatusOf(Refusal refusal) =>
        refusal == Refusal.Canceled ? GrpcErrors.DeadlineExceeded : ErrorTable.For(refusal);
}
