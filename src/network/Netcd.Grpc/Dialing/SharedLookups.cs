using System.Net.Sockets;

namespace Netcd.Grpc.Dialing;

/// <summary>
/// Runs blocking look-ups on threads of their own. Callers with the same question share one. Thread safe.
/// </summary>
/// <param name="lookUp">Answers a question.</param>
/// <param name="runningMax">The most look-ups at once. Further ones fail.</param>
internal sealed class SharedLookups<T>(Func<string, T> lookUp, int runningMax)
{
    private readonly Lock _lock = new();

    // Guarded by the lock.
    private readonly Dictionary<string, Task<T>> _running = new(StringComparer.Ordinal);

    /// <exception cref="SocketException">The look-up failed, or too many are running.</exception>
    public Task<T> FindAsync(string question, CancellationToken cancellation)
    {
        lock (_lock)
        {
            if (!_running.TryGetValue(question, out var answer))
            {
                if (_running.Count >= runningMax)
                {
                    return Task.FromException<T>(new SocketException((int)SocketError.TryAgain));
                }

                _running[question] = answer = Task.Factory.StartNew(
                    () => Run(question),
                    CancellationToken.None,
                    TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
                    TaskScheduler.Default);
            }

            return answer.WaitAsync(cancellation);
        }
    }

    private T Run(string question)
    {
        try
        {
            return lookUp(question);
        }
        finally
        {
            lock (_lock)
            {
                _running.Remove(question);
            }
        }
    }
}
