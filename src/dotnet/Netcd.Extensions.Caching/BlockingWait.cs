namespace Netcd.Extensions.Caching;

/// <summary>
/// Waits for a call in a synchronous method. The answer is read on the thread pool, behind all work that is queued
/// there. If that work blocks too, the pool adds only four threads a second. So a thread of the pool that waits here
/// raises the pool's minimum by one for as long as it waits.
/// </summary>
internal static class BlockingWait
{
    // Beyond this, the pool grows at its own pace.
    private const int AddedMax = 1000;

    // Most calls have ended by then, and leave the pool alone.
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(2);

    private static readonly Lock Gate = new();

    // Guarded by the gate. If the minimum is not the one that was set here, the program has set its own.
    private static int _programs;
    private static int _set;
    private static int _waiting;

    public static T For<T>(Task<T> call)
    {
        For((Task)call);
        return call.GetAwaiter().GetResult();
    }

    public static void For(Task call)
    {
        var isSlow = Thread.CurrentThread.IsThreadPoolThread && Task.WaitAny([call], Moment) < 0;
        Count(isSlow ? 1 : 0);
        try
        {
            call.GetAwaiter().GetResult();
        }
        finally
        {
            Count(isSlow ? -1 : 0);
        }
    }

    private static void Count(int change)
    {
        if (change == 0)
        {
            return;
        }

        lock (Gate)
        {
            ThreadPool.GetMinThreads(out var workers, out var others);
            _programs = workers == _set ? _programs : workers;
            _waiting += change;
            var wanted = _programs + Math.Min(_waiting, AddedMax);
            _set = ThreadPool.SetMinThreads(wanted, others) ? wanted : workers;
        }
    }
}
