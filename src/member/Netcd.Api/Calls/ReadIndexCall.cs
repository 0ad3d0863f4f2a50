using Netcd.Grpc;
using Netcd.Server.Loops;

namespace Netcd.Api.Calls;

/// <summary>Waits for a read index, for calls that are not time-critical.</summary>
/// <param name="then">Called once, on the member's thread, with the error or <see cref="Refusal.None"/>.</param>
internal sealed class ReadIndexCall(Action<Refusal> then) : IReadWaiter
{
    /// <summary>The same for a pending call, which fails if the rest of it throws.</summary>
    public ReadIndexCall(ApiUnaryMethod method, CallTicket ticket, Action<Refusal> then)
        : this(refusal => method.Continue(ticket, () => then(refusal)))
    {
    }

    public void Ready() => then(Refusal.None);

    public void Refused(Refusal refusal) => then(refusal);
}
