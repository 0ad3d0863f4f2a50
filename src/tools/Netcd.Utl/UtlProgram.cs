using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Help;
using Netcd.Commands.Files;
using Netcd.Commands.Keys;
using Netcd.Commands.Objects;
using Netcd.Commands.Serving;
using Netcd.Utl.Commands;
using Netcd.Utl.Commands.Nodes;
using Netcd.Utl.Commands.Setup;
using Netcd.Utl.Output;

namespace Netcd.Utl;

/// <summary>etcdutl's command tree. Source: etcdutl/ctl.go.</summary>
internal static class UtlProgram
{
    internal static Task<int> RunAsync(IReadOnlyList<string> arguments, ProgramConsole console) =>
        CommandLineProgram.RunToolAsync(arguments, console, release =>
        {
            var version = release.Version ?? new ProgramVersion(ServerVersion.Text, ServerVersion.Api);
            return new(Tree(version, release), version, console, HelpStyle.Cobra) { OwnHelp = UtlHelp.Create };
        });

    private static Command Tree(ProgramVersion version, ToolsRelease release)
    {
        var root = new Command("etcdutl", "An administrative command line tool for etcd3.");
        OutputFormats.AddFlag(root);
        LockTimeoutFlag.AddTo(root, release);
        root.Add(
            BackupCommand.Create(),
            CertsCommand.Create(),
            CheckCommand.Create(),
            ConsoleCommand.Create(
                "Shows the keys, Kubernetes objects, history and space of a backup or a stopped member. It only reads.",
                static invocation => ConsoleCommand.RunAsync(invocation, static async one =>
                    await ConsoleCommand.OpenFilesAsync(one, ConsoleCommand.ReadObjectSettings(one)))),
            DatabaseCommand.Create(),
            OfflineDefragCommand.Create(),
            DirectoryDoctorCommand.Create(),
            HashKvCommand.Create(),
            InitCommand.Create(),
            MigrateCommand.Create(),
            NodeCommand.Create(),
            OfflineRecoverCommand.Create(),
            RestoreCommand.Create(),
            SalvageCommand.Create(),
            SnapshotCommand.Create(release),
            version.CommandOf(root.Name, typeof(UtlProgram)),
            WalCommand.Create(),
            StoreFlags.AddTo(StoredGet.Create()),
            StoreFlags.AddTo(DuCommand.Create(StoreFlags.OpenStoreAsync)),
            StoreFlags.AddTo(HistoryCommand.Create(StoreFlags.OpenStoreAsync)),
            StoreFlags.AddTo(DiffCommand.Create(StoreFlags.OpenStoreAsync, StoreFlags.OpenSecondAsync)),
            StoreFlags.AddTo(KubernetesCommands.Create(StoreFlags.OpenStoreAsync, second: StoreFlags.OpenSecondAsync)));
        return root;
    }
}
