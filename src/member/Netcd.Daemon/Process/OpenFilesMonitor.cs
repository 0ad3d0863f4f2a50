using Netcd.Web.Metrics;

namespace Netcd.Daemon.Process;

/// <summary>
/// Like etcd, warns while four fifths of the file descriptors are in use, because soon no client can connect.
/// </summary>
internal sealed class OpenFilesMonitor : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly ITimer _timer;

    /// <param name="logger">Receives the warnings.</param>
    /// <param name="time">The clock for the checks.</param>
    /// <param name="used">Returns the number of open file descriptors.</param>
    /// <param name="limit">Maximum number of file descriptors.</param>
    public OpenFilesMonitor(ILogger logger, TimeProvider time, Func<double> used, double limit) =>
        _timer = time.CreateTimer(_ => Look(logger, used(), limit), null, Interval, Interval);

    public static OpenFilesMonitor OfProcess(ILogger logger) =>
        new(logger, TimeProvider.System, FileDescriptors.CountOpen, FileDescriptors.Limit);

    public void Dispose() => _timer.Dispose();

    private static void Look(ILogger logger, double used, double limit)
    {
        if (limit > 0 && used >= limit * 4 / 5)
        {
            DaemonLog.FilesRunOut(logger, (long)used, (long)limit);
        }
    }
}
