using Netcd.Backup.Replay;
using Netcd.CommandLine;
using Netcd.Commands.Files;
using Netcd.Commands.Output;
using Netcd.Ctl.Session;
using Netcd.Offline;
using Netcd.Offline.Continuous;

namespace Netcd.Ctl.Commands.Backups;

/// <summary>The commands that look at a continuous backup. They need no cluster.</summary>
internal static class BackupReadCommands
{
    private const string Restore = "restore";

    public static Command List() => WithSource(
        new Command(
            "list --from {directory or URL}", "Shows the times and revisions that can be restored, and the gaps")
        {
            Description = "Shows what the names of the files say. \"backup verify\" also reads their contents.",
            Run = invocation => RunAsync(invocation, (output, _, archive, _) =>
            {
                output.List(archive.Catalog);
                return Task.CompletedTask;
            }),
        });

    public static Command Verify()
    {
        var command = WithSource(
            new Command("verify --from {directory or URL}", "Reads all of a backup, and says what is damaged")
            {
                Description = "Reads every file, and exits with 1 if one is damaged or missing.\n"
                    + "Without --identity, encrypted files are only compared with their checksums.\n"
                    + "--restore also rebuilds the database from each snapshot and its changes, in TMPDIR, and\n"
                    + "compares it with the hashes that the cluster gave at the time.",
                Run = invocation => RunAsync(invocation, async (output, tools, archive, cancellation) =>
                {
                    var verdict = await new BackupVerifier(tools, archive) { Restores = invocation.Bool(Restore) }
                        .RunAsync(cancellation);
                    output.Verdict(archive.Catalog, verdict);
                    if (verdict.Problems.Count > 0 || verdict.Spans.Count == 0)
                    {
                        throw new ExitException(ExitCodes.Error);
                    }
                }),
            });
        command.Flags.Bool(Restore, false, "Restore everything on trial, and compare it with the cluster's hashes");
        BackupFlags.AddIdentity(command.Flags);
        return command;
    }

    private static Command WithSource(Command command)
    {
        command.Flags.String(StoreFlags.From, "", "The backup: a directory or s3://BUCKET/PREFIX").IsRequired = true;
        return command;
    }

    private static Task RunAsync(
        Invocation invocation, Func<BackupOutput, OfflineTools, BackupArchive, CancellationToken, Task> body)
    {
        if (invocation.Arguments.Count > 0)
        {
            throw Arguments.Bad($"backup {invocation.Command.Name} takes no arguments: name the backup with --from");
        }

        InheritedFlags.Apply(invocation);
        var output = new BackupOutput(Report.Create(invocation));
        return OfflineWork.RunInterruptiblyAsync(invocation, async (tools, cancellation) =>
        {
            using var archive = await BackupFlags.OpenAsync(invocation, invocation.Text(StoreFlags.From), cancellation);
            await body(output, tools, archive, cancellation);
        });
    }
}
