using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Commands.Files;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Doctor.Survivors;
using Netcd.Offline.Recovering;

namespace Netcd.Utl.Commands;

/// <summary><c>recover</c>: the part of <c>etcdctl recover</c> that runs on a survivor's machine.</summary>
internal static class OfflineRecoverCommand
{
    private const string Description = """
        For a cluster that has lost its quorum for good. Makes a stopped member of etcd or netcd the only one, with
        every entry of its log, and keeps a copy of its files. The revision is raised and the old ones are marked as
        compacted, so that caches such as those of Kubernetes read everything again. Lost members that come back are
        refused, and exit.

        It shows its plan, and needs --yes or your answer. It refuses if enough other members run for a quorum.
        After an interruption, the member does not start until you have run it again.

        With several survivors, "etcdctl recover" chooses the best. The output begins with the flag that
        tells it where this log ends, also for a running member.
        """;

    internal static Command Create()
    {
        var command = new Command(
            "recover --data-dir {dir} [options]", "Makes a cluster of one from a survivor's files")
        {
            IsAddition = true,
            Description = Description,
            Arguments = ArgumentRule.None,
            Run = RunAsync,
        };
        command.Flags.String("data-dir", "", "The data directory of the member").IsRequired = true;
        command.Flags.String("wal-dir", "", "The member's --wal-dir, if it has one");
        command.Flags.Bool(Consent.Flag, false, "Carry out the plan without asking");
        RecoveryWork.AddFlags(command);
        return command;
    }

    private static async Task RunAsync(Invocation invocation)
    {
        var console = invocation.Console;
        var work = invocation.Text("data-dir") is { Length: > 0 } directory
            ? new RecoveryWork(invocation, directory, invocation.Text("wal-dir"))
            : throw new ExitException(ExitCodes.BadArguments, "--data-dir must name a directory");
        var files = await work.ReadAsync();
        var log = files.Log;
        var self = new MemberFate(
            log.Members.FirstOrDefault(one => one.Id == log.MemberId) ?? new(log.MemberId, "", [], [], false),
            Runs: false,
            log.Last);
        if (files.IsAlone)
        {
            console.Say($"{self} is the only voter, so nothing is left to recover. Start it with its usual settings.");
            return;
        }

        console.Say($"The log of {self} ends at {log.Last}. For etcdctl recover:");
        console.WriteLine($"  --survivor={log}");
        console.Flush();
        var census = await work.CheckOthersAsync(files);
        ShowPlan(console, census, self, await work.TryAsync(), files.IsInterrupted);
        Consent.Require(invocation);
        var result = await work.RecoverAsync();
        console.Instruct(
            $"Start {self} with its usual settings, without --force-new-cluster. If etcdctl recover is waiting, it "
            + "then adds the others back. Otherwise add them one at a time:",
            result.Others.OrderBy(static one => one.IsLearner).ThenBy(static one => one.Name, StringComparer.Ordinal)
                .Select(static one => CommandText.Plain.Etcdctl(CommandText.MemberAdd(one))));
    }

    private static void ShowPlan(
        ProgramConsole console, Census census, MemberFate self, RecoveredMember trial, bool isInterrupted)
    {
        var others = census.Members.Where(one => one.Listed.Id != self.Listed.Id).ToList();
        console.ShowPlan(
            isInterrupted
                ? $"Start the interrupted recovery again from the copy in {trial.Copy}."
                : $"Copy the member's files to {trial.Copy}.",
            $"Apply every entry of the log, which gives revision {trial.Revision}.",
            $"Remove {string.Join(", ", others)} for good. Writes that only they had are lost.",
            $"Continue at revision {trial.NextRevision}, and mark the earlier ones as compacted.");
        if (others.Where(static one => one.Runs).ToList() is [_, ..] running)
        {
            console.Say(
                $"Warning: these members still run: {string.Join(", ", running)}. They may have newer writes, so let "
                + "etcdctl recover choose. If one is recovered already, a second recovery splits the cluster for "
                + "good.");
        }

        foreach (var alarm in trial.Alarms)
        {
            var member = census.Members.FirstOrDefault(one => one.Listed.Id == alarm.MemberId);
            console.Say(
                $"Warning: the alarm {alarm.Kind} of {member?.ToString() ?? "the cluster"} is raised, and will end."
                + (alarm.Kind == RaisedAlarm.NoSpace ? " It returns unless you then run etcdctl reclaim." : ""));
        }
    }
}
