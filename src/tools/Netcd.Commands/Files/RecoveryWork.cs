using System.Security.Cryptography;
using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Disk;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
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
    public const string Gone = "gone";
    public const string Expect = "expect";
    public const string Bump = "bump-revision";
    public const string PeerUrls = "peer-urls";

    public string DataDirectory { get; } = Absolute(dataDirectory);

    public bool IsInUse => Recovery(new OfflineTools(RealDisk.Instance)).IsInUse;

    public static void AddFlags(Command command)
    {
        command.Flags.List(Lost, [], "Names or IDs of members that count as lost although their ports answer");
        command.Flags.List(Gone, [], "Names or IDs of members that cannot be reached, and that stay switched off");
        command.Flags.UInt64(
            Bump, 0, "How much to raise the revision. A second attempt needs more (default: to the next billion)");
        command.Flags.String(PeerUrls, "", "The new peer URLs of the recovered member, if its address has changed");
    }

    /// <summary>Returns the member with the peer URLs that it has after the recovery.</summary>
    public static ListedMember Moved(Invocation invocation, ListedMember member) =>
        NewPeerUrls(invocation) is [_, ..] urls ? member with { PeerUrls = urls } : member;

    /// <summary>Ends the command if it names other peer URLs than a member that is recovered already has.</summary>
    public static void RequirePeerUrls(Invocation invocation, ListedMember member, CommandText commands) => Refuse(
        Moved(invocation, member).PeerUrls.SequenceEqual(member.PeerUrls) ? null : new Objection(
            $"{member.Name} is the only voter already, so its peer URLs stay",
            new Remedy(
                "When it runs, change them. Then repeat your command:",
                commands.Etcdctl($"member update {member.Id}{Repeat(invocation, [], PeerUrls)}"))));

    /// <summary>Whether the recovered member takes a peer URL of this former one.</summary>
    public static bool TakesUrlOf(Invocation invocation, ListedMember other) =>
        NewPeerUrls(invocation).Intersect(other.PeerUrls, StringComparer.Ordinal).Any();

    /// <summary>Says in a plan where the recovered member is reached.</summary>
    public static string PlanOfUrls(Invocation invocation, ListedMember member) =>
        $"Members that join reach it at {string.Join(',', Moved(invocation, member).PeerUrls)}."
        + (invocation.Changed(PeerUrls) ? "" : $" If its address has changed, give --{PeerUrls}.");

    /// <summary>Ends the command if there is an objection.</summary>
    public static void Refuse(Objection? objection)
    {
        if (objection is not null)
        {
            throw new ObjectionException(objection);
        }
    }

    /// <summary>Returns those of the flags that were given, each after a space, and quoted for a shell.</summary>
    public static string Repeat(Invocation invocation, string[] lists, params string[] others)
    {
        // The items of a list are read as CSV.
        static string Item(string text) =>
            text.AsSpan().ContainsAny(",\"") ? $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : text;
        return string.Concat(lists.Concat(others).Where(invocation.Changed).Select(flag =>
            $" --{flag}=" + ShellText.Quote(
                lists.Contains(flag) ? string.Join(',', invocation.List(flag).Select(Item)) : invocation.Text(flag))));
    }

    /// <summary>Adds what the members' ports tell, and takes away the members of <c>--lost</c>.</summary>
    public static async Task<Census> CompleteAsync(Invocation invocation, Census census)
    {
        // A wrong name in --gone needs no check: the member that was meant stays unknown, which is refused.
        if (invocation.List(Lost).FirstOrDefault(name => !census.Members.Any(one => one.IsNamed(name))) is { } unknown)
        {
            throw new ExitException(
                ExitCodes.BadArguments,
                VisibleText.Of($"--{Lost}: {unknown} is none of the members {string.Join(", ", census.Members)}"));
        }

        return (await PeerPorts.ProbeAsync(census, invocation.List(Gone))).Without(invocation.List(Lost));
    }

    /// <summary>Returns the members of a log, with what their ports tell. The log's own member is not asked.</summary>
    public async Task<Census> FindOthersAsync(SurvivorLog log) => (await CompleteAsync(
        invocation,
        new Census(
            log.ClusterId,
            HasQuorum: false,
            [.. log.Members.Select(one => new MemberFate(one, Runs: one.Id == log.MemberId, Last: null))])))
        .With([log]);

    /// <summary>Ends the command unless these are the chosen files, and the others may be left behind.</summary>
    public async Task<Census> CheckAsync(SurvivorLog log, Choice? choice, RecoveryAdvice advice)
    {
        Refuse(choice is null ? null : DirectoryRules.FindMismatch(choice, log));
        var census = await FindOthersAsync(log);
        foreach (var url in census.Members.Where(one => one.Listed.Id != log.MemberId && (one.Runs || IsLost(one)))
            .SelectMany(static one => one.Listed.PeerUrls))
        {
            Refuse(await PeerPorts.IsRecoveredAsync(url, log)
                ? new Objection($"the cluster is recovered already, at {url}", DirectoryRules.Compare(log, advice))
                : null);
        }

        Refuse(DirectoryRules.Judge(census, log, choice?.Compared ?? [], advice));
        return census;
    }

    public Task<SurvivorFiles> ReadAsync() => LookAsync(static recovery => recovery.Read());

    /// <summary>Applies the log in memory, and ends the command if the result falls short of the choice.</summary>
    public async Task<RecoveredMember> TryAsync(Choice? choice)
    {
        var trial = await LookAsync(static recovery => recovery.Try());
        Refuse(choice is null ? null : DirectoryRules.FindShortfall(choice, trial.Revision));
        return trial;
    }

    /// <summary>Puts the old files back, and returns their copy.</summary>
    public Task<string> UndoAsync() => LookAsync(static recovery => recovery.Undo());

    public async Task<RecoveredMember> RecoverAsync(Choice? choice, RecoveryAdvice advice)
    {
        // Members may have come back while the command waited.
        var census = await CheckAsync((await ReadAsync()).Log, choice, advice);
        string[] seen = [.. choice?.Compared ?? [], .. census.Members.Where(IsLost).Select(one => one.Listed.Id)];
        var id = new MemberId(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))) | 1);
        var results = new List<RecoveredMember>();
        await OfflineWork.RunInterruptiblyAsync(invocation, (tools, cancellation) =>
        {
            results.Add(Recovery(tools with { Log = new WarningLog(invocation.Console) }, seen).Run(id, cancellation));
            return Task.CompletedTask;
        });
        var result = results[0];
        invocation.Console.Say(
            $"Recovered {DataDirectory} with all writes up to revision {result.Revision}. It is the only member now, "
            + $"with the ID {id}, and continues at revision {result.NextRevision}. Its earlier files are in "
            + $"{result.Copy}. {RaisedTerm.Advice}.");
        return result;
    }

    private static IReadOnlyList<string> NewPeerUrls(Invocation invocation)
    {
        try
        {
            return invocation.Changed(PeerUrls) ? MemberRecovery.ParsePeerUrls(invocation.Text(PeerUrls)) : [];
        }
        catch (OfflineException problem)
        {
            throw new ExitException(ExitCodes.BadArguments, VisibleText.Of($"--{PeerUrls}: {problem.Message}"));
        }
    }

    private static string Absolute(string path) =>
        Path.TrimEndingDirectorySeparator(Path.GetFullPath(SystemPath.Of(path)));

    private bool IsLost(MemberFate member) => invocation.List(Lost).Any(member.IsNamed);

    private MemberRecovery Recovery(OfflineTools tools, params IReadOnlyList<string> seen) =>
        new(tools, DataDirectory, walDirectory.Length > 0 ? Absolute(walDirectory) : null)
        {
            Bump = invocation.Unsigned(Bump),
            PeerUrls = NewPeerUrls(invocation),
            Seen = seen,
        };

    // A signal ends the process as usual.
    private async Task<T> LookAsync<T>(Func<MemberRecovery, T> look)
    {
        var results = new List<T>();
        await OfflineWork.RunAsync(invocation, tools => results.Add(look(Recovery(tools))));
        return results[0];
    }
}
