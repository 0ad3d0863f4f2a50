using System.Runtime.InteropServices;

namespace Netcd.Daemon.Process;

/// <summary>
/// Handles SIGTERM and SIGINT. They end the process at once, unless there is something to close first.
/// </summary>
/// <remarks>
/// Each signal has one handler for the life of the process. The runtime chooses the handlers when a signal arrives, and
/// calls them later on a new thread. So a handler that is added in between never hears of the signal.
/// </remarks>
internal sealed class StopSignal : IDisposable
{
    private static volatile Action<PosixSignal>? _close;

    private readonly PosixSignalRegistration _terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Handle);
    private readonly PosixSignalRegistration _interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Handle);

    /// <summary>Calls an action for each signal instead of ending the process, until the result is disposed.</summary>
    public static IDisposable Divert(Action<PosixSignal> close)
    {
        _close = close;
        return new Diversion();
    }

    public void Dispose()
    {
        _terminate.Dispose();
        _interrupt.Dispose();
    }

    private static void Handle(PosixSignalContext context)
    {
        if (_close is { } close)
        {
            context.Cancel = true;
            close(context.Signal);
        }
        else
        {
            SignalExit.AtOnce();
        }
    }

    private sealed class Diversion : IDisposable
    {
        public void Dispose() => _close = null;
    }
}
