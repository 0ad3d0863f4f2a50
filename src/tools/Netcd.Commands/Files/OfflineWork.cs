using Netcd.Backup;
using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Disk;
using Netcd.Offline;

namespace Netcd.Commands.Files;

/// <summary>
/// Runs an operation for a command, with a log and a progress bar, and ends the program with an error if it fails.
/// </summary>
public static class OfflineWork
{
    // Operations that finish sooner need no progress bar.
    private static readonly TimeSpan SilentTime = TimeSpan.FromMilliseconds(500);

    /// <param name="invocation">The command.</param>
    /// <param name="operation">The operation to run.</param>
    public static Task RunAsync(Invocation invocation, Action<OfflineTools> operation) =>
        RunAsync(
            invocation,
            tools =>
            {
                operation(tools);
                return Task.CompletedTask;
            },
            describe: null);

    /// <summary>Runs an operation that cleans up when a signal interrupts it.</summary>
    /// <param name="invocation">The command.</param>
    /// <param name="operation">The operation to run.</param>
    /// <param name="describe">
    /// Turns an error message into the command's own; null to print the message unchanged.
    /// </param>
    public static async Task RunInterruptiblyAsync(
        Invocation invocation, Func<OfflineTools, CancellationToken, Task> operation,
        Func<string, string>? describe = null)
    {
        using var signals = new SignalScope(invocation.Cancellation);
        try
        {
            await RunAsync(invocation, tools => operation(tools, signals.Token), describe);
        }
        catch (OperationCanceledException) when (signals.IsSignalled)
        {
            throw signals.Interrupted("interrupted; nothing was changed");
        }
    }

    private static async Task RunAsync(
        Invocation invocation, Func<OfflineTools, Task> operation, Func<string, string>? describe)
    {
        try
        {
            using var progress = new ProgressBar(invocation.Console, TimeProvider.System, SilentTime);
            await operation(new OfflineTools(RealDisk.Instance)
            {
                Log = new OfflineLog(invocation.Console, TimeProvider.System),
                Progress = progress.Report,
                LockTimeout = LockTimeoutFlag.Of(invocation),
                CountsLiveKeys = invocation.Release.CountsLiveKeys,
                HasNewMessages = invocation.Release.HasNewMessages,
            });
        }
        catch (Exception problem) when (problem is OfflineException or CorruptionException or IOException
            or UnauthorizedAccessException or BackupException)
        {
            throw new ExitException(ExitCodes.Error, describe is null ? problem.Message : describe(problem.Message));
        }
    }
}
