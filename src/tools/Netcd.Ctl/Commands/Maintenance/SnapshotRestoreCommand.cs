using Netcd.CommandLine;
using Netcd.Commands.Files;

namespace Netcd.Ctl.Commands.Maintenance;

/// <summary>
/// The same as <c>etcdutl snapshot restore</c>, which etcdctl 3.5 still offers too; source:
/// etcdctl/ctlv3/command/snapshot_command.go.
/// </summary>
internal static class SnapshotRestoreCommand
{
    public static Command Create()
    {
        var command = new Command(
            "restore <filename> [options]", "Restores an etcd member snapshot to an etcd directory")
        {
            Description = "Moved to `etcdutl snapshot restore ...`",
            Run = RunAsync,
        };
        command.Flags.String("data-dir", "", "Path to the data directory");
        BackupWork.AddRestoreFlags(command.Flags, memoryMapSize: 0);
        return command;
    }

    private static Task RunAsync(Invocation invocation)
    {
        invocation.Console.WriteErrorLine("Deprecated: Use `etcdutl snapshot restore` instead.\n");
        return BackupWork.RestoreAsync(invocation);
    }
}
