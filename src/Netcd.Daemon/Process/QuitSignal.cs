using System.Runtime.InteropServices;
using Netcd.Native.Signals;
using Netcd.Web.Profiles;

namespace Netcd.Daemon.Process;

/// <summary>
/// Handles signals that end the process at once, as in programs written in Go. After SIGQUIT, the process first prints
/// what it was doing, which helps to analyze a process that hangs. SIGTERM and SIGINT also end it at once, until there
/// is something to close first.
/// </summary>
internal sealed class QuitSignal : IDisposable
{
    private const int ExitCode = 2;

    // Set when the member exists, and read when the signal arrives.
    private static volatile Func<string>? _loops;

    private static volatile bool _stopsAtOnce = true;

    private readonly PosixSignalRegistration _quit =
        PosixSignalRegistration.Create(PosixSignal.SIGQUIT, static _ => End());

    private readonly PosixSignalRegistration? _hangup = InheritedSignals.IsIgnored(NativeSignal.Hangup)
        ? null
        : PosixSignalRegistration.Create(PosixSignal.SIGHUP, static _ => EndBySignal());

    private readonly PosixSignalRegistration _terminate =
        PosixSignalRegistration.Create(PosixSignal.SIGTERM, static _ => Stop());

    private readonly PosixSignalRegistration _interrupt =
        PosixSignalRegistration.Create(PosixSignal.SIGINT, static _ => Stop());

    /// <summary>Sets the function that describes what the loops are doing. It must not wait for any of them.</summary>
    public static void Ask(Func<string> loops) => _loops = loops;

    /// <summary>From now on, SIGTERM and SIGINT are handled elsewhere.</summary>
    public static void LeaveStopping() => _stopsAtOnce = false;

    public void Dispose()
    {
        _quit.Dispose();
        _hangup?.Dispose();
        _terminate.Dispose();
        _interrupt.Dispose();
    }

    private static void Stop()
    {
        if (_stopsAtOnce)
        {
            EndBySignal();
        }
    }

    // The runtime then lets the signal take its normal effect, but it has none on process 1.
    private static void EndBySignal()
    {
        RuntimeFiles.Remove();
        if (Environment.ProcessId == 1)
        {
            NativeSignal.Exit(ExitCode);
        }
    }

    // Always print to standard error, because one of the log's outputs may be what hangs.
    private static void End()
    {
        Console.Error.WriteLine("SIGQUIT: quit\n");
        if (_loops is { } loops)
        {
            Console.Error.WriteLine(loops());
        }

        Console.Error.Write(ThreadsPage.Write());
        Console.Error.Flush();
        RuntimeFiles.Remove();
        NativeSignal.Exit(ExitCode);
    }
}
