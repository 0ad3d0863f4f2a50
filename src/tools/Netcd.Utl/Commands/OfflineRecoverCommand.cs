using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Commands.Files;
using Netcd.Commands.Nodes;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Doctor.Survivors;
using Netcd.Offline.Reading;
using Netcd.Offline.Recovering;

namespace Netcd.Utl.Commands;

/// <summary><c>recover</c>: the part of <c>etcdctl recover</c> that runs on a survivor's machine.</summary>
internal static class OfflineRecoverCommand
{
    private const string DataDir = "data-dir";
    private const string WalDir = "wal-dir";
    private const string Report = "report";
    private const string Undo = "undo";

    private const string Description = """
        For a cluster that has lost its quorum for good. Makes a stopped member of etcd or netcd the only one, with
        every entry of its log, and keeps a copy of its files. The revision is raised and the old ones are marked as
        compacted, so that caches such as those of Kubernetes read everything again. Lost members that come back are
        refused, and exit.

        It shows its plan, and needs --yes or your answer. It refuses if another member runs or cannot be reached,
        unless "etcdctl recover" has compared them. --report prints the flag that tells that command of these files,
        also for a running member. After an interruption, the member does not start until you have run it again.
        Until the member has started, --undo takes the recovery back.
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
        command.Flags.String(DataDir, "", "The data directory of the member").IsRequired = true;
        command.Flags.String(WalDir, "", "The member's --wal-dir, if it has one");
        command.Flags.Bool(Consent.Flag, false, "Carry out the plan without asking");
        command.Flags.Bool(Report, false, "Only print the flag --survivor for etcdctl recover");
        command.Flags.Bool(Undo, false, "Put the files from before the recovery back");
        command.Flags.String(RecoveryWork.Expect, "", "The member and the log that etcdctl recover has chosen");
        RecoveryWork.AddFlags(command);
        ExpectFlags.AddTo(command.Flags);
        return command;
    }

    private static async Task RunAsync(Invocation invocation)
    {
        var console = invocation.Console;
        var work = invocation.Text(DataDir) is { Length: > 0 } directory
            ? new RecoveryWork(invocation, directory, invocation.Text(WalDir))
            : throw new ExitException(ExitCodes.BadArguments, $"--{DataDir} must name a directory");
        var choice = !invocation.Changed(RecoveryWork.Expect) ? null
            : Choice.TryParse(invocation.Text(RecoveryWork.Expect)) ?? throw new ExitException(
                ExitCodes.BadArguments, $"--{RecoveryWork.Expect} is not the whole text of etcdctl recover");
        var flags = RecoveryWork.Repeat(
            invocation, [RecoveryWork.Lost, RecoveryWork.Gone], DataDir, WalDir, RecoveryWork.Expect,
            RecoveryWork.Bump, RecoveryWork.PeerUrls);
        var files = await work.ReadAsync();
        var log = files.Before ?? files.Log;
        ExpectFlags.Require(invocation, work.DataDirectory, new StoredIdentity(log.ClusterId, log.MemberId));
        var advice = new RecoveryAdvice(
            $"etcdutl recover{flags}{(choice is null ? CommandText.Expect(log.ClusterId, log.MemberId) : "")}",
            CommandText.Plain);
        if (invocation.Bool(Report))
        {
            ShowLog(console, log);
        }
        else if (invocation.Bool(Undo))
        {
            await UndoAsync(invocation, work, files, advice);
        }
        else if (files.IsAlone)
        {
            await ConfirmAsync(invocation, work, files, choice, advice);
        }
        else
        {
            ShowLog(console, log);
            var census = await work.CheckAsync(log, choice, advice);
            ShowPlan(invocation, census, files, await work.TryAsync(choice));
            Consent.Require(invocation);
            ShowStart(invocation, work, log, (await work.RecoverAsync(choice, advice)).Others);
        }
    }

    // The command was repeated, or the member never needed it.
    private static async Task ConfirmAsync(
        Invocation invocation, RecoveryWork work, SurvivorFiles files, Choice? choice, RecoveryAdvice advice)
    {
        var console = invocation.Console;
        var salvage = $"etcdutl salvage{RecoveryWork.Repeat(invocation, [], DataDir, WalDir)}";
        const string Done = "is the only voter, so nothing is left to recover.";
        if (choice is not null && (files.Before is not null || !files.HasHad(choice.MemberId)))
        {
            RecoveryWork.Refuse(DirectoryRules.FindMismatch(choice, files.Before ?? files.Log));
        }

        RecoveryWork.RequirePeerUrls(invocation, files.Log.Self.Listed, CommandText.Plain.For(files.Log.ClusterId));
        if (files.Before is not { } before)
        {
            console.Say($"{files.Log.Self} {Done} Start it with its usual settings.");
            console.Instruct("If its files are too damaged for that, salvage them:", $"{salvage} --out=salvaged.db");
            return;
        }

        RecoveryWork.Refuse(DirectoryRules.Judge(await work.FindOthersAsync(before), before, files.Seen, advice));
        console.Say($"{files.Log.Self} {Done}");
        ShowStart(invocation, work, before, [.. before.Members.Where(one => one.Id != before.MemberId)]);
    }

    private static async Task UndoAsync(
        Invocation invocation, RecoveryWork work, SurvivorFiles files, RecoveryAdvice advice)
    {
        var console = invocation.Console;
        var log = (files.Before ?? files.Log) with { IsRecovered = false };
        if (files.CanUndo)
        {
            console.ShowPlan($"Put the files of {log.Self} from before the recovery back. It has not run since.");
            Consent.Require(invocation);
            console.Say($"{log.Self} has its old files again. Their copy stays in {await work.UndoAsync()}.");
        }
        else
        {
            RecoveryWork.Refuse(!files.IsAlone ? null : new Objection(
                $"{log.Self} has run as the only voter, and may have new writes, or the copy of its old files is gone",
                new Remedy("Its files stay as they are. Compare them with another member's by etcdutl diff.")));
            console.Say($"{log.Self} has no recovery to undo.");
        }

        var next = DirectoryRules.Compare(log, advice);
        console.Instruct(next.Text, $"{next.Command}");
    }

    private static void ShowLog(ProgramConsole console, SurvivorLog log)
    {
        console.Say($"The log of {log.Self} ends at {log.Last}. For etcdctl recover:");
        console.WriteLine($"  --survivor={log}");
        console.Flush();
    }

    private static void ShowStart(
        Invocation invocation, RecoveryWork work, SurvivorLog log, IReadOnlyList<ListedMember> others)
    {
        var (console, self) = (invocation.Console, log.Self);
        var node = NodeCommands.OfDirectory(work.DataDirectory, console);
        var hasVariables = console.Environment.Keys.Any(static name => name is "ETCDCTL_NODE" or "ETCDCTL_ENDPOINTS");
        var commands = node is null || hasVariables ? CommandText.Plain : CommandText.Plain with { Flags = ["--node"] };
        console.Instruct(
            "Keep all other members stopped until they are added again. If one has run in the meantime, it may have "
            + $"newer writes: then repeat this command with --{Undo}. "
            + $"Start {self} with its usual settings, without --force-new-cluster. If etcdctl recover is waiting, it "
            + "then adds the others back. Otherwise add them one at a time:",
            others.OrderBy(static one => one.IsLearner).ThenBy(static one => one.Name, StringComparer.Ordinal)
                .Select(one => RecoveryWork.TakesUrlOf(invocation, one) ? one with { PeerUrls = ["PEER_URL"] } : one)
                .Select(one => commands.For(log.ClusterId).Etcdctl(CommandText.MemberAdd(one)))
                .Select(line => node?.Control.Pasted(line) ?? line));
        console.Show(node?.ToStartRecovered(log.ClusterId, RecoveryWork.Moved(invocation, self.Listed)) ?? []);
    }

    private static void ShowPlan(Invocation invocation, Census census, SurvivorFiles files, RecoveredMember trial)
    {
        var console = invocation.Console;
        var others = census.Members.Where(one => one.Listed.Id != files.Log.MemberId).ToList();
        console.ShowPlan(
            files.IsInterrupted
                ? $"Start the interrupted recovery again from the copy in {trial.Copy}."
                : $"Copy the member's files to {trial.Copy}.",
            $"Apply every entry of the log, which gives revision {trial.Revision}. If a backup has a higher one, "
            + "restore that instead.",
            $"Remove {string.Join(", ", others)} for good. Writes that only they had are lost.",
            $"Continue at revision {trial.NextRevision}, and mark the earlier ones as compacted.",
            RecoveryWork.PlanOfUrls(invocation, files.Log.Self.Listed));
        if (others.Where(static one => one.Runs).ToList() is [_, ..] running)
        {
            console.Say($"Warning: these members still run: {string.Join(", ", running)}. Stop them.");
        }

        RecoveryRules.Warnings(census, trial.Alarms, files.Log.MemberId).ToList().ForEach(console.Say);
    }
}
