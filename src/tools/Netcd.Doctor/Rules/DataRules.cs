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
        var learners = cluster.Answering.Where(one => IsUnequalLearner(cluster, one)).ToList();
        if (alarms.Count > 0 || sides.Count > 1 || lacking.Count > 0 || learners.Count > 0)
        {
            var agreeing = (sides.Count > 1 ? sides[0] : cluster.Answering.Except(learners))
                .Where(one => one.Member.IsVoter && !Lacking(cluster, one).Any()).ToList();
            var odd = agreeing.Count >= cluster.Quorum
                ? cluster.Answering.Except(agreeing).Where(one => learners.Contains(one)
                    || Lacking(cluster, one).Any() || sides.Skip(1).Any(side => side.Contains(one))).ToList()
                : cluster.Answering.Where(one => lacking.Count > 0 && !Lacking(cluster, one).Any()).ToList();
            var fork = Fork.Of(cluster, odd);
            yield return new Finding(
                alarms.Count > 0 ? "corrupt" : "unequal-data",
                Severity.Critical,
                (fork?.Summary ?? (odd.Count > 0
                    ? $"The data of {Phrases.List(odd)} differs from that of the other members."
                    : sides.Count > 1 || lacking.Count > 0 ? "The members' data differs."
                    : "A member found that the members' data differs."))
                + (alarms.Count > 0 ? " The CORRUPT alarm is raised." : ""))
            {
                Evidence =
                [
                    .. alarms.Select(
                    id => id == "0" ? "The alarm names no member." : $"The alarm names {cluster.NameOf(id)}."),
                    .. sides.Select(
                    static side => $"{Phrases.Subject([.. side], "has", "have")} the hash {side.Key} at "
                        + $"revision {side.First().Seen.Hash?.Revision}."),
                    .. learners.Select(static one =>
                        $"The learner {one} has other keys or values at revision {one.Seen.Checksum?.Revision}."),
                    .. fork is null ? lacking : cluster.Answering.Select(Holdings),
                ],
                Consequence = alarms.Count > 0
                    ? "The cluster refuses writes while the alarm is raised."
                    : "Clients get different answers from different members.",
                Next =
                [
                    .. fork?.Ways() ?? Cure(cluster, agreeing.Count >= cluster.Quorum ? odd : []),
                    .. alarms.Count > 0
                        ? [new Remedy("When all hashes agree, disarm the alarm.", cluster.Etcdctl("alarm disarm"))]
                        : Array.Empty<Remedy>(),
                ],
            };
        }

        var others = cluster.Answering.Except(compared).Where(one => one.Status.ClusterId.Length > 0
            && !IsDamaged(one) && ChecksumFor(cluster, one) is null
            && (cluster.Members.Count > 1 || one.Seen.HashFailure is not null));
        foreach (var skipped in CoverageRules.Skipped(others, Subject, Reason))
        {
            yield return skipped with { IsEssential = true };
        }
    }

    public static bool IsUnequalLearner(ClusterView cluster, AnsweringMember member) =>
        ChecksumFor(cluster, member) is { } expected && expected != member.Seen.Checksum;

    public static Remedy Save(ClusterView cluster, AnsweringMember member) =>
        new($"Save the data of {member}.", Advice.Snapshot(cluster, member.Seen));

    public static bool IsDamaged(AnsweringMember member) => member.Seen.HashFailure?.Kind == FailureKind.Damaged;

    // What a voter has at the revision of a learner's checksum.
    private static HashSample? ChecksumFor(ClusterView cluster, AnsweringMember learner) => cluster.Answering
        .Where(one => learner.Status.IsLearner && !one.Status.IsLearner).Select(static one => one.Seen.Checksum)
        .FirstOrDefault(one => one is not null && one.Revision == learner.Seen.Checksum?.Revision);

    private static string Holdings(AnsweringMember member) => $"{member} is at revision {member.Status.Revision}"
        + (member.Metric(MetricNames.Keys) is { } keys ? $", and has {Phrases.Count(keys, "key")}." : ".");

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
            && member.Status.SecondsAfter(other.FirstStatus) >= 1 && member.Status.Revision > 0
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

    // A learner gives no snapshot.
    private static Remedy[] Cure(ClusterView cluster, List<AnsweringMember> wrong) => wrong.Count > 0
        ?
        [
            .. wrong.Where(static one => one.Member.IsVoter).Select(one => Save(cluster, one)),
            .. Advice.Replace(cluster, [.. wrong.Select(one => one.Member)], "Keep a copy of its directory. Then"),
        ]
        :
        [
            .. cluster.Answering.Where(static one => one.Member.IsVoter).Select(one => Save(cluster, one)),
            new("Compare the hashes.", cluster.Etcdctl("endpoint hashkv --cluster")),
            new("Decide which data is right, and restore every member from it. A majority can be wrong."),
        ];
}
