using System.Runtime.InteropServices;
using Netcd.Daemon.Logging;
using Netcd.Native.Signals;

namespace Netcd.Daemon.Process;

/// <summary>Ends the process after a signal.</summary>
internal static class SignalExit
{
    /// <summary>The exit code of a Go program that a signal ends without killing it.</summary>
    public const int Abrupt = 2;

    /// <summary>How long a process that has to end at once waits for its log lines to be written.</summary>
    public static readonly TimeSpan AbruptLogTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Call this in a handler. When it returns, the runtime lets the signal take its normal effect. Signals have none
    /// on process 1, which exits here instead.
    /// </summary>
    public static void AtOnce()
    {
        QueuedLogStream.DrainAll(AbruptLogTimeout);
        RuntimeFiles.Remove();
        if (Environment.ProcessId == 1)
        {
            NativeSignal.Exit(Abrupt);
        }
    }

    /// <summary>
    /// Ends the process with the signal that it received, so that its parent sees the same as with etcd. For systemd,
    /// death by SIGTERM is a clean stop, but an exit code of 143 is not. Signals have no such effect on process 1,
    /// which exits with 0 instead.
    /// </summary>
    /// <returns>The exit code, in case the signal arrives late.</returns>
    public static int Reraise(PosixSignal signal)
    {
        QueuedLogStream.DrainAll(QueuedLogStream.ExitTimeout);
        RuntimeFiles.Remove();
        if (Environment.ProcessId == 1)
        {
            Environment.Exit(0);
        }

        var number = signal == PosixSignal.SIGINT ? NativeSignal.Interrupt : NativeSignal.Terminate;
        NativeSignal.RaiseUnhandled(number);
        return 128 + number;
    }
}
