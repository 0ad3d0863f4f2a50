namespace Netcd.Ctl.Session;

/// <summary>Applies <c>--command-timeout</c> to streams, for which the client has no time limit.</summary>
internal static class CommandTimeouts
{
    /// <summary>Cancels the source after a time. Timers take at most 24 days, so a longer time is ignored.</summary>
    public static void CancelAfter(CancellationTokenSource source, TimeSpan time)
    {
        if (time <= TimeSpan.Zero)
        {
            source.Cancel();
        }
        else if (time.TotalMilliseconds <= int.MaxValue)
        {
            source.CancelAfter(time);
        }
    }
}
