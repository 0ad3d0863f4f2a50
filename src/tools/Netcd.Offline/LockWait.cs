using System.Diagnostics;
using Netcd.Base.GoSyntax;

namespace Netcd.Offline;

/// <summary>Waits for a database file that a member has locked.</summary>
internal static class LockWait
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    // No warning is logged if the lock is released sooner than this.
    private static readonly TimeSpan SilentWait = TimeSpan.FromSeconds(1);

    /// <summary>Calls <paramref name="open"/> until the file is no longer locked, or the time is over.</summary>
    /// <param name="timeout">Null to try once, and zero to wait without a limit.</param>
    /// <param name="open">Opens the file.</param>
    /// <param name="warn">Called once if the wait is long; null for no warning.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <exception cref="OfflineException">The file is still locked, or cannot be opened.</exception>
    internal static T Run<T>(
        TimeSpan? timeout, Func<T> open, Action? warn = null, CancellationToken cancellation = default)
    {
        var start = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                return open();
            }
            catch (OfflineException locked) when (locked.IsLocked && timeout is { } limit)
            {
                var waited = Stopwatch.GetElapsedTime(start);
                if (limit != TimeSpan.Zero && waited >= limit)
                {
                    throw new OfflineException($"timeout after {GoDuration.Format(limit)}: {locked.Message}", locked);
                }

                if (waited >= SilentWait)
                {
                    warn?.Invoke();
                    warn = null;
                }
            }

            cancellation.WaitHandle.WaitOne(Pause);
            cancellation.ThrowIfCancellationRequested();
        }
    }
}
