using System.Runtime.InteropServices;
using Netcd.Daemon.Logging;
using Netcd.Native.Signals;
using Netcd.Web.Profiles;

namespace Netcd.Daemon.Process;

/// <summary>
/// Handles SIGQUIT and SIGHUP, which end the process at once, as in programs written in Go. After SIGQUIT, the process
/// first prints what it was doing, which helps to analyze a process that hangs.
/// </summary>
internal sealed class QuitSignal : IDisposable
{
    // Set when the member exists, and read when the signal arrives.
    private static volatile Func<string>? _loops;

    private readonly PosixSignalRegistration _quit =
        PosixSignalRegistration.Create(PosixSignal.SIGQUIT, static _ => End());

    private readonly PosixSignalRegistration? _hangup = InheritedSignals.IsIgnored(NativeSignal.Hangup)
        ? null
        : PosixSignalRegistration.Create(PosixSignal.SIGHUP, static _ => SignalExit.AtOnce());

    /// <summary>Sets the function that describes what the loops are doing. It must not wait for any of them.</summary>
    public static void Ask(Func<string> loops) => _loops = loops;

    public void Dispose()
    {
        _quit.Dispose();
        _hangup?.Dispose();
    }

    // Always print to standard error, because one of the log's outputs may be what hangs.
    private static void End()
    {
        QueuedLogStream.DrainAll(SignalExit.AbruptLogTimeout);
        Console.Error.WriteLine("SIGQUIT: quit\n");
        if (_loops is { } loops)
        {
            Console.Error.WriteLine(loops());
        }

        Console.Error.Write(ThreadsPage.Write());
        Console.Error.Flush();
        RuntimeFiles.Remove();
        NativeSignal.Exit(SignalExit.Abrupt);
    }
}
