using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Commands.Files;
using Netcd.Ctl.Commands.Members;
using Netcd.Ctl.Nodes;
using Netcd.Ctl.Session;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Survivors;
using Netcd.Live.Membership;
using Netcd.Live.Observing;
using Netcd.Offline.Recovering;
using Netcd.Setup.Nodes;

namespace Netcd.Ctl.Commands.Recover;

/// <summary>What is left of a cluster: the members that answer, and the files and logs that the flags name.</summary>
internal sealed class SurvivorSearch(
    Census census, IReadOnlyList<(RecoveryWork Work, SurvivorFiles Files)> directories)
{
    public const string DataDir = "data-dir";
    public const string Survivor = "survivor";
    public const string WalDir = "wal-dir";

    public Census Census => census;

    public static void AddFlags(Command command)
    {
        command.Flags.List(DataDir, [], "data directories of survivors on this machine, stopped or running");
        command.Flags.List(WalDir, [], "the --wal-dir of each of these survivors, in the same order");
        command.Flags.List(Survivor, [], "where the log of a survivor ends, as etcdutl recover prints it");
        RecoveryWork.AddFlags(command);
    }

    public static async Task<SurvivorSearch> RunAsync(
        Invocation invocation, CommandSession session, RecoveryAdvice advice)
    {
        var logs = invocation.List(Survivor).Select(static text => SurvivorLog.TryParse(text)
            ?? throw Arguments.Bad($"--{Survivor}={VisibleText.Of(text)} is not the whole text of etcdutl recover"))
            .ToList();
        var directories = await ReadAsync(invocation);
        logs.AddRange(directories.Select(static one => one.Files.Before ?? one.Files.Log));
        var stored = logs.MaxBy(static one => (one.Last.Term, one.Last.Index));
        var client = await session.CheckedOptionsAsync();
        var options = new ObserverOptions
        {
            Timeout = session.CommandTimeout + new ObserverOptions().Sample,
            ComparesData = false,
            Environment = invocation.Console.Environment.GetValueOrDefault,
        };
        var seen = await ClusterObserver.ObserveAsync(client, options, invocation.Cancellation);
        seen = AnswerRules.WithoutStrangers(seen, logs, invocation.List(RecoveryWork.Lost));
        RecoveryWork.Refuse(AnswerRules.FindSecondCluster(seen, logs, advice));
        var census = Census.Of(seen, stored?.Members ?? []);
        var clusters = logs.Select(static one => one.ClusterId).Append(census.ClusterId).Except([""]).ToList();
        if (!census.IsListed && !invocation.Bool(RecoverCommand.Restart)
            && FindInterrupted(invocation, client.Endpoints) is var (cluster, former))
        {
            invocation.Console.Say(
                $"No endpoint lists the members, so they are those of the interrupted recovery of cluster {cluster}. "
                + $"--{RecoverCommand.Restart} forgets it.");
            (census, clusters) = (Census.Of(seen, former), [.. clusters.Union([cluster])]);
        }

        RecoveryWork.Refuse(clusters switch
        {
            [_, _, ..] => new($"the endpoints and survivors are of different clusters: {string.Join(", ", clusters)}"),
            [var only] when advice.Commands.ClusterId is { Length: > 0 } meant && meant != only => new(
                $"this command is for cluster {meant}, but the endpoints and survivors are of cluster {only}"),
            [_] when census.IsListed || census.HasQuorum => null,
            _ => new Objection(
                "no endpoint lists the members. etcdctl doctor says why. A member cannot list them if it is stopped, "
                + "is a learner, was started without a quorum, or wants a password, because a login needs a quorum",
                RecoveryAdvice.Report(["each member"])),
        });
        census = census.With(logs) with { ClusterId = clusters[0] };
        var verdicts = await SampleLookup.RunAsync(census, client, session.CommandTimeout, invocation.Cancellation);
        return new SurvivorSearch(census with { Verdicts = verdicts }, directories);
    }

    // An interrupted run has had the operator stop the survivors.
    private static (string Cluster, IReadOnlyList<ListedMember> Former)? FindInterrupted(
        Invocation invocation, IReadOnlyList<string> endpoints)
    {
        var found = UnfinishedChange.List(invocation.Console, RecoverCommand.FilePrefix)
            .Select(name => (
                Cluster: name[RecoverCommand.FilePrefix.Length..],
                Former: new UnfinishedChange(invocation.Console, name).Read()?.Members ?? []))
            .Where(one => one.Former.SelectMany(static member => member.ClientUrls).Select(EndpointText.Address)
                .Intersect(endpoints.Select(EndpointText.Address)).Any())
            .ToList();
        return found is [var only] ? only : null;
    }

    /// <summary>Whether a recovered member has a quorum, or has run on one of the directories.</summary>
    public bool IsRecovered(IReadOnlyList<ListedMember> former) =>
        (census.HasQuorum && !census.Members.Any(one => one.IsListed && former.Any(old => old.Id == one.Listed.Id)))
        || directories.Any(one =>
            one.Files is { IsAlone: true, Before: null } && !former.Any(old => old.Id == one.Files.Log.MemberId));

    /// <summary>Returns the files of a member, if they are on this machine.</summary>
    public RecoveryWork? WorkOn(MemberFate member) =>
        directories.FirstOrDefault(one => (one.Files.Before ?? one.Files.Log).MemberId == member.Listed.Id).Work;

    // In its container, the command would end with the member that it asks to stop.
    private static async Task<List<(RecoveryWork Work, SurvivorFiles Files)>> ReadOwnAsync(Invocation invocation)
    {
        if (NodeFlag.MemberOf(invocation) is not { IsInContainer: false } member
            || !NodeFiles.OfMachine.HasData(member.DataDirectory))
        {
            return [];
        }

        var work = new RecoveryWork(invocation, member.DataDirectory, member.WalDirectory);
        try
        {
            return [(work, await work.ReadAsync())];
        }
        catch (ExitException problem) when (problem.Code == ExitCodes.Error)
        {
            throw new ExitException(
                problem.Code, $"{problem.Message}\nTo go on without the files of {member}, add --{DataDir}=\"\"");
        }
    }

    private static async Task<List<(RecoveryWork Work, SurvivorFiles Files)>> ReadAsync(Invocation invocation)
    {
        var (paths, logs) = (invocation.List(DataDir), invocation.List(WalDir));
        if ((logs.Count > 0 && logs.Count != paths.Count) || paths.Contains(""))
        {
            throw Arguments.Bad($"each --{DataDir} must name a directory, and have a --{WalDir} if one of them has");
        }

        var found = invocation.Changed(DataDir) ? [] : await ReadOwnAsync(invocation);
        foreach (var (index, path) in paths.Index())
        {
            var work = new RecoveryWork(invocation, path, logs.Count > 0 ? logs[index] : "");
            var files = await work.ReadAsync();
            if (found.Find(one => one.Files.Log.MemberId == files.Log.MemberId).Work is { } twin)
            {
                throw Arguments.Bad($"{twin.DataDirectory} and {work.DataDirectory} are of the same member: name one");
            }

            found.Add((work, files));
        }

        return found;
    }
}
