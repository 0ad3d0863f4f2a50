using Netcd.CommandLine;
using Netcd.Commands.Files;
using Netcd.Commands.Nodes;
using Netcd.Commands.Output;
using Netcd.Doctor.Stopped;
using Netcd.Offline.Observing;

namespace Netcd.Utl.Commands;

/// <summary><c>doctor</c>: judges a stopped member, and says whether netcd can take it over.</summary>
internal static class DirectoryDoctorCommand
{
    private const string Description = """
        Tries netcd's start on the files of a stopped member of etcd or netcd, and checks every page of its database.
        It changes no file. A member that starts in the meantime waits for it. For a running one, use etcdctl doctor.
        The exit code is 0 if the member is healthy, 1 for warnings, and 2 for critical findings.
        The last note has the rule takeover-yes, takeover-unsafe, takeover-no or takeover-unknown.
        """;

    // Enough for a member that is just exiting.
    private static readonly TimeSpan LockTimeout = TimeSpan.FromSeconds(1);

    internal static Command Create()
    {
        var command = new Command("doctor", "Judges a stopped member, and says whether netcd can take it over")
        {
            IsAddition = true,
            Description = Description,
            UsageExitCode = ExitCodes.BadArguments,
            Run = RunAsync,
        };
        command.Flags.String("data-dir", "", "Required. The data directory of a stopped member.");
        command.Flags.String("wal-dir", "", "The member's --wal-dir, if it has one.");
        command.Flags.String("run-as", "", "The user that the member runs as (default: an owner of its files).");
        return command;
    }

    private static async Task RunAsync(Invocation invocation)
    {
        if (invocation.Arguments.Count > 0)
        {
            throw new ExitException(
                ExitCodes.BadArguments, "doctor takes no arguments: name the directory with --data-dir");
        }

        if (invocation.Text("data-dir") is not { Length: > 0 } directory)
        {
            throw new ExitException(ExitCodes.BadArguments, "doctor requires --data-dir");
        }

        var report = Report.Create(invocation);

        // The progress bar must be gone before the diagnosis is printed.
        var seen = await DiagnosisOutput.PrepareAsync(ExitCodes.Io, async () =>
        {
            var observed = new DirectoryObservations(directory, null);
            await OfflineWork.RunAsync(invocation, tools => observed = DirectoryObserver.Observe(
                invocation.Changed("timeout") ? tools : tools with { LockTimeout = LockTimeout },
                directory,
                invocation.Text("wal-dir"),
                invocation.Text("run-as")));
            return observed;
        });

        // Here a placeholder stands for another directory than the member's.
        var control = NodeCommands.OfDirectory(directory, invocation.Console)?.Control;
        DiagnosisOutput.Print(
            report,
            DirectoryDoctor.Judge(seen).Fit(control is null ? null : control with { DataFlags = null }),
            beginsWithStep: true);
    }
}
