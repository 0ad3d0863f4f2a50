using Netcd.Client;
using Netcd.Client.Endpoints;
using Netcd.CommandLine;
using Netcd.CommandLine.Start;
using Netcd.Ctl.Session;
using Netcd.Disk;

namespace Netcd.Ctl.Commands.Maintenance;

/// <summary>Source: etcdctl/ctlv3/command/snapshot_command.go.</summary>
internal static class SnapshotSaveCommand
{
    private const string NoClobber = "no-clobber";

    public static Command Create()
    {
        var command = new Command("save <filename>", "Stores an etcd node backend snapshot to a given file")
        {
            Run = RunAsync,
        };
        command.Flags.Bool(NoClobber, false, "fail if the file exists, instead of replacing it");
        return command;
    }

    private static async Task RunAsync(Invocation invocation)
    {
        if (invocation.Arguments.Count != 1)
        {
            throw Arguments.Bad(
                "snapshot save expects one argument" + (invocation.Release.HasNewMessages ? " <filename>" : ""));
        }

        var path = invocation.Arguments[0];
        await CommandSession.RunAsync(
            invocation,
            async session =>
            {
                if (session.Endpoints.Count != 1)
                {
                    var all = string.Join(' ', session.Endpoints.Select(ShownEndpoint.Of));
                    throw new ExitException(
                        ExitCodes.Interrupted,
                        $"snapshot must be requested to one selected node, not multiple [{all}]");
                }

                OpenSsl.Require();
                var client = await session.ConnectAsync(
                    session.Endpoints[0], "client", ExitCodes.Interrupted);

                // A device or a pipe, e.g. standard output, must receive only the backup.
                var isStream = SpecialFile.Is(path);
                var version = await SaveAsync(invocation, session, client, path, isStream);
                if (isStream)
                {
                    session.Console.WriteErrorLine($"Snapshot written to {path}");
                    return;
                }

                session.Console.WriteLine($"Snapshot saved at {path}");
                if (version.Length > 0 && invocation.Release.HasNewMessages)
                {
                    session.Console.WriteLine($"Server version {version}");
                }
            },
            ExitCodes.Interrupted);
    }

    // Returns the storage version that the member has sent with a file; empty if there is none.
    private static async Task<string> SaveAsync(
        Invocation invocation, CommandSession session, EtcdClient client, string path, bool isStream)
    {
        using var signals = new SignalScope(invocation.Cancellation);

        // There is no time limit unless the user sets one.
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(signals.Token);
        if (invocation.Changed(GlobalFlags.CommandTimeout))
        {
            CommandTimeouts.CancelAfter(limit, session.CommandTimeout);
        }

        try
        {
            if (isStream)
            {
                await new BackupStream(path).RunAsync(client, limit.Token);
                return "";
            }

            var download = new BackupDownload(session.Console, RealDisk.Instance, session.Endpoints[0], path)
            {
                KeepsExisting = invocation.Bool(NoClobber),
            };
            await download.RunAsync(client, limit.Token);
            return download.Version;
        }
        catch (OperationCanceledException) when (signals.IsSignalled)
        {
            throw signals.Interrupted("interrupted; nothing was saved");
        }
        catch (OperationCanceledException)
        {
            throw new ExitException(ExitCodes.Interrupted, "context deadline exceeded");
        }
    }
}
