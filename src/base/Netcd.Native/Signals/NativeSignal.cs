namespace Netcd.Native.Signals;

/// <summary>The C library's functions for signals.</summary>
public static class NativeSignal
{
    // SIG_UNBLOCK, and the size of a sigset_t.
    private const int Unblocking = 1;
    private const int SignalSetBytes = 128;

    public const int Hangup = 1;
    public const int Interrupt = 2;
    public const int Quit = 3;
    public const int Kill = 9;
    public const int Terminate = 15;

    /// <summary>
    /// Unblocks signals that were blocked when the process started, including those that have arrived since. Call it on
    /// the main thread, after the runtime has installed its handlers. Otherwise these signals would have no effect on
    /// process 1.
    /// </summary>
    public static void Unblock(params ReadOnlySpan<int> numbers)
    {
        var signals = new byte[SignalSetBytes];
        foreach (var number in numbers)
        {
            signals[(number - 1) / 8] |= (byte)(1 << ((number - 1) % 8));
        }

        _ = LibC.ChangeSignalMask(Unblocking, signals, 0);
    }

    /// <summary>Whether a signal has arrived while it was blocked, and still waits.</summary>
    public static bool IsPending(int number)
    {
        var signals = new byte[SignalSetBytes];
        return LibC.GetPendingSignals(signals) == 0 && (signals[(number - 1) / 8] & (1 << ((number - 1) % 8))) != 0;
    }

    /// <summary>Ends the process immediately, without closing anything or waiting for anybody.</summary>
    public static void Exit(int code) => LibC.Exit(code);

    /// <summary>Sends a signal to a process, unless that has ended.</summary>
    public static void Send(int process, int number) => _ = LibC.SendSignal(process, number);

    /// <summary>Gives a signal its default action, and sends it to this process.</summary>
    public static void RaiseUnhandled(int number)
    {
        _ = LibC.SetSignal(number, LibC.DefaultAction);
        _ = LibC.SendSignal(Environment.ProcessId, number);
    }
}
