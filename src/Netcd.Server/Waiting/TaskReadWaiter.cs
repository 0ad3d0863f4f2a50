using Netcd.Scheduling;

namespace Netcd.Server.Waiting;

/// <summary>A task that completes when a read's wait ends.</summary>
internal sealed class TaskReadWaiter : IReadWaiter
{
    private readonly Completion<Refusal> _done = new();

    internal Task<Refusal> Result => _done.Task;

    public void Ready() => _done.TrySetResult(Refusal.None);

    public void Refused(Refusal refusal) => _done.TrySetResult(refusal);
}
