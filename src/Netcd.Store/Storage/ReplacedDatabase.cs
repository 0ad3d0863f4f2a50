using Netcd.Bbolt;

namespace Netcd.Store.Storage;

/// <summary>
/// Frees the old file of a defragmentation on a thread of its own. That takes a sync for every few megabytes, and
/// <c>etcdctl</c> waits only five seconds for its answer.
/// </summary>
internal sealed class ReplacedDatabase : IDisposable
{
    // Time for readers of the old file to finish, so that it can be freed gradually. Only slow clients need longer.
    private static readonly TimeSpan ReadersWait = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _hurry = new();
    private readonly Thread? _thread;

    public ReplacedDatabase(BboltDatabase database)
    {
        if (database.IsOrphan)
        {
            _thread = TryStart(() => database.DisposeReplaced(ReadersWait, _hurry.Token));
        }

        if (_thread is null)
        {
            database.Dispose();
        }
    }

    /// <summary>Waits until the file is closed.</summary>
    public void Wait() => _thread?.Join();

    /// <summary>Frees the rest of the file at once, and waits for that. Thread safe.</summary>
    public void Dispose()
    {
        _hurry.Cancel();
        Wait();
    }

    private static Thread? TryStart(ThreadStart work)
    {
        try
        {
            var thread = new Thread(work) { IsBackground = true, Name = "store-freeing" };
            thread.Start();
            return thread;
        }
        catch (Exception refused) when (refused is ThreadStartException or OutOfMemoryException)
        {
            return null;
        }
    }
}
