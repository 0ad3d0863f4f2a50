using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Doctor.Stopped;

namespace Netcd.Doctor.Survivors;

/// <summary>Who is left of a cluster, and whose log is the best to rebuild it from.</summary>
/// <param name="ClusterId">Empty if it is unknown.</param>
/// <param name="HasQuorum">Whether a linearizable read has succeeded.</param>
/// <param name="Members">All members; none if nobody has listed them.</param>
public sealed record Census(string ClusterId, bool HasQuorum, IReadOnlyList<MemberFate> Members)
{
    /// <summary>If false, nobody has listed the members, so nothing can be decided.</summary>
    public bool IsListed { get; init; } = true;

    public IReadOnlyList<MemberFate> Survivors => [.. Members.Where(static one => one.Survives)];

    public int Voters => Members.Count(static one => !one.Listed.IsLearner);

    public int Quorum => (Voters / 2) + 1;

    /// <summary>Whether the survivors would elect a leader if they all ran and reached each other.</summary>
    public bool CouldHaveQuorum => Survivors.Count(static one => !one.Listed.IsLearner) >= Quorum;

    /// <summary>The survivors whose logs must be read before they can be compared.</summary>
    public IReadOnlyList<MemberFate> Unread =>
        Survivors.Count > 1 ? [.. Survivors.Where(static one => one.Last is null)] : [];

    /// <summary>
    /// The survivors, the best first. Raft's voters compare logs in this way (section 5.4.1 of the paper). The commit
    /// index would mislead: a follower learns of a commit after the client.
    /// </summary>
    public IReadOnlyList<MemberFate> Ranking =>
    [
        .. Survivors.OrderByDescending(static one => one.Last?.Term).ThenByDescending(static one => one.Last?.Index)
            .ThenBy(static one => one.Listed.IsLearner).ThenBy(static one => one.Listed.Name, StringComparer.Ordinal),
    ];

    /// <summary>Says why the first of the <see cref="Ranking"/> is the best.</summary>
    public string Reason => Ranking switch
    {
        [var only] => $"{only} is the only survivor.",
        [var best, var next, ..] when best.Last == next.Last =>
            $"{best} and {next} have the same log, and no survivor has a newer one.",
        [var best, var next, ..] when best.Last?.Term != next.Last?.Term =>
            $"{best} has the best log: it ends in term {best.Last?.Term}, that of {next} in term {next.Last?.Term}.",
        [var best, var next, ..] =>
            $"{best} has the best log: it has all entries of {next}, and {best.Last?.Index - next.Last?.Index} more.",
        _ => "No member survives.",
    };

    /// <param name="observations">What the members have answered.</param>
    /// <param name="stored">The members as a survivor's files list them, for the case that no member answers.</param>
    public static Census Of(Observations observations, IReadOnlyList<ListedMember> stored)
    {
        var view = new ClusterView(observations, CommandText.Plain);
        var clusterId = view.ClusterId is { Length: > 0 } known
            ? known
            : observations.PeerPorts.FirstOrDefault(static port => port.ClusterId.Length > 0)?.ClusterId ?? "";
        var members = view.HasMemberList || stored.Count == 0 ? view.Members.Select(static one => one.Listed) : stored;
        return new Census(clusterId, view.HasQuorum, [.. members.Select(FateOf)])
        {
            IsListed = view.HasMemberList || stored.Count > 0,
        };

        MemberFate FateOf(ListedMember member) =>
            new(member, view.Members.Any(seen => seen.Id == member.Id && seen.Runs), LastOf(view, member.Id));
    }

    /// <summary>Adds what files have shown. A running member's own answer is newer than that.</summary>
    public Census With(IEnumerable<SurvivorLog> logs) => logs.Aggregate(this, static (census, log) => census with
    {
        Members = census.Members.Any(one => one.Listed.Id == log.MemberId)
            ? [.. census.Members.Select(one =>
                one.Listed.Id == log.MemberId ? one with { Last = one.Last ?? log.Last } : one)]
            : [.. census.Members, new MemberFate(new ListedMember(log.MemberId, "", [], [], true), false, log.Last)],
    });

    /// <summary>Counts members as running, because their peer ports accept connections.</summary>
    public Census WithRunning(IReadOnlyCollection<string> ids) =>
        this with { Members = [.. Members.Select(one => one with { Runs = one.Runs || ids.Contains(one.Listed.Id) })] };

    /// <summary>Counts members as lost, whatever was seen of them.</summary>
    public Census Without(IReadOnlyList<string> names) => this with
    {
        Members = [.. Members.Select(one => names.Any(one.IsNamed) ? new MemberFate(one.Listed, false, null) : one)],
    };

    // Only netcd tells where its log ends.
    private static LogPosition? LastOf(ClusterView view, string id) =>
        view.Answering.FirstOrDefault(one => one.Id == id) is { } member
        && member.Metric(MetricNames.LastIndex) is >= 0 and var index
        && member.Metric(MetricNames.LastTerm) is >= 0 and var term
            ? new LogPosition((ulong)index, (ulong)term)
            : null;
}
