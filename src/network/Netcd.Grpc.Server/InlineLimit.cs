namespace Netcd.Grpc.Server;

/// <summary>
/// Limits how long a loop over one connection keeps its thread. While the other side is fast enough, no read or write
/// has to wait, and the loop would never return to the thread's other connections. So after a few such operations in a
/// row, the loop continues at the end of the thread pool's queue. If two threads use it, the count is only less exact.
/// </summary>
public sealed class InlineLimit
{
    private const int OperationsMax = 16;

    private int _operations;

    /// <summary>Returns the operation that the loop awaits instead.</summary>
    public ValueTask<T> After<T>(ValueTask<T> operation)
    {
        _operations = operation.IsCompleted ? _operations + 1 : 0;
        if (_operations < OperationsMax)
        {
            return operation;
        }

        _operations = 0;
        return YieldAsync(operation);
    }

    private static async ValueTask<T> YieldAsync<T>(ValueTask<T> operation)
    {
        await Task.Yield();
        return await operation;
    }
}
