namespace Netcd.Client.Calls;

/// <summary>
/// Time limits given by the caller. Timers accept at most 24 days (an int of milliseconds); a longer limit counts as no
/// limit.
/// </summary>
internal static class TimeLimits
{
    public static readonly TimeSpan Longest = TimeSpan.FromMilliseconds(int.MaxValue);

    /// <param name="time">The given time limit.</param>
    /// <param name="orLess">Whether zero and negative times count as expired limits, and not as no limit.</param>
    public static bool IsLimit(TimeSpan time, bool orLess = false) =>
        time <= Longest && (orLess || time > TimeSpan.Zero);

    /// <summary>Cancels the source after a time, or at once if the time is zero or negative.</summary>
    public static void CancelAfter(CancellationTokenSource source, TimeSpan time)
    {
        if (time <= TimeSpan.Zero)
        {
            source.Cancel();
        }
        else if (time <= Longest)
        {
            source.CancelAfter(time);
        }
    }
}
