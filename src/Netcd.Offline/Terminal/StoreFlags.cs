using Netcd.Backup.Stores;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Disk;
using Netcd.Inspect.Reading;
using Netcd.Offline.Continuous;
using Netcd.Offline.Reading;

namespace Netcd.Offline.Terminal;

/// <summary>The flags that select a store in files: a data directory, a snapshot or a continuous backup.</summary>
public static class StoreFlags
{
    public const string From = "from";

    private const string WalDirectory = "wal-dir";
    private const string Uncommitted = "uncommitted";

    // Operations that finish sooner need no progress bar.
    private static readonly TimeSpan SilentTime = TimeSpan.FromSeconds(1);

    /// <summary>Adds the flags to a command and all its subcommands.</summary>
    public static Command AddTo(Command command)
    {
        command.PersistentFlags.String(
            From,
            "",
            "Continuous backup (DIR or s3://BUCKET/PREFIX), snapshot file, or data directory of a stopped member");
        command.PersistentFlags.String(
            WalDirectory, "", "Directory of the member's log, if the member ran with --wal-dir");
        command.PersistentFlags.Bool(
            Uncommitted, false, "Include the last entries of the member's log, which may not be committed");
        BackupFlags.AddMoment(command.PersistentFlags);
        BackupFlags.AddIdentity(command.PersistentFlags);
        return command;
    }

    /// <summary>A <see cref="StoreOpener"/>: opens the store that the flags select.</summary>
    /// <exception cref="StoreReadException">The store cannot be read.</exception>
    public static ValueTask<IStoreReader> OpenStoreAsync(Invocation invocation) =>
        invocation.Text(From) is { Length: > 0 } location
            ? OpenStoreAsync(invocation, location)
            : throw new UsageException($"required flag(s) \"{From}\" not set");

    /// <summary>Opens a store. A signal ends this at once, because there is nothing to clean up.</summary>
    /// <exception cref="StoreReadException">The store cannot be read.</exception>
    public static async ValueTask<IStoreReader> OpenStoreAsync(Invocation invocation, string location)
    {
        using var signals = new SignalScope(invocation.Cancellation);
        var cancellation = signals.Token;
        try
        {
            return await Task.Run(
                async () => BackupStores.IsBackup(location)
                    ? await OpenBackupAsync(invocation, location, cancellation)
                    : (IStoreReader)OpenFiles(invocation, location),
                CancellationToken.None).WaitAsync(cancellation);
        }
        catch (OperationCanceledException) when (signals.IsSignalled)
        {
            throw signals.Interrupted();
        }
        catch (Exception problem) when (FileReader.IsExpected(problem))
        {
            throw new StoreReadException(problem.Message, problem);
        }
    }

    private static async Task<BackupReader> OpenBackupAsync(
        Invocation invocation, string location, CancellationToken cancellation)
    {
        var request = BackupFlags.Request(invocation, TimeProvider.System);
        var archive = await BackupFlags.OpenAsync(invocation, location, cancellation);
        try
        {
            var point = await BackupFlags.FindAsync(invocation, archive, request, cancellation);
            var progress = new ProgressBar(invocation.Console, TimeProvider.System, SilentTime);
            return new BackupReader(new OfflineTools(RealDisk.Instance) { Progress = progress.Report }, archive, point)
            {
                Warn = warning => invocation.Console.WriteErrorLine($"Warning: {warning}"),
                Progress = progress,
            };
        }
        catch
        {
            archive.Dispose();
            throw;
        }
    }

    private static FileReader OpenFiles(Invocation invocation, string path)
    {
        if (BackupFlags.MomentFlag(invocation) is { } flag)
        {
            throw new ExitException(
                ExitCodes.BadArguments, $"--{flag} selects a moment of a continuous backup, and {path} is none");
        }

        using var progress = new ProgressBar(invocation.Console, TimeProvider.System, SilentTime);
        var tools = new OfflineTools(RealDisk.Instance)
        {
            Progress = progress.Report,
            LockTimeout = LockTimeoutFlag.Of(invocation),
        };
        var reader = FileReader.Open(tools, path, invocation.Text(WalDirectory), invocation.Bool(Uncommitted));
        if (reader.UncommittedEntries > 0)
        {
            invocation.Console.WriteErrorLine(
                $"Warning: {reader.UncommittedEntries} entries at the end of this member's log may not be committed. "
                + $"They are left out; --{Uncommitted} includes them");
        }

        return reader;
    }
}
