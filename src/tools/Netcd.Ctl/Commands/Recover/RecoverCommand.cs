using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Commands.Files;
using Netcd.Commands.Nodes;
using Netcd.Ctl.Commands.Doctor;
using Netcd.Ctl.Commands.Members;
using Netcd.Ctl.Session;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Doctor.Survivors;
using Netcd.Live.Membership;
using Netcd.Offline.Recovering;

namespace Netcd.Ctl.Commands.Recover;

/// <summary>
/// <c>recover</c>: guides through the loss of the quorum, from choosing a survivor to a whole cluster.
/// </summary>
internal sealed class RecoverCommand(Invocation invocation, MemberSession session, SurvivorSearch search)
{
    public const string FilePrefix = "recover-";
    public const string Restart = "restart";

    private const string Add = "add";

    // Ends the note of a run with --restart.
    private const string Restarted = " restarted";

    private const string Description = """
        For a cluster that has lost its quorum for good. It asks the survivors, compares their logs, and chooses the
        best. It then says how to make that member a cluster of one with "etcdutl recover", waits for it, and adds the
        others back as learners, one at a time. It refuses if the cluster still has a quorum, if the members' data does
        not fit together, and if a member cannot be reached, until you name it with --gone.

        A stopped member whose disk survives may have the best log. Name its data directory with --data-dir, if that is
        on this machine: then this command also does the work of etcdutl. Otherwise run "etcdutl recover --report"
        there, and pass on the --survivor that it prints. Go etcd does not tell where its log ends, so it needs that
        even while it runs.

        It shows its plan, and needs --yes or your answer. After an interruption, repeat the command on this machine.
        """;

    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(200);

    private NamedBackup? _backup;

    private ProgramConsole Console => invocation.Console;

    private RecoveryAdvice Advice => AdviceFor(invocation, search.Census.ClusterId);

    public static Command Create()
    {
        var command = new Command("recover [options]", "Rebuilds a cluster that has lost its quorum")
        {
            IsAddition = true,
            Description = Description,
            Arguments = ArgumentRule.None,
            Run = static invocation => MemberSession.RunAsync(invocation, async session =>
            {
                var advice = AdviceFor(invocation, ExpectFlags.Read(invocation, ExpectFlags.Cluster));
                var search = await SurvivorSearch.RunAsync(invocation, session.Session, advice);
                await new RecoverCommand(invocation, session, search).RunAsync();
            }),
        };
        SurvivorSearch.AddFlags(command);
        command.Flags.List(Add, [], "the members to add back, as NAME or NAME=PEER_URL, or \"none\" (default: all)");
        command.Flags.Bool(Restart, false, "forget the choice of an interrupted run, and choose again");
        command.Flags.String(NamedBackup.Flag, "", "backup to compare: a directory, a snapshot or s3://BUCKET/PREFIX");
        MemberSession.AddFlags(command);
        return command;
    }

    // Without --yes, because a flag that the advice adds makes it another plan.
    private static RecoveryAdvice AdviceFor(Invocation invocation, string clusterId)
    {
        string[] lists =
        [
            SurvivorSearch.DataDir, SurvivorSearch.WalDir, SurvivorSearch.Survivor, RecoveryWork.Lost,
            RecoveryWork.Gone, Add,
        ];
        var commands = ConnectionFlags.Read(invocation).For(clusterId);
        var flags = RecoveryWork.Repeat(
            invocation, lists, RecoveryWork.Bump, RecoveryWork.PeerUrls, NamedBackup.Flag, Restart);
        return new RecoveryAdvice(commands.Etcdctl($"recover{flags}"), commands);
    }

    private async Task RunAsync()
    {
        var census = search.Census;
        var unfinished = new UnfinishedChange(Console, FilePrefix + census.ClusterId);
        var saved = ReadSaved(unfinished);
        var earlier = saved is var (_, note) ? Choice.OfNote(census.ClusterId, note.Split(' ')[0]) : null;
        if (saved is var (former, _) && earlier is not null && search.IsRecovered(former))
        {
            Console.Say("The cluster of one is made already.");
            await AddBackAsync(former, earlier, needsConsent: true);
            unfinished.Delete();
            return;
        }

        census = earlier is null ? census : census.WithRecovered(earlier.MemberId);
        if (census.HasQuorum)
        {
            // Its choice would mislead the next recovery.
            unfinished.Delete();
        }
        else
        {
            census = WithEarlierChoice(await RecoveryWork.CompleteAsync(invocation, census), earlier);
            ShowMembers(census);
        }

        RecoveryWork.Refuse(RecoveryRules.Judge(census, Advice));
        var backup = _backup = await NamedBackup.ReadAsync(invocation, census);
        RecoveryWork.Refuse(census.Survivors.Count == 0 ? RecoveryRules.ToNoSurvivor(census, backup?.Source)
            : backup is null ? null
            : RecoveryRules.ToNewerBackup(census, backup.Revision, backup.Source));
        var (best, choice) = (census.Ranking[0], Choice.Of(census, backup?.Revision ?? 0));
        var members = census.Members.OrderByDescending(static one => one.Survives)
            .ThenBy(static one => one.Listed.Name, StringComparer.Ordinal).Select(static one => one.Listed).ToList();
        var work = search.WorkOn(best);
        ShowChoice(census, backup);
        await ShowPlanAsync(census, choice, work, Joiners(members, best.Listed.Id));
        Consent.Require(invocation);
        unfinished.Write(members, $"{choice}{(invocation.Bool(Restart) ? Restarted : "")}");
        await RebuildAsync(census, choice, work);
        await AddBackAsync(members, choice, needsConsent: false);
        unfinished.Delete();
    }

    // An interrupted command is repeated with all its flags, so --restart must not forget the choice that it has made.
    private (IReadOnlyList<ListedMember> Members, string Note)? ReadSaved(UnfinishedChange unfinished)
    {
        try
        {
            return unfinished.Read() is { } saved
                && (!invocation.Bool(Restart) || saved.Note.EndsWith(Restarted, StringComparison.Ordinal))
                    ? saved
                    : null;
        }
        catch (ExitException) when (invocation.Bool(Restart))
        {
            // The file is damaged, and the next choice replaces it.
            return null;
        }
    }

    // The chosen member is stopped by now, so nothing else would show that it is the best.
    private Census WithEarlierChoice(Census census, Choice? earlier)
    {
        if (earlier is null || census.Find(earlier.MemberId) is not { Survives: false } chosen || IsGivenUp(chosen))
        {
            return census;
        }

        Console.Say(
            $"An interrupted run has chosen {chosen}, so it counts as a survivor. If its data is gone since, name it "
            + $"with --{RecoveryWork.Lost}.");
        return census.WithChosen(earlier);
    }

    private bool IsGivenUp(MemberFate member) => invocation.List(RecoveryWork.Lost).Any(member.IsNamed);

    private void ShowMembers(Census census)
    {
        var isSure = !census.CouldHaveQuorum && !census.Members.Any(static one => one.IsUnknown);
        Console.Say(
            (isSure ? "The cluster has lost its" : "No member confirms a")
            + $" quorum, which needs {census.Quorum} of its {census.Voters} voters.");
        foreach (var member in census.Members.OrderBy(static one => one.Listed.Name, StringComparer.Ordinal))
        {
            var state = member.IsUnknown ? $"unknown ({member.Doubt})"
                : !member.Survives ? "lost"
                : member.Last is { } last ? $"survives, and its log ends at {last}"
                : "survives";
            var role = member.Listed.IsLearner ? " (learner)" : "";
            Console.WriteLine(VisibleText.Of($"  {member}{role}: {state}"));
        }

        Console.Flush();
    }

    private void ShowChoice(Census census, NamedBackup? backup)
    {
        Console.Say(census.Reason);
        RecoveryRules.Warnings(census, census.Alarms, census.Ranking[0].Listed.Id).ToList().ForEach(Console.Say);
        Console.Say(
            $"Writes that only {Phrases.List(census.Members.Except(census.Survivors))} had are gone. If the disk of "
            + $"one survives, its log may be newer: name it with --{SurvivorSearch.DataDir} or "
            + $"--{SurvivorSearch.Survivor} first. "
            + (backup is null
                ? $"A backup may be newer too: name it with --{NamedBackup.Flag}."
                : $"The backup has revision {backup.Revision}, and the recovery is refused unless it reaches that."));
    }

    private async Task ShowPlanAsync(Census census, Choice choice, RecoveryWork? work, IReadOnlyList<NewMember> joiners)
    {
        var best = census.Ranking[0];
        var files = work is null ? null : await work.ReadAsync();
        RecoveryWork.Refuse(files is null ? null : DirectoryRules.FindMismatch(choice, files.Before ?? files.Log));
        var trial = work is { IsInUse: false } && files is { IsAlone: false }
            ? await TryAsync(census, choice, work)
            : null;
        var running = census.Survivors.Where(static one => one.Runs).ToList();
        Console.ShowPlan(
        [
            .. running.Count > 0 ? new[] { $"You stop {string.Join(", ", running)}." } : [],
            (work is null ? $"You run etcdutl recover on {best}. It keeps" : $"Recover {work.DataDirectory}: keep")
            + $" a copy of the files{(trial is null ? "" : $" in {trial.Copy}")}. The member becomes the only one, "
            + "with all entries of its log, and a revision that makes caches read everything again.",
            $"You start {best}. {RecoveryWork.PlanOfUrls(invocation, best.Listed)}",
            .. joiners.Select(static one =>
                $"Add {one} as a learner, and wait until you have started it."
                + (one.StaysLearner ? "" : " Then promote it.")),
        ]);
    }

    private async Task RebuildAsync(Census census, Choice choice, RecoveryWork? work)
    {
        // Members without data may found an empty cluster as soon as no survivor tells them of the old one.
        var best = census.Ranking[0];
        var (node, lost) = (session.Node, census.Members.Except(census.Survivors).ToList());
        IEnumerable<Remedy> Stop(IEnumerable<MemberFate> members) => node?.Control.Legend(
            members.Select(one => new MemberStep(IsStart: false, census.ClusterId, one.Listed))) ?? [];
        Console.Instruct($"First turn off the automatic restarts of {Phrases.List(lost)}.");
        Console.Show(Stop(lost));
        if (census.Survivors.Where(static one => one.Runs).ToList() is [_, ..] running)
        {
            Console.Say($"Stop {string.Join(", ", running)} now, and keep the lost members stopped.");
            Console.Show(Stop(running));
        }

        var start = node?.ToStartRecovered(census.ClusterId, RecoveryWork.Moved(invocation, best.Listed)) ?? [];
        if (work is null)
        {
            var files = node?.DataFlagsOf(best.Listed.Name);
            var line = $"etcdutl recover {files ?? "--data-dir=DIR"} {OfflineFlags(choice)}"
                + RecoveryWork.Repeat(invocation, [], RecoveryWork.Bump);
            Console.Instruct(
                $"On the machine of {best}, run this"
                + (files is null ? " with its data directory, and with its --wal-dir if it has one. " : ". ")
                + "Then start it with its usual settings.",
                node?.Control.Pasted(line) ?? line);
            Console.Show(start);
            return;
        }

        await session.WaitAsync(async cancellation =>
        {
            while (work.IsInUse)
            {
                await Task.Delay(PollPause, cancellation);
            }
        });
        if (!(await work.ReadAsync()).IsAlone)
        {
            // The files of a member that ran could not be tried for the plan.
            _ = best.Runs ? await TryAsync(census, choice, work) : null;
            await work.RecoverAsync(choice, Advice);
        }

        Console.Instruct(
            $"Start {best} now, with its usual settings. But if a lost member has come back in the meantime, it may "
            + "have newer writes: then press Ctrl-C first, and run this command again.");
        Console.Show(start);
    }

    // Only the trial tells the exact revision to which the log leads.
    private async Task<RecoveredMember> TryAsync(Census census, Choice choice, RecoveryWork work)
    {
        var trial = await work.TryAsync(choice: null);
        RecoveryWork.Refuse(_backup?.Revision > trial.Revision
            ? RecoveryRules.Restore(census, _backup.Revision, trial.Revision, _backup.Source)
            : DirectoryRules.FindShortfall(choice, trial.Revision));
        return trial;
    }

    private string OfflineFlags(Choice choice) => $"--yes --{RecoveryWork.Expect}={choice}"
        + RecoveryWork.Repeat(invocation, [RecoveryWork.Lost, RecoveryWork.Gone], RecoveryWork.PeerUrls);

    private async Task AddBackAsync(IReadOnlyList<ListedMember> former, Choice choice, bool needsConsent)
    {
        var watch = new RecoveryWatch(session.Changes, former, choice, Advice);
        var rolls = new List<MemberRoll>();
        await session.WaitAsync(async cancellation => rolls.Add(await watch.AwaitQuorumAsync(cancellation)));
        var roll = rolls[0];
        var (isGivenUp, urls) = (IsGivenUp(watch.Chosen), RecoveryWork.Moved(invocation, watch.Chosen.Listed).PeerUrls);
        RecoveryWork.Refuse(
            watch.FindFormerQuorum(roll)
            ?? (isGivenUp ? null : watch.FindWrongMember(roll, OfflineFlags(choice), urls)));
        if (roll.Voters is [var only])
        {
            RecoveryWork.RequirePeerUrls(
                invocation, new($"{only.Id:x}", only.Listed.Name, only.Listed.PeerURLs, [], false), Advice.Commands);
        }

        session.Changes.Guard = async cancellation =>
            RecoveryWork.Refuse(await watch.FindSecondClusterAsync(roll, Console.Say, cancellation));
        await session.WaitAsync(session.Changes.Guard);
        Console.Say($"The cluster has a quorum again, with {string.Join(", ", roll.Voters)}.");

        // A member that votes already may have got another name or URL since.
        var joiners = Joiners(former, isGivenUp ? "" : choice.MemberId)
            .Where(one => !roll.Voters.Any(voter => voter.Listed.Name == one.Name || voter.SharesUrlWith(one)));
        var plan = ChangePlan.Join(roll, [.. joiners.OrderByDescending(one => roll.Find(one) is not null)]);
        await (needsConsent
            ? session.RunAsync(plan)
            : session.WaitAsync(cancellation => session.Changes.RunAsync(plan, cancellation)));
        Console.Say("The recovery is finished. Check the cluster with etcdctl doctor, and take a backup.");
    }

    // Learners are last, because a cluster takes only one at a time.
    private List<NewMember> Joiners(IReadOnlyList<ListedMember> former, string exceptId)
    {
        var named = former.Where(static one => NewMember.IsName(one.Name) && one.PeerUrls.Count > 0).ToList();
        var chosen = !invocation.Changed(Add) ? named
            : invocation.List(Add) is ["none"] or [] ? []
            : invocation.List(Add).Select(item => item.Split('=', 2) switch
            {
                [var name, var url] => new ListedMember("-", name, MemberSession.Joiner(name, url).PeerUrls, [], false),
                _ => named.Find(one => one.Name == item)
                    ?? throw Arguments.Bad(VisibleText.Of($"--{Add}: no former member is named {item}")),
            });
        if (chosen.FirstOrDefault(one => one.Id != exceptId && RecoveryWork.TakesUrlOf(invocation, one)) is { } taken)
        {
            throw Arguments.Bad(VisibleText.Of(
                $"--{RecoveryWork.PeerUrls} has the URL of {taken.Name}, which is to be added back. Give that member "
                + $"another in --{Add}, as {taken.Name}=PEER_URL, or leave it out there"));
        }

        return
        [
            .. chosen.Where(one => one.Id != exceptId).DistinctBy(static one => one.Name)
                .OrderBy(static one => one.IsLearner)
                .Select(static one => new NewMember(one.Name, one.PeerUrls, one.IsLearner)),
        ];
    }
}
