using Netcd.Scheduling;

namespace Netcd.Server.Loops.Waiting;

/// <summary>A task that completes when a read's wait ends.</summary>
internal sealed class TaskReadWaiter : IReadWaiter
{
    private readonly Completion<Refusal> _done = new();

    internal Task<Refusal> Result => _done.Task;

    /// <summary>False if the caller only needs to know that a quorum has confirmed the leader.</summary>
    internal bool WaitsForApplier { get; init; } = true;

    public void Ready() => _done.TrySetResult(Refusal.None);

    public void Refused(Refusal refusal) => _done.TrySetResult(refusal);
}
