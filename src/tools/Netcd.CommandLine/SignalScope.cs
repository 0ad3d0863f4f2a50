using System.Runtime.InteropServices;

namespace Netcd.CommandLine;

/// <summary>
/// While this object exists, SIGINT and SIGTERM cancel the command's work instead of ending the process.
/// </summary>
public sealed class SignalScope : IDisposable
{
    /// <summary>The signal number of SIGINT.</summary>
    public const int Interrupt = 2;

    // Shells report this plus the signal's number as the exit code of a program that a signal has killed.
    private const int SignalExitBase = 128;

    private readonly CancellationTokenSource _cancel;
    private readonly PosixSignalRegistration[] _registrations;
    private volatile bool _endsAtSecond;

    // 0 until the first signal arrives.
    private volatile int _signal;

    /// <param name="outer">Another token that cancels the work.</param>
    /// <param name="endsAtSecond">Whether a second signal ends the process. Set this if canceling can take long
    /// because the cluster is unreachable, and anything left behind expires by itself.</param>
    public SignalScope(CancellationToken outer, bool endsAtSecond = false)
    {
        _endsAtSecond = endsAtSecond;
        _cancel = CancellationTokenSource.CreateLinkedTokenSource(outer);
        _registrations =
        [
            PosixSignalRegistration.Create(PosixSignal.SIGINT, context => OnSignal(context, Interrupt)),
            PosixSignalRegistration.Create(PosixSignal.SIGTERM, context => OnSignal(context, 15)),
        ];
        Token = _cancel.Token;
    }

    public CancellationToken Token { get; }

    /// <summary>From now on, no signal ends the process, because the following operation must complete.</summary>
    public void Persist() => _endsAtSecond = false;

    /// <summary>Whether a signal has arrived.</summary>
    public bool IsSignalled => _signal != 0;

    /// <summary>
    /// Returns the exception that an interrupted command throws when it has cleaned up.
    /// </summary>
    public ExitException Interrupted(string message) => new(SignalExitBase + _signal, message);

    /// <summary>Returns the exception for an interrupted command that only reads. It prints no message.</summary>
    public ExitException Interrupted() => new(SignalExitBase + _signal);

    public void Dispose()
    {
        foreach (var registration in _registrations)
        {
            registration.Dispose();
        }

        _cancel.Dispose();
    }

    internal void OnSignal(PosixSignalContext context, int number)
    {
        context.Cancel = !(_endsAtSecond && _cancel.IsCancellationRequested);
        _signal = number;
        try
        {
            _cancel.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The runtime chose this handler before the scope ended, and calls it only now.
            context.Cancel = false;
        }
    }
}
