namespace Netcd.Server.Loops.Waiting;

/// <summary>Passes the result of a member's own proposal to a callback, on the thread that calls waiters.</summary>
internal sealed class CallbackWaiter(Action<Refusal> done) : IProposalWaiter
{
    public void Applied(in ApplyAnswer answer) => done(answer.Refusal);

    public void Refused(Refusal refusal) => done(refusal);
}
