using Netcd.Backup.Replay;
using Netcd.Backup.Stores;
using Netcd.CommandLine;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.CommandLine.Start;
using Netcd.Commands.Keys;
using Netcd.Disk;
using Netcd.Inspect.Reading;
using Netcd.Offline;
using Netcd.Offline.Continuous;
using Netcd.Offline.Reading;

namespace Netcd.Commands.Files;

/// <summary>The flags that select a store in files: a data directory, a snapshot or a continuous backup.</summary>
public static class StoreFlags
{
    public const string From = "from";

    private const string Entry = "entry";
    internal const string WalDirectory = "wal-dir";
    private const string Uncommitted = "uncommitted";

    // Operations that finish sooner need no progress bar.
    private static readonly TimeSpan SilentTime = TimeSpan.FromSeconds(1);

    /// <summary>Adds the flags to a command and all its subcommands.</summary>
    public static Command AddTo(Command command)
    {
        command.PersistentFlags.String(
            From,
            "",
            "Continuous backup (DIR or s3://BUCKET/PREFIX), snapshot, data directory of a stopped member, or archive");
        AddEntry(command.PersistentFlags);
        command.PersistentFlags.String(
            WalDirectory, "", "Directory of the member's log, if the member ran with --wal-dir");
        command.PersistentFlags.Bool(
            Uncommitted, false, "Include the last entries of the member's log, which may not be committed");
        BackupFlags.AddMoment(command.PersistentFlags);
        BackupFlags.AddIdentity(command.PersistentFlags);
        return command;
    }

    public static void AddEntry(FlagSet flags) =>
        flags.String(Entry, "", "The snapshot or data directory to take from an archive that has several");

    /// <summary>The options for a file that come from <see cref="AddEntry"/> and from <c>--identity</c>.</summary>
    /// <exception cref="ExitException">A flag selects a moment, and no continuous backup is read.</exception>
    public static StoreFileOptions FileOptions(Invocation invocation, string path)
    {
        var isCompared = invocation.Flags.Find(CompareFlags.To) is { IsChanged: true } to
            && (BackupStores.IsBackup(to.Text) || BackupStores.IsBackup(invocation.Text(From)));
        if (!isCompared && BackupFlags.MomentFlag(invocation) is { } flag)
        {
            throw new ExitException(
                ExitCodes.BadArguments, $"--{flag} selects a moment of a continuous backup, and {path} is not one");
        }

        return ArchiveOptions(invocation);
    }

    /// <summary>Reads the flags that say how to unpack a file, as far as the command has them.</summary>
    public static StoreFileOptions ArchiveOptions(Invocation invocation) => new()
    {
        Entry = invocation.Flags.Find(Entry)?.Text ?? "",
        EntryFlag = Entry,
        Identities = () =>
        {
            OpenSsl.Require();
            return BackupFlags.Identities(invocation);
        },
    };

    /// <summary>A <see cref="StoreOpener"/> for the second store of a comparison.</summary>
    /// <exception cref="StoreReadException">The store cannot be read.</exception>
    public static ValueTask<IStoreReader> OpenSecondAsync(Invocation invocation) =>
        invocation.Text(CompareFlags.To) is { Length: > 0 } location
            ? OpenAsync(invocation, location, isSecond: true)
            : throw new UsageException($"required flag(s) \"{CompareFlags.To}\" not set");

    /// <summary>A <see cref="StoreOpener"/>: opens the store that the flags select.</summary>
    /// <exception cref="StoreReadException">The store cannot be read.</exception>
    public static ValueTask<IStoreReader> OpenStoreAsync(Invocation invocation) =>
        invocation.Text(From) is { Length: > 0 } location
            ? OpenStoreAsync(invocation, location)
            : throw new UsageException($"required flag(s) \"{From}\" not set");

    /// <summary>Opens a store. A signal ends this at once, because there is nothing to clean up.</summary>
    /// <exception cref="StoreReadException">The store cannot be read.</exception>
    public static ValueTask<IStoreReader> OpenStoreAsync(Invocation invocation, string location) =>
        OpenAsync(invocation, location, isSecond: false);

    private static async ValueTask<IStoreReader> OpenAsync(Invocation invocation, string location, bool isSecond)
    {
        using var signals = new SignalScope(invocation.Cancellation);
        var cancellation = signals.Token;
        try
        {
            return await Task.Run(
                async () => BackupStores.IsBackup(location)
                    ? await OpenBackupAsync(invocation, location, isSecond, cancellation)
                    : (IStoreReader)OpenFiles(invocation, location, isSecond),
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
        Invocation invocation, string location, bool isSecond, CancellationToken cancellation)
    {
        // If both sides of a comparison are backups, the moment belongs to the first one.
        var request = isSecond && BackupStores.IsBackup(invocation.Text(From))
            ? new PointRequest(null, null, null)
            : BackupFlags.Request(invocation, TimeProvider.System);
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

    private static FileReader OpenFiles(Invocation invocation, string path, bool isSecond)
    {
        var options = FileOptions(invocation, path) with { WithUncommitted = invocation.Bool(Uncommitted) };
        options = isSecond
            ? options with
            {
                Entry = invocation.Text(CompareFlags.ToEntry),
                EntryFlag = CompareFlags.ToEntry,
            }
            : options with { WalDirectory = invocation.Text(WalDirectory) };
        using var progress = new ProgressBar(invocation.Console, TimeProvider.System, SilentTime);
        var tools = new OfflineTools(RealDisk.Instance)
        {
            Progress = progress.Report,
            LockTimeout = LockTimeoutFlag.Of(invocation),
        };
        var reader = FileReader.Open(tools, path, options);
        if (reader.UncommittedEntries > 0)
        {
            invocation.Console.WriteErrorLine(
                $"Warning: {reader.UncommittedEntries} entries at the end of this member's log may not be committed. "
                + $"They are left out; --{Uncommitted} includes them");
        }

        return reader;
    }
}
