using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>Whether the members hold the same data.</summary>
internal static class DataRules
{
    private const string Subject = "the hash";

    public static IEnumerable<RuleResult> Equality(ClusterView cluster)
    {
        var alarms = cluster.Answering.SelectMany(static one => one.Status.Alarms)
            .Where(static alarm => alarm.Kind == RaisedAlarm.Corrupt).Select(static alarm => alarm.MemberId)
            .Distinct(StringComparer.Ordinal).ToList();
        var compared = Comparable(cluster);
        var sides = compared.GroupBy(static one => one.Seen.Hash?.Hash).OrderByDescending(static one => one.Count())
            .ToList();
        var lacking = cluster.Answering.SelectMany(one => Lacking(cluster, one)).ToList();
        if (alarms.Count > 0 || sides.Count > 1 || lacking.Count > 0)
        {
            // Only a quorum that agrees shows which side is wrong.
            List<AnsweringMember> wrong = sides is [var most, _, ..] && most.Count() >= cluster.Quorum
                ? [.. compared.Except(most)]
                : [];
            yield return new Finding(
                alarms.Count > 0 ? "corrupt" : "unequal-data",
                Severity.Critical,
                (wrong.Count > 0 ? $"The data of {Phrases.List(wrong)} differs from that of the other members."
                    : sides.Count > 1 || lacking.Count > 0 ? "The members' data differs."
                    : "A member found that the members' data differs.")
                + (alarms.Count > 0 ? " The CORRUPT alarm is raised." : ""))
            {
                Evidence =
                [
                    .. alarms.Select(
                    id => id == "0" ? "The alarm names no member." : $"The alarm names {cluster.NameOf(id)}."),
                    .. sides.Select(
                    static side => $"{Phrases.Subject([.. side], "has", "have")} the hash {side.Key} at "
                        + $"revision {side.First().Seen.Hash?.Revision}."),
                    .. lacking,
                ],
                Consequence = alarms.Count > 0
                    ? "The cluster refuses writes while the alarm is raised."
                    : "Clients get different answers from different members.",
                Next = Cure(cluster, wrong, hasAlarm: alarms.Count > 0),
            };
        }

        var others = cluster.Answering.Except(compared).Where(static one => one.Status.ClusterId.Length > 0);
        foreach (var skipped in CoverageRules.Skipped(cluster.Members.Count > 1 ? others : [], Subject, Reason))
        {
            yield return skipped;
        }
    }

    // Releases disagree about deletions at the very revision of a compaction.
    private static List<AnsweringMember> Comparable(ClusterView cluster) => cluster.Answering
        .SelectMany(static one => one.Seen.Hash is { } hash ? [(Member: one, Hash: hash)] : NoHashes)
        .GroupBy(static one => (
            one.Hash.Revision,
            one.Hash.CompactRevision,
            one.Hash.Revision == one.Hash.CompactRevision ? one.Member.Status.Version : ""))
        .Where(static same => same.Count() > 1).MaxBy(static same => same.Count())
        ?.Select(static one => one.Member).ToList() ?? [];

    private static (AnsweringMember Member, HashSample Hash)[] NoHashes => [];

    // The same entries give the same revision. This needs no hash, so it works for a store of any size.
    private static IEnumerable<string> Lacking(ClusterView cluster, AnsweringMember member) => cluster.Answering
        .Where(other => member.Status.ClusterId.Length > 0 && other.Status.ClusterId.Length > 0
            && member.Status.At - other.FirstStatus.At >= 1 && member.Status.Revision > 0
            && member.Status.AppliedIndex >= other.FirstStatus.CommittedIndex
            && member.Status.Revision < other.FirstStatus.Revision
            && member.Status.Revision == member.FirstStatus.Revision)
        .Take(1).Select(other => $"{member} is at revision {member.Status.Revision} after entry "
            + $"{member.Status.AppliedIndex}, but {other} was at revision {other.FirstStatus.Revision} after entry "
            + $"{other.FirstStatus.CommittedIndex}.");

    private static string Reason(AnsweringMember member) => member.Seen.HashFailure switch
    {
        { Kind: FailureKind.TooCostly } failure =>
            $"{failure.Text}. Add --hashes --command-timeout=1m",
        { Kind: FailureKind.Silent } => "no answer in time; raise --command-timeout",
        { } failure => CoverageRules.Reason(failure),
        null => "no other member gave a hash for the same revisions",
    };

    private static Remedy[] Cure(ClusterView cluster, List<AnsweringMember> wrong, bool hasAlarm) =>
    [
        .. wrong.Count > 0
            ? Advice.Replace(cluster, [.. wrong.Select(static one => one.Member)], "Keep a copy of its directory. Then")
            :
            [
                new Remedy(
                    "Compare the hashes. If most members agree, replace the others.",
                    cluster.Etcdctl("endpoint hashkv --cluster")),
                new Remedy("If not, copy every data directory, decide which is right, and restore from that."),
            ],
        .. hasAlarm
            ? [new Remedy("When all hashes agree, disarm the alarm.", cluster.Etcdctl("alarm disarm"))]
            : Array.Empty<Remedy>(),
    ];
}
