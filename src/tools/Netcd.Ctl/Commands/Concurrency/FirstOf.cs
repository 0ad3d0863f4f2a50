namespace Netcd.Ctl.Commands.Concurrency;

/// <summary>Waits until the first of several cancellation tokens is cancelled.</summary>
internal static class FirstOf
{
    public static async Task UntilAsync(params CancellationToken[] tokens)
    {
        using var any = CancellationTokenSource.CreateLinkedTokenSource(tokens);
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = any.Token.Register(() => done.TrySetResult());
        await done.Task;
    }
}
