using Netcd.Base;
using Netcd.CommandLine;
using Netcd.Commands.Files;
using Netcd.Ctl.Session;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Survivors;
using Netcd.Live.Observing;
using Netcd.Offline.Recovering;

namespace Netcd.Ctl.Commands.Recover;

/// <summary>What is left of a cluster: the members that answer, and the files and logs that the flags name.</summary>
internal sealed class SurvivorSearch(
    Invocation invocation, Census census, IReadOnlyList<(RecoveryWork Work, SurvivorFiles Files)> directories)
{
    public const string DataDir = "data-dir";
    public const string Survivor = "survivor";

    private const string WalDir = "wal-dir";

    public Census Census => census;

    /// <summary>The flag that <c>etcdutl recover</c> needs too, after a space; empty for none.</summary>
    public string LostFlag => invocation.List(RecoveryWork.Lost) is { Count: > 0 } lost
        ? $" --{RecoveryWork.Lost}={ShellText.Quote(string.Join(',', lost))}"
        : "";

    public static void AddFlags(Command command)
    {
        command.Flags.List(DataDir, [], "data directories of survivors on this machine, stopped or running");
        command.Flags.List(WalDir, [], "the --wal-dir of each of these survivors, in the same order");
        command.Flags.List(Survivor, [], "where the log of a survivor ends, as etcdutl recover prints it");
        RecoveryWork.AddLostFlag(command);
    }

    public static async Task<SurvivorSearch> RunAsync(Invocation invocation, CommandSession session)
    {
        var logs = invocation.List(Survivor).Select(static text => SurvivorLog.TryParse(text)
            ?? throw Arguments.Bad($"--{Survivor}={VisibleText.Of(text)} is not the whole text of etcdutl recover"))
            .ToList();
        var directories = await ReadAsync(invocation);
        logs.AddRange(directories.Select(static one => one.Files.Log));
        var stored = logs.MaxBy(static one => (one.Last.Term, one.Last.Index));
        var client = await session.CheckedOptionsAsync();
        var options = new ObserverOptions
        {
            Timeout = session.CommandTimeout + new ObserverOptions().Sample,
            Environment = invocation.Console.Environment.GetValueOrDefault,
        };
        var census = Census.Of(
            await ClusterObserver.ObserveAsync(client, options, invocation.Cancellation), stored?.Members ?? []);
        var clusters = logs.Select(static one => one.ClusterId).Prepend(census.ClusterId)
            .Where(static id => id.Length > 0)
            .Distinct().ToList();
        return clusters switch
        {
            [var id] => new SurvivorSearch(invocation, census.With(logs) with { ClusterId = id }, directories),
            [] => throw new ExitException(
                ExitCodes.Error,
                "no member tells which cluster this is. Check the endpoints and credentials with etcdctl doctor. If "
                + "the survivors are stopped, or were started without a quorum, run etcdutl recover --data-dir=DIR on "
                + $"each, and give this command the --{Survivor} that it prints"),
            _ => throw new ExitException(
                ExitCodes.Error,
                $"the endpoints and survivors are of different clusters: {string.Join(", ", clusters)}"),
        };
    }

    /// <summary>Whether a member that none of the former ones was has a quorum, or files that give it one.</summary>
    public bool IsRecovered(IReadOnlyList<ListedMember> former) =>
        (census.HasQuorum && !census.Members.Any(one => one.Runs && former.Any(old => old.Id == one.Listed.Id)))
        || directories.Any(one => one.Files.IsAlone && !former.Any(old => old.Id == one.Files.Log.MemberId));

    /// <summary>Returns the files of a member, if they are on this machine.</summary>
    public RecoveryWork? WorkOn(MemberFate member) =>
        directories.FirstOrDefault(one => one.Files.Log.MemberId == member.Listed.Id).Work;

    private static async Task<List<(RecoveryWork Work, SurvivorFiles Files)>> ReadAsync(Invocation invocation)
    {
        var (paths, logs) = (invocation.List(DataDir), invocation.List(WalDir));
        if ((logs.Count > 0 && logs.Count != paths.Count) || paths.Contains(""))
        {
            throw Arguments.Bad($"each --{DataDir} must name a directory, and have a --{WalDir} if one of them has");
        }

        var found = new List<(RecoveryWork Work, SurvivorFiles Files)>();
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
