namespace Netcd.TestKit;

/// <summary>Makes the continuations of asynchronous code events of a process, if it awaits them in this context.</summary>
public sealed class SimContext(SimProcess process) : SynchronizationContext
{
    public override void Post(SendOrPostCallback d, object? state) => process.Post("continuation", () => d(state));
}
