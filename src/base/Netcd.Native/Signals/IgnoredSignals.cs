namespace Netcd.Native.Signals;

/// <summary>
/// Signals that end a process by default but that Go programs ignore. Scripts written for etcd may send them, for
/// example SIGUSR1 after a log rotation. Child processes get the default actions back.
/// </summary>
public static class IgnoredSignals
{
    // SIGUSR1, SIGUSR2, SIGALRM, SIGXCPU, SIGVTALRM, SIGPROF, SIGIO and SIGPWR on Linux, and the real-time signals
    // except for the first three, which the C library and the runtime use themselves. SIGXFSZ is ignored so that a
    // write beyond the file size limit (RLIMIT_FSIZE) fails with an error, like any other write.
    internal static readonly int[] Numbers =
        [10, 12, 14, 24, LibC.FileSizeSignal, 26, 27, 29, 30, .. Enumerable.Range(35, 30)];

    /// <summary>Ignores the signals. Call this when the program starts.</summary>
    public static void Ignore()
    {
        foreach (var number in NativeCalls.AreOn ? Numbers : [])
        {
            _ = LibC.SetSignal(number, LibC.IgnoreSignal);
        }
    }
}
