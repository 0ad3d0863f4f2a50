using Netcd.Scheduling;

namespace Netcd.Server.Loops.Waiting;

/// <summary>A task that completes with the result of a change of members.</summary>
internal sealed class ChangeWaiter : IProposalWaiter
{
    private readonly Completion<Refusal?> _done = new();

    /// <summary>Null if the change was not made, because the members have changed since it was checked.</summary>
    internal Task<Refusal?> Result => _done.Task;

    public void Applied(in ApplyAnswer answer) => _done.TrySetResult(answer.Refusal);

    public void Refused(Refusal refusal) => _done.TrySetResult(refusal);

    /// <summary>Tells the waiter of a change that it must be checked again.</summary>
    internal static void Outdated(IProposalWaiter waiter)
    {
        if (waiter is ChangeWaiter change)
        {
            change._done.TrySetResult(null);
        }
        else
        {
            // Request ids of different members can collide.
            waiter.Refused(Refusal.Timeout);
        }
    }
}
