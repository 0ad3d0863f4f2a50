using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Doctor.Rules;

namespace Netcd.Doctor.Stopped;

/// <summary>Problems of a member whose files the start accepts.</summary>
internal static class StateRules
{
    public static IEnumerable<RuleResult> Removed(DirectoryObservations seen)
    {
        if (seen.Started is { IsRemoved: true })
        {
            yield return new Finding("removed", Severity.Critical, "This member was removed from its cluster.")
            {
                Evidence = [$"Its own files, or its log, say that {seen.Log?.MemberId} was removed."],
                Consequence = "It cannot serve again with this data, not even with --force-new-cluster.",
                Next = [DirectoryAdvice.Add(seen)],
            };
        }
    }

    /// <summary>For the only voter this is an obstacle.</summary>
    public static IEnumerable<RuleResult> LogBehind(DirectoryObservations seen)
    {
        if (seen is not { Started: not null, Log.Last.Index: var last, Database.Applied.Index: var applied }
            || applied <= last)
        {
            yield break;
        }

        Finding Behind(Severity severity, string consequence, params Remedy[] next) =>
            new("log-behind", severity, "The log is older than the database.")
            {
                Evidence = [$"The log ends at entry {last}, but the database has applied entry {applied}."],
                Consequence = consequence,
                Next = next,
            };

        yield return seen.Members.Count == 0
            ? Behind(
                Severity.Critical,
                "The log lists no members, so this one starts without knowing its cluster.",
                DirectoryAdvice.RecoverFromLog(seen, "If you have no complete copy of the log"))
            : Behind(
                Severity.Warning,
                "The member depends on the others to send the missing entries again.",
                new Remedy("Before you start it, check that the others accept writes.", "etcdctl doctor"));
    }

    public static IEnumerable<RuleResult> CorruptAlarm(DirectoryObservations seen)
    {
        if (Alarms(seen, RaisedAlarm.Corrupt) is { Count: > 0 } evidence)
        {
            yield return new Finding(
                "corrupt", Severity.Critical, "The CORRUPT alarm is raised: the members' data differs.")
            {
                Evidence = evidence,
                Consequence = "The cluster refuses all reads and writes, unless the alarm was disarmed since the stop.",
                Next =
                [
                    new(
                        "Start the program that ran before, and find the member whose hash differs.",
                        "etcdctl endpoint hashkv --cluster"),
                    new("Replace that member. Then disarm the alarm.", DirectoryAdvice.Etcdctl("alarm disarm", seen)),
                ],
            };
        }
    }

    public static IEnumerable<RuleResult> NoSpaceAlarm(DirectoryObservations seen)
    {
        if (seen.Started is { } state && Alarms(seen, RaisedAlarm.NoSpace) is { Count: > 0 } evidence)
        {
            yield return new Finding(
                "no-space", Severity.Critical, "The database is full: the NOSPACE alarm is raised.")
            {
                Evidence = [.. evidence, Sizes(state)],
                Consequence = "The cluster refuses writes. While an alarm is raised, members that run different "
                    + "programs can drift apart, so disarm it before you change the program.",
                Next =
                [
                    new("Start the program that ran before, and free space.", DirectoryAdvice.Etcdctl("reclaim", seen)),
                ],
            };
        }
    }

    public static IEnumerable<RuleResult> Voters(DirectoryObservations seen)
    {
        if (seen.VoterDifferences.Count > 0)
        {
            yield return new Finding("voters-differ", Severity.Warning, "The listed voters and raft's voters differ.")
            {
                Evidence = seen.VoterDifferences,
                Consequence = "netcd settles this as described. Other members may still count a different quorum.",
                Next = [new("After the start, compare the members' lists.", "etcdctl doctor")],
            };
        }
    }

    public static IEnumerable<RuleResult> Fragmentation(DirectoryObservations seen)
    {
        if (seen.Started is { } state && state.SizeBytes - state.InUseBytes is >= SpaceRules.FreeBytesMax and var free
            && free > state.SizeBytes * SpaceRules.FreeShareMax && Alarms(seen, RaisedAlarm.NoSpace).Count == 0
            && seen.DatabaseProblems is [])
        {
            yield return new Finding("fragmentation", Severity.Warning, "The database is mostly free pages.")
            {
                Evidence = [Sizes(state)],
                Consequence = "Free pages count against the quota, and make backups and snapshots larger.",
                Next =
                [
                    new(
                        "Defragment it now, as the user that the member runs as.",
                        DirectoryAdvice.Etcdutl("defrag", seen with { WalDirectory = null })),
                ],
            };
        }
    }

    private static List<string> Alarms(DirectoryObservations seen, string kind) =>
    [
        .. (seen.Started?.Alarms ?? []).Where(alarm => alarm.Kind == kind).Select(alarm => alarm.MemberId switch
        {
            "0" => "The alarm names no member.",
            var id when id == seen.Log?.MemberId => "The alarm names this member.",
            var id => $"The alarm names member {id}.",
        }),
    ];

    private static string Sizes(StartedState state) =>
        $"The file has {Phrases.Bytes(state.SizeBytes)}, of which {Phrases.Bytes(state.InUseBytes)} are in use.";
}
