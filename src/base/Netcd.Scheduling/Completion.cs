namespace Netcd.Scheduling;

/// <summary>
/// A result that a loop gives to asynchronous code. That code never runs inside the loop's step. It continues on the
/// thread pool, or in the synchronization context of the caller of <see cref="Task"/> if there is one.
/// </summary>
public sealed class Completion<T>
{
    private readonly TaskCompletionSource<T> _source = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes with the result.</summary>
    /// <remarks>
    /// <c>WaitAsync</c> and <c>WhenAny</c> on the source's own task would use the thread pool despite a context.
    /// </remarks>
    public Task<T> Task => SynchronizationContext.Current is null ? _source.Task : InContextAsync(_source.Task);

    public bool TrySetResult(T result) => _source.TrySetResult(result);

    public bool TrySetException(Exception failure) => _source.TrySetException(failure);

    public bool TrySetCanceled() => _source.TrySetCanceled(CancellationToken.None);

    private static async Task<T> InContextAsync(Task<T> task) => await task;
}
