namespace Netcd.Grpc.Server.Accepting;

/// <summary>
/// Moves the work of one connection off the thread that polls the sockets: what follows an operation that had to wait
/// runs on the thread pool, where it may block.
/// </summary>
/// <param name="limit">Makes the connection share its thread of the pool; null to let it keep the thread.</param>
internal sealed class PoolHop(InlineLimit? limit)
{
    public ValueTask<T> After<T>(ValueTask<T> operation)
    {
        var hopped = operation.IsCompleted ? operation : HopAsync(operation);
        return limit?.After(hopped) ?? hopped;
    }

    private static async ValueTask<T> HopAsync<T>(ValueTask<T> operation)
    {
        try
        {
            return await operation;
        }
        finally
        {
            await Task.Yield();
        }
    }
}
