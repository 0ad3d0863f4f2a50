using Netcd.Daemon.Logging;

namespace Netcd.Daemon.Process;

/// <summary>
/// Logs unhandled exceptions. One on a thread ends the process, which the runtime would report only on standard error.
/// One in a task that nobody awaits would not be reported at all.
/// </summary>
internal sealed class UncaughtFailures : IDisposable
{
    private readonly ZapLoggerProvider _provider;
    private readonly Action<Exception> _stop;

    /// <param name="provider">Receives the exceptions of tasks.</param>
    /// <param name="stop">Logs an exception and ends the process.</param>
    public UncaughtFailures(ZapLoggerProvider provider, Action<Exception> stop)
    {
        _provider = provider;
        _stop = stop;
        AppDomain.CurrentDomain.UnhandledException += OnUnhandled;
        TaskScheduler.UnobservedTaskException += OnUnobserved;
    }

    public void Dispose()
    {
        AppDomain.CurrentDomain.UnhandledException -= OnUnhandled;
        TaskScheduler.UnobservedTaskException -= OnUnobserved;
    }

    internal void OnUnhandled(object? sender, UnhandledExceptionEventArgs failure) =>
        _stop((Exception)failure.ExceptionObject);

    private void OnUnobserved(object? sender, UnobservedTaskExceptionEventArgs failure) =>
        _provider.Write(
            LogLevel.Error, "daemon/main", "unhandled exception in a background task", [], failure.Exception);
}
