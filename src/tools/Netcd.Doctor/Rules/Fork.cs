using Netcd.Doctor.Cluster;
using Netcd.Doctor.Results;
using Netcd.Doctor.Survivors;

namespace Netcd.Doctor.Rules;

/// <summary>Two groups of members that are at different revisions, so that either may have the wanted data.</summary>
/// <remarks>
/// Neither a majority nor the number of keys shows which. Two of three members may have been restored from an old
/// backup, and a restore can raise the revision. Only equal hashes prove that one history contains the other.
/// </remarks>
internal sealed class Fork(ClusterView cluster, List<AnsweringMember> few, List<AnsweringMember> rest)
{
    /// <summary>Null unless one group has all writes of the other.</summary>
    public string? Summary => IsPartOf(few, rest) ? Lacks(few, rest) : IsPartOf(rest, few) ? Lacks(rest, few) : null;

    /// <summary>Returns null if these members are at the revision of the other voters.</summary>
    public static Fork? Of(ClusterView cluster, List<AnsweringMember> few) =>
        cluster.Answering.Except(few).Where(static one => one.Member.IsVoter).ToList() is var rest
        && few.Exists(one => rest.Exists(other => IsAhead(one, other) || IsAhead(other, one)))
            ? new Fork(cluster, few, rest)
            : null;

    /// <summary>In a busy cluster this may be chance, which only makes the advice more careful.</summary>
    public static bool IsAhead(AnsweringMember member, AnsweringMember other) =>
        member.FirstStatus.Revision > other.FirstStatus.Revision && member.Status.Revision > other.Status.Revision;

    /// <summary>Saves both groups, and then gives the way to keep each. One that loses no key comes first.</summary>
    public Remedy[] Ways()
    {
        var (one, other) = (Newest(few), Newest(rest));
        Remedy[] comparison = !GivesSnapshot(one) ? [] :
        [
            DataRules.Save(cluster, one),
            new("List the keys that differ.", $"etcdutl diff --from={File(other)} --to={File(one)} --keys-only"),
        ];

        // A replacement would delete the only copy of its writes. A restore moves the directories aside.
        var keepRest = rest.Count < cluster.Quorum || (!GivesSnapshot(one) && IsAhead(one, other))
            ? Restore(rest, few)
            : Advice.Replace(cluster, [.. few.Select(static one => one.Member)], Condition(rest, few));
        return
        [
            new($"Stop the clients, and save the data of {other}.", Advice.Snapshot(cluster, other.Seen)),
            .. comparison,
            .. IsPartOf(rest, few) ? Restore(few, rest).Concat(keepRest) : keepRest.Concat(Restore(few, rest)),
        ];
    }

    private static AnsweringMember Newest(List<AnsweringMember> group) =>
        group.OrderBy(static one => (one.Status.Revision, GivesSnapshot(one))).Last();

    private static bool GivesSnapshot(AnsweringMember member) => member.Member.IsVoter && !DataRules.IsDamaged(member);

    private static string File(AnsweringMember member) => CommandText.Quote(Advice.SnapshotName(member.Seen));

    // Each has had no write since the revision at which its hash equals the other's.
    private static bool IsPartOf(List<AnsweringMember> group, List<AnsweringMember> other) => group.TrueForAll(one =>
        one.Seen.Hash is { } hash && hash == Newest(other).Seen.Hash && hash.Revision == one.Status.Revision);

    private static string Lacks(List<AnsweringMember> behind, List<AnsweringMember> ahead) =>
        $"The members' data differs: {Phrases.Subject(behind, "lacks", "lack")} the writes after revision "
        + $"{behind[0].Status.Revision} that {Phrases.Subject(ahead, "has", "have")}.";

    private string Condition(List<AnsweringMember> kept, List<AnsweringMember> lost) =>
        $"If you keep the data of {Phrases.List(kept)}, you lose "
        + (IsPartOf(lost, kept) ? $"no key that {Phrases.Subject(lost, "has", "have")}"
            : IsPartOf(kept, lost) ? $"all writes after revision {kept[0].Status.Revision}"
            : $"the writes that only {Phrases.Subject(lost, "has", "have")}")
        + (cluster.Members.Where(static one => one.Status is null).ToList() is [_, ..] unseen
            ? $". {Phrases.List(unseen)} could not be asked, and may have more: keep every data directory" : "")
        + ". To do that";

    // A replaced member would get the leader's data, or a log without the keys.
    private Remedy[] Restore(List<AnsweringMember> kept, List<AnsweringMember> lost) =>
        Newest(kept) is var source && GivesSnapshot(source)
            ?
            [
                .. RecoveryAdvice.Restore(
                    $"{Condition(kept, lost)}, copy {Advice.SnapshotName(source.Seen)} to all machines",
                    cluster.Members.Select(static one => one.Listed),
                    cluster.ClusterId,
                    $"--from={File(source)}"),
            ]
            :
            [
                new Remedy($"{Condition(kept, lost)}, stop {source}, and restore all members from its data directory.")
                    .Stops(cluster, source.Member),
            ];
}
