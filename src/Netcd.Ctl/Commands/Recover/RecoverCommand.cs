using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Commands.Files;
using Netcd.Ctl.Commands.Members;
using Netcd.Ctl.Session;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Survivors;
using Netcd.Live.Membership;

namespace Netcd.Ctl.Commands.Recover;

/// <summary>
/// <c>recover</c>: guides through the loss of the quorum, from choosing a survivor to a whole cluster.
/// </summary>
internal sealed class RecoverCommand(Invocation invocation, MemberSession session, SurvivorSearch search)
{
    public const string FilePrefix = "recover-";
    public const string Restart = "restart";

    private const string Add = "add";

    private const string Description = """
        For a cluster that has lost its quorum for good. It asks the survivors, compares their logs, and chooses the
        best. It then says how to make that member a cluster of one with "etcdutl recover", waits for it, and adds the
        others back as learners, one at a time. It refuses while a quorum lives.

        A stopped member whose disk survives may have the best log. Name its data directory with --data-dir, if that is
        on this machine: then this command also does the work of etcdutl. Otherwise run "etcdutl recover" there, and
        pass on the --survivor that it prints. Go etcd does not tell where its log ends, so it needs that even while it
        runs.

        It shows its plan, and needs --yes or your answer. After an interruption, repeat the command on this machine.
        """;

    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(200);

    private ProgramConsole Console => invocation.Console;

    public static Command Create()
    {
        var command = new Command("recover [options]", "Rebuilds a cluster that has lost its quorum")
        {
            IsAddition = true,
            Description = Description,
            Arguments = ArgumentRule.None,
            Run = static invocation => MemberSession.RunAsync(invocation, async session =>
            {
                var search = await SurvivorSearch.RunAsync(invocation, session.Session);
                await new RecoverCommand(invocation, session, search).RunAsync();
            }),
        };
        SurvivorSearch.AddFlags(command);
        command.Flags.List(Add, [], "the members to add back, as NAME or NAME=PEER_URL, or \"none\" (default: all)");
        command.Flags.Bool(Restart, false, "forget the choice of an interrupted run, and choose again");
        MemberSession.AddFlags(command);
        return command;
    }

    private async Task RunAsync()
    {
        var census = search.Census;
        var unfinished = new UnfinishedChange(Console, FilePrefix + census.ClusterId);
        var earlier = invocation.Bool(Restart) ? null : unfinished.Read();
        if (earlier is var (former, _) && search.IsRecovered(former))
        {
            Console.Say("The cluster of one is made already.");
            await AddBackAsync(former, needsConsent: true);
            unfinished.Delete();
            return;
        }

        if (census.HasQuorum)
        {
            // Its choice would mislead the next recovery.
            unfinished.Delete();
            throw new ExitException(
                ExitCodes.Error,
                "a quorum lives, so there is nothing to recover. To replace a lost member, run etcdctl member replace");
        }

        census = await RecoveryWork.CompleteAsync(invocation, census);
        RecoveryWork.RefuseQuorum(census);
        census = WithEarlierChoice(census, earlier?.Note ?? "");
        var best = Choose(census);
        var members = census.Members.OrderByDescending(static one => one.Survives)
            .ThenBy(static one => one.Listed.Name, StringComparer.Ordinal).Select(static one => one.Listed).ToList();
        var work = search.WorkOn(best);
        await ShowPlanAsync(census, best, work, Joiners(members, best.Listed.Id));
        Consent.Require(invocation);
        var id = best.Listed.Id;
        unfinished.Write(members, best.Last is { } last ? $"{new SurvivorLog(census.ClusterId, id, last, [])}" : id);
        await RebuildAsync(census, best, work);
        await AddBackAsync(members, needsConsent: false);
        unfinished.Delete();
    }

    // The chosen member is stopped by now, so nothing else would show that it is the best.
    private Census WithEarlierChoice(Census census, string note)
    {
        var log = SurvivorLog.TryParse(note);
        var chosen = census.Members.FirstOrDefault(one => one.Listed.Id == (log?.MemberId ?? note));
        if (chosen is not { Survives: false } || invocation.List(RecoveryWork.Lost).Any(chosen.IsNamed))
        {
            return census;
        }

        Console.Say($"An interrupted run has chosen {chosen}, so it counts as a survivor. --{Restart} forgets that.");
        return log is null ? census.WithRunning([note]) : census.With([log]);
    }

    private MemberFate Choose(Census census)
    {
        Console.Say($"The cluster has lost its quorum, which needs {census.Quorum} of its {census.Voters} voters.");
        foreach (var member in census.Members.OrderBy(static one => one.Listed.Name, StringComparer.Ordinal))
        {
            var state = !member.Survives ? "lost"
                : member.Last is { } last ? $"survives, and its log ends at {last}"
                : "survives";
            var role = member.Listed.IsLearner ? " (learner)" : "";
            Console.WriteLine(VisibleText.Of($"  {member}{role}: {state}"));
        }

        if (census.Unread.Count > 0)
        {
            Console.Instruct(
                "To compare the logs, run this on the machine of each of these members: "
                + $"{string.Join(", ", census.Unread)}. It changes nothing, and it prints a flag --survivor.",
                "etcdutl recover --data-dir=DIR < /dev/null");
            throw new ExitException(
                ExitCodes.Error,
                $"the end of some logs is unknown. Run this again with --{SurvivorSearch.Survivor} for each");
        }

        Console.Say(census.Reason);
        Console.Say(
            "Writes that only the lost members had are gone. If the disk of one survives, its log may be newer: name "
            + $"it with --{SurvivorSearch.DataDir} or --{SurvivorSearch.Survivor} first.");
        return census.Survivors.Count > 0
            ? census.Ranking[0]
            : throw new ExitException(ExitCodes.Error, "no member survives");
    }

    private async Task ShowPlanAsync(
        Census census, MemberFate best, RecoveryWork? work, IReadOnlyList<NewMember> joiners)
    {
        var trial = work is { IsInUse: false } ? await work.TryAsync() : null;
        var running = census.Survivors.Where(static one => one.Runs).ToList();
        Console.ShowPlan(
        [
            .. running.Count > 0 ? new[] { $"You stop {string.Join(", ", running)}." } : [],
            (work is null ? $"You run etcdutl recover on {best}. It keeps" : $"Recover {work.DataDirectory}: keep")
            + $" a copy of the files{(trial is null ? "" : $" in {trial.Copy}")}. The member becomes the only one, "
            + "with all entries of its log, and a revision that makes caches read everything again.",
            $"You start {best}.",
            .. joiners.Select(static one =>
                $"Add {one} as a learner, and wait until you have started it."
                + (one.StaysLearner ? "" : " Then promote it.")),
        ]);
    }

    private async Task RebuildAsync(Census census, MemberFate best, RecoveryWork? work)
    {
        if (census.Survivors.Where(static one => one.Runs).ToList() is [_, ..] running)
        {
            Console.Instruct($"Stop {string.Join(", ", running)} now, and keep the lost members stopped.");
        }

        if (work is null)
        {
            Console.Instruct(
                $"On the machine of {best}, run this with its data directory, and with its --wal-dir if it has one. "
                + "Then start it with its usual settings.",
                $"etcdutl recover --data-dir=DIR --yes{search.OfflineFlags}");
            return;
        }

        await session.WaitAsync(async cancellation =>
        {
            while (work.IsInUse)
            {
                await Task.Delay(PollPause, cancellation);
            }
        });
        await work.RecoverAsync();
        Console.Instruct($"Start {best} now, with its usual settings.");
    }

    private async Task AddBackAsync(IReadOnlyList<ListedMember> former, bool needsConsent)
    {
        var rolls = new List<MemberRoll>();
        await session.WaitAsync(async cancellation => rolls.Add(await session.Changes.AwaitRecoveredAsync(
            former.SelectMany(static one => one.ClientUrls),
            Convert.ToUInt64(search.Census.ClusterId, 16),
            [.. former.Select(static one => Convert.ToUInt64(one.Id, 16))],
            cancellation)));
        var roll = rolls[0];
        Console.Say($"The cluster has a quorum again, with {string.Join(", ", roll.Voters)}.");

        // A member that votes already may have got another name or URL since.
        var joiners = Joiners(former, "")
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
        return
        [
            .. chosen.Where(one => one.Id != exceptId).DistinctBy(static one => one.Name)
                .OrderBy(static one => one.IsLearner)
                .Select(static one => new NewMember(one.Name, one.PeerUrls, one.IsLearner)),
        ];
    }
}
