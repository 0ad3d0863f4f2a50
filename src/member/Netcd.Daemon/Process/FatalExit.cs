using Netcd.Daemon.Logging;
using Netcd.Disk;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.Files;

namespace Netcd.Daemon.Process;

/// <summary>
/// Ends the process after a fatal error. The state behind an acknowledgement may be lost, so the member must not answer
/// anything more. Therefore nothing is closed, and only the error is written.
/// </summary>
internal static class FatalExit
{
    private const int ExitFailure = 1;
    private const int ExitPanic = 2;

    // The disk may hang.
    private static readonly TimeSpan WriteLimit = TimeSpan.FromSeconds(1);

    private static LastError? _file;
    private static Thread? _writer;

    /// <summary>Call it once the member has locked its data.</summary>
    public static void LeaveErrorIn(string dataDirectory)
    {
        var file = new LastError(RealDisk.Instance, Path.GetFullPath(dataDirectory));
        file.Reserve();
        Volatile.Write(ref _file, file);
    }

    public static void Run(ZapLoggerProvider provider, Exception failure)
    {
        provider.Write(LogLevel.Critical, "daemon/main", "fatal error; stopping the process", [], failure);
        LeaveError(failure);
        QueuedLogStream.DrainAll(QueuedLogStream.ExitTimeout);
        Environment.Exit(failure is LostLogException ? ExitPanic : ExitFailure);
    }

    /// <summary>
    /// Does nothing before the member has been opened once. Only the first error is written, because later ones follow
    /// from it.
    /// </summary>
    public static void LeaveError(Exception failure)
    {
        try
        {
            if (Interlocked.Exchange(ref _file, null) is { } file)
            {
                var writer = new Thread(() => file.Write(TimeProvider.System.GetUtcNow(), failure))
                {
                    IsBackground = true,
                };
                writer.Start();
                Volatile.Write(ref _writer, writer);
            }

            Volatile.Read(ref _writer)?.Join(WriteLimit);
        }
        catch (Exception refused) when (refused is OutOfMemoryException or ThreadStartException)
        {
            // The system has no thread left, and the log has the error.
        }
    }
}
