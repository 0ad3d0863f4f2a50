using Netcd.CommandLine;
using Netcd.Commands.Files;
using Netcd.Commands.Keys;
using Netcd.Commands.Objects;
using Netcd.Ctl.Commands.Auth;
using Netcd.Ctl.Commands.Backups;
using Netcd.Ctl.Commands.Checks;
using Netcd.Ctl.Commands.Concurrency;
using Netcd.Ctl.Commands.Doctor;
using Netcd.Ctl.Commands.Endpoints;
using Netcd.Ctl.Commands.Kv;
using Netcd.Ctl.Commands.Leases;
using Netcd.Ctl.Commands.Maintenance;
using Netcd.Ctl.Commands.Members;
using Netcd.Ctl.Commands.Mirror;
using Netcd.Ctl.Commands.Reclaim;
using Netcd.Ctl.Commands.Recover;
using Netcd.Ctl.Commands.Undelete;
using Netcd.Ctl.Session;

namespace Netcd.Ctl;

/// <summary>All commands of etcdctl; source: etcdctl/ctlv3/ctl.go.</summary>
internal static class CommandTree
{
    public static Command Create(ProgramVersion version)
    {
        var root = new Command("etcdctl", "A simple command line client for etcd3.");
        GlobalFlags.AddTo(root);
        root.Add("console", ClusterConsole.Create);
        return ProgramParts.HasOtherCommands ? AddOthers(root, version) : root;
    }

    private static Command AddOthers(Command root, ProgramVersion version)
    {
        return root
            .Add("get", GetCommand.Create)
            .Add("put", PutCommand.Create)
            .Add("del", DelCommand.Create)
            .Add("txn", TxnCommand.Create)
            .Add("compaction", CompactionCommand.Create)
            .Add("alarm", Alarm)
            .Add("defrag", DefragCommand.Create)
            .Add("endpoint", Endpoint)
            .Add("move-leader", MoveLeaderCommand.Create)
            .Add("watch", WatchCommand.Create)
            .Add("version", () => version.CommandOf(root.Name, typeof(CommandTree)))
            .Add("lease", Lease)
            .Add("member", Member)
            .Add("snapshot", Snapshot)
            .Add("make-mirror", MakeMirrorCommand.Create)
            .Add("lock", LockCommand.Create)
            .Add("elect", ElectCommand.Create)
            .Add("auth", Auth)
            .Add("user", User)
            .Add("role", Role)
            .Add("check", Check)
            .Add("downgrade", DowngradeCommands.Create)
            .Add(OptionsCommand.Name, OptionsCommand.Create)
            .Add("backup", Backup)
            .Add("doctor", DoctorCommand.Create)
            .Add("clients", ClientsCommand.Create)
            .Add("reclaim", ReclaimCommand.Create)
            .Add("recover", RecoverCommand.Create)
            .Add("du", () => DuCommand.Create(CommandSession.OpenStoreAsync))
            .Add("history", () => HistoryCommand.Create(CommandSession.OpenStoreAsync))
            .Add("diff", () => DiffCommand.Create(CommandSession.OpenStoreAsync))
            .Add("undelete", UndeleteCommand.Create)
            .Add("revert", RevertCommand.Create)
            .Add("edit", EditCommand.Create)
            .Add("k8s", Kubernetes);
    }

    private static Command Kubernetes() => KubernetesCommands.Create(CommandSession.OpenStoreAsync).Add(
        StoreFlags.AddTo(NamespaceRestoreCommand.Create(RestoreRun.RunAsync)));

    private static Command Alarm() => new Command("alarm <subcommand>", "Alarm related commands").Add(
        AlarmDisarmCommand.Create(),
        AlarmListCommand.Create());

    private static Command Backup() =>
        new Command("backup <subcommand>", "Continuous backups, from which any moment can be restored")
        {
            IsAddition = true,
        }.Add(BackupRunCommand.Create(), BackupReadCommands.List(), BackupReadCommands.Verify());

    private static Command Endpoint()
    {
        var command = new Command("endpoint <subcommand>", "Endpoint related commands");
        command.PersistentFlags.Bool(
            ClusterEndpoints.Flag, false, "use all endpoints from the cluster member list");
        return command.Add(
            EndpointHealthCommand.Create(),
            EndpointStatusCommand.Create(),
            EndpointHashKvCommand.Create());
    }

    private static Command Lease() => new Command("lease <subcommand>", "Lease related commands").Add(
        LeaseGrantCommand.Create(),
        LeaseRevokeCommand.Create(),
        LeaseTimeToLiveCommand.Create(),
        LeaseListCommand.Create(),
        LeaseKeepAliveCommand.Create());

    private static Command Check() =>
        new Command("check <subcommand>", "commands for checking properties of the etcd cluster").Add(
            PerfCheckCommand.Create(),
            DatascaleCheckCommand.Create());

    private static Command Member() => new Command("member <subcommand>", "Membership related commands").Add(
        MemberAddCommand.Create(),
        MemberRemoveCommand.Create(),
        MemberReplaceCommand.Create(),
        MemberUpdateCommand.Create(),
        MemberListCommand.Create(),
        MemberPromoteCommand.Create());

    private static Command Snapshot() => new Command("snapshot <subcommand>", "Manages etcd node snapshots").Add(
        SnapshotSaveCommand.Create(),
        SnapshotRestoreCommand.Create(),
        SnapshotStatusCommand.Create());

    private static Command Auth() => new Command("auth <enable or disable>", "Enable or disable authentication").Add(
        AuthEnableCommand.Create(),
        AuthDisableCommand.Create(),
        AuthStatusCommand.Create());

    private static Command User() => new Command("user <subcommand>", "User related commands").Add(
        UserAddCommand.Create(),
        UserDeleteCommand.Create(),
        UserGetCommand.Create(),
        UserListCommand.Create(),
        UserPasswdCommand.Create(),
        UserGrantRoleCommand.Create(),
        UserRevokeRoleCommand.Create());

    private static Command Role() => new Command("role <subcommand>", "Role related commands").Add(
        RoleAddCommand.Create(),
        RoleDeleteCommand.Create(),
        RoleGetCommand.Create(),
        RoleListCommand.Create(),
        RoleGrantPermissionCommand.Create(),
        RoleRevokePermissionCommand.Create());
}
