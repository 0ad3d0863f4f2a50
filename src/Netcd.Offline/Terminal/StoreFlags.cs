using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Disk;
using Netcd.Inspect.Reading;
using Netcd.Offline.Reading;

namespace Netcd.Offline.Terminal;

/// <summary>The flags that select the store for etcdutl's reading commands.</summary>
public static class StoreFlags
{
    private const string From = "from";
    private const string WalDirectory = "wal-dir";
    private const string Uncommitted = "uncommitted";

    // Operations that finish sooner need no progress bar.
    private static readonly TimeSpan SilentTime = TimeSpan.FromSeconds(1);

    /// <summary>Adds the flags to a command and all its subcommands.</summary>
    public static Command AddTo(Command command)
    {
        command.PersistentFlags.String(
            From, "", "Data directory of a stopped member, or a snapshot file, which may be compressed with gzip");
        command.PersistentFlags.String(
            WalDirectory, "", "Directory of the member's log, if the member ran with --wal-dir");
        command.PersistentFlags.Bool(
            Uncommitted, false, "Include the last entries of the member's log, which may not be committed");
        return command;
    }

    /// <summary>A <see cref="StoreOpener"/> for the commands that read any store.</summary>
    public static async ValueTask<IStoreReader> OpenStoreAsync(Invocation invocation) => await OpenAsync(invocation);

    /// <summary>
    /// Opens the store that the flags select. A signal ends this at once, because there is nothing to clean up.
    /// </summary>
    /// <exception cref="StoreReadException">The store cannot be read.</exception>
    public static async ValueTask<FileReader> OpenAsync(Invocation invocation)
    {
        var path = invocation.Text(From);
        if (path.Length == 0)
        {
            throw new UsageException($"required flag(s) \"{From}\" not set");
        }

        using var signals = new SignalScope(invocation.Cancellation);
        using var progress = new ProgressBar(invocation.Console, TimeProvider.System, SilentTime);
        var tools = new OfflineTools(RealDisk.Instance)
        {
            Progress = progress.Report,
            LockTimeout = LockTimeoutFlag.Of(invocation),
        };
        var (walDirectory, withUncommitted) = (invocation.Text(WalDirectory), invocation.Bool(Uncommitted));
        FileReader reader;
        try
        {
            reader = await Task.Run(() => FileReader.Open(tools, path, walDirectory, withUncommitted))
                .WaitAsync(signals.Token);
        }
        catch (OperationCanceledException) when (signals.IsSignalled)
        {
            throw signals.Interrupted();
        }

        if (reader.UncommittedEntries > 0)
        {
            invocation.Console.WriteErrorLine(
                $"Warning: {reader.UncommittedEntries} entries at the end of this member's log may not be committed. "
                + $"They are left out; --{Uncommitted} includes them");
        }

        return reader;
    }
}
