using Netcd.Api.Errors;
using Netcd.Grpc;
using Netcd.Grpc.Server.Calls;

namespace Netcd.Api.Calls;

/// <summary>
/// Treats an exception in a part of a call that runs later, on a timer, a worker or a task, as the transport treats one
/// in the first part. Otherwise it would end the process, or leave the call without an answer.
/// </summary>
internal sealed class CallFaults(HandlerFault fault)
{
    /// <summary>Reports an exception, and returns the status for the client.</summary>
    public Status Answer(Exception error, Method method) =>
        // The member has closed its database.
        error is ObjectDisposedException ? ErrorTable.For(Refusal.Stopped) : fault.Answer(error, method);
}
