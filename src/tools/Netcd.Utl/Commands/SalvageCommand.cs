using Netcd.CommandLine;
using Netcd.CommandLine.Start;
using Netcd.Commands.Files;
using Netcd.Commands.Output;
using Netcd.Disk;
using Netcd.Offline.Salvaging;
using Netcd.Utl.Output;

namespace Netcd.Utl.Commands;

/// <summary><c>salvage</c>: makes a snapshot from the files of a damaged member.</summary>
internal static class SalvageCommand
{
    private const string DataDir = "data-dir";
    private const string WalDir = "wal-dir";
    private const string Out = "out";
    private const string Backup = "backup";
    private const string DisableAuth = "disable-auth";

    private const string Description = """
        For a member of etcd or netcd that no longer starts, when no other member has its data. It changes none of the
        member's files. It replays the log onto the newest sound state, or else collects what can be read. Then it
        writes a snapshot, and prints the command that restores it.

        The exit code is 0 if the snapshot is exact, 2 if nothing is known to be lost but a part could not be verified,
        and 3 if it is partial. Then a file with the ending .uncertain lists the keys to check. With any other code,
        nothing was written.
        """;

    internal static Command Create()
    {
        var command = new Command(
            "salvage --data-dir {dir} --out {file} [options]", "Makes a snapshot from a damaged member's files")
        {
            IsAddition = true,
            Description = Description,
            Arguments = ArgumentRule.None,
            Run = RunAsync,
        };
        command.Flags.String(DataDir, "", "The data directory of the stopped member").IsRequired = true;
        command.Flags.String(WalDir, "", "The member's --wal-dir, if it has one");
        command.Flags.String(Out, "", "The snapshot to write, best on another disk").IsRequired = true;
        command.Flags.String(Backup, "", "An earlier snapshot of the cluster, for what the log no longer has");
        command.Flags.Bool(DisableAuth, false, "Turn authentication off if the user root is lost");
        BackupFlags.AddIdentity(command.Flags);
        return command;
    }

    private static async Task RunAsync(Invocation invocation)
    {
        string? PathOf(string flag) => invocation.Text(flag) is { Length: > 0 } path
            ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(SystemPath.Of(path)))
            : null;
        if (PathOf(DataDir) is not { } directory || PathOf(Out) is not { } output)
        {
            throw new ExitException(ExitCodes.BadArguments, $"--{DataDir} and --{Out} must not be empty");
        }

        var format = Report.Create(invocation);
        var options = new SalvageOptions(directory, output)
        {
            WalDirectory = PathOf(WalDir),
            Backup = PathOf(Backup),
            BackupFiles = StoreFlags.ArchiveOptions(invocation),
            MayDisableAuth = invocation.Bool(DisableAuth),
        };
        OpenSsl.Require();
        List<SalvageReport> results = [];
        await OfflineWork.RunInterruptiblyAsync(invocation, (tools, cancellation) =>
        {
            results.Add(new MemberSalvage(tools, options).Run(cancellation));
            return Task.CompletedTask;
        });
        SalvageOutput.Print(invocation.Console, format, options, results[0]);
        if (results[0].Verdict != SalvageVerdict.Exact)
        {
            throw new ExitException((int)results[0].Verdict);
        }
    }
}
