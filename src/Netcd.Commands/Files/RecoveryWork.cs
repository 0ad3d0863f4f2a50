using System.Security.Cryptography;
using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Disk;
using Netcd.Doctor.Survivors;
using Netcd.Offline;
using Netcd.Offline.Backups;
using Netcd.Offline.Recovering;

namespace Netcd.Commands.Files;

/// <summary>What <c>etcdctl recover</c> and <c>etcdutl recover</c> share: the work on a survivor's files.</summary>
/// <param name="invocation">The command.</param>
/// <param name="dataDirectory">The member's data directory, as it was given.</param>
/// <param name="walDirectory">Its --wal-dir; empty for none.</param>
public sealed class RecoveryWork(Invocation invocation, string dataDirectory, string walDirectory)
{
    public const string Lost = "lost";
    public const string Bump = "bump-revision";

    public string DataDirectory { get; } = Absolute(dataDirectory);

    public bool IsInUse => Recovery(new OfflineTools(RealDisk.Instance)).IsInUse;

    public static void AddFlags(Command command)
    {
        command.Flags.List(Lost, [], "Names or IDs of members that count as lost although their ports answer");
        command.Flags.UInt64(
            Bump, 0, "How much to raise the revision. A second attempt needs more (default: to the next billion)");
    }

    /// <summary>Adds the members whose peer ports accept connections, and takes away those of <c>--lost</c>.</summary>
    public static async Task<Census> CompleteAsync(Invocation invocation, Census census)
    {
        var lost = invocation.List(Lost);
        if (lost.FirstOrDefault(name => !census.Members.Any(one => one.IsNamed(name))) is { } unknown)
        {
            throw new ExitException(
                ExitCodes.BadArguments,
                VisibleText.Of($"--{Lost}: {unknown} is none of the members {string.Join(", ", census.Members)}"));
        }

        var open = await Task.WhenAll(census.Members.Where(static one => !one.Runs).SelectMany(static one =>
            one.Listed.PeerUrls.Select(async url => await PeerPorts.AcceptsAsync(url) ? one.Listed.Id : "")));
        return census.WithRunning(open).Without(lost);
    }

    /// <summary>Ends the command if a recovery is not needed, because it could only lose writes.</summary>
    public static void RefuseQuorum(Census census, string advice = "")
    {
        var voters = census.Survivors.Where(static one => !one.Listed.IsLearner).ToList();
        var stopped = voters.Where(static one => !one.Runs).ToList();
        advice = advice.Length > 0 ? advice
            : stopped.Count > 0 ? $"Start {string.Join(", ", stopped)}, and nothing is lost"
            : "Run etcdctl doctor";
        if (census.CouldHaveQuorum)
        {
            throw Refusal(
                $"a quorum lives: it needs {census.Quorum} of {census.Voters} voters, and {string.Join(", ", voters)} "
                + $"survive. {advice}. If one of them is beyond repair, name it with --{Lost}. If one is recovered "
                + "already, do not recover another: add it to that cluster");
        }
    }

    /// <summary>Finds the other members that run, and ends the command if they must not be left behind.</summary>
    public async Task<Census> CheckOthersAsync(SurvivorFiles files)
    {
        var log = files.Log;
        MemberFate[] listed = [.. log.Members.Select(static one => new MemberFate(one, Runs: false, Last: null))];
        var census = await CompleteAsync(invocation, new Census(log.ClusterId, HasQuorum: false, listed));
        foreach (var url in log.Members.SelectMany(static one => one.PeerUrls).Where(IsWorthAsking))
        {
            if (await PeerPorts.IsRecoveredAsync(url, log))
            {
                throw Refusal($"the cluster is recovered already, at {url}. Add this member to it, without its data");
            }
        }

        // A member whose recovery has begun cannot start, so it adds nothing to the others.
        RefuseQuorum(
            files.IsInterrupted ? census.Without([log.MemberId]) : census.With([log]),
            files.IsInterrupted ? $"Leave this recovery, and run etcdctl member replace {log.MemberId}" : "");
        return census.With([log]);

        bool IsWorthAsking(string url) => census.Members.Any(one => one.Listed.PeerUrls.Contains(url)
            && (one.Runs || invocation.List(Lost).Any(one.IsNamed)));
    }

    public Task<SurvivorFiles> ReadAsync() => LookAsync(static recovery => recovery.Read());

    public Task<RecoveredMember> TryAsync() => LookAsync(static recovery => recovery.Try());

    public async Task<RecoveredMember> RecoverAsync()
    {
        // Members may have come back while the command waited.
        await CheckOthersAsync(await ReadAsync());
        var id = new MemberId(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))) | 1);
        var results = new List<RecoveredMember>();
        await OfflineWork.RunInterruptiblyAsync(invocation, (tools, cancellation) =>
        {
            results.Add(Recovery(tools with { Log = new WarningLog(invocation.Console) }).Run(id, cancellation));
            return Task.CompletedTask;
        });
        var result = results[0];
        invocation.Console.Say(
            $"Recovered {DataDirectory} with all writes up to revision {result.Revision}. It is the only member now, "
            + $"with the ID {id}, and continues at revision {result.NextRevision}. Its earlier files are in "
            + $"{result.Copy}. {RaisedTerm.Advice}.");
        return result;
    }

    private static ExitException Refusal(string text) => new(ExitCodes.Error, VisibleText.Of(text));

    private static string Absolute(string path) =>
        Path.TrimEndingDirectorySeparator(Path.GetFullPath(SystemPath.Of(path)));

    private MemberRecovery Recovery(OfflineTools tools) =>
        new(tools, DataDirectory, walDirectory.Length > 0 ? Absolute(walDirectory) : null)
        {
            Bump = invocation.Unsigned(Bump),
        };

    // A signal ends the process as usual.
    private async Task<T> LookAsync<T>(Func<MemberRecovery, T> look)
    {
        var results = new List<T>();
        await OfflineWork.RunAsync(invocation, tools => results.Add(look(Recovery(tools))));
        return results[0];
    }
}
