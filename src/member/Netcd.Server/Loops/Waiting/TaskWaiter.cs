using Netcd.Scheduling;

namespace Netcd.Server.Loops.Waiting;

/// <summary>A task that completes with the result of one of the member's own requests.</summary>
internal sealed class TaskWaiter : IProposalWaiter
{
    private readonly Completion<Refusal> _done = new();

    internal Task<Refusal> Result => _done.Task;

    public void Applied(in ApplyAnswer answer) => _done.TrySetResult(answer.Refusal);

    public void Refused(Refusal refusal) => _done.TrySetResult(refusal);
}
