namespace Netcd.Recording;

/// <summary>
/// Keeps the polls of a member away from a hash. Go etcd answers them only after the hash, which may be past their time
/// limit. Thread safe.
/// </summary>
internal sealed class PollGate : IDisposable
{
    // The polls, the checks and the questions about single leases.
    private const int Callers = 3;

    private readonly SemaphoreSlim _turns = new(Callers);

    /// <summary>Runs calls beside those of the other callers.</summary>
    public Task<T> SharedAsync<T>(Func<Task<T>> calls, CancellationToken cancellation) =>
        RunAsync(1, calls, cancellation);

    /// <summary>Runs calls while no others run. Only one caller may use this.</summary>
    public Task<T> AloneAsync<T>(Func<Task<T>> calls, CancellationToken cancellation) =>
        RunAsync(Callers, calls, cancellation);

    public void Dispose() => _turns.Dispose();

    private async Task<T> RunAsync<T>(int turns, Func<Task<T>> calls, CancellationToken cancellation)
    {
        var taken = 0;
        try
        {
            for (; taken < turns; taken++)
            {
                await _turns.WaitAsync(cancellation);
            }

            return await calls();
        }
        finally
        {
            if (taken > 0)
            {
                _turns.Release(taken);
            }
        }
    }
}
