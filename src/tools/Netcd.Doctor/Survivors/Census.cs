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

    public IReadOnlyList<SampleVerdict> Verdicts { get; init; } = [];

    /// <summary>The alarms that any survivor knows. One that is behind may not have heard of the newest.</summary>
    public IReadOnlyList<RaisedAlarm> Alarms =>
        [.. Members.SelectMany(static one => one.State?.Alarms ?? []).Distinct()];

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
    /// index would mislead: a follower learns of a commit after the client. Members with damaged data come last.
    /// </summary>
    public IReadOnlyList<MemberFate> Ranking =>
    [
        .. Survivors.OrderBy(IsCorrupt)
            .ThenByDescending(static one => one.Last?.Term).ThenByDescending(static one => one.Last?.Index)
            .ThenBy(one => Alarms.Any(alarm => alarm.MemberId == one.Listed.Id))
            .ThenBy(static one => one.Listed.IsLearner).ThenBy(static one => one.Listed.Name, StringComparer.Ordinal),
    ];

    /// <summary>Says why the first of the <see cref="Ranking"/> is the best.</summary>
    public string Reason => Ranking switch
    {
        [var only] => $"{only} is the only survivor.",
        [var best, var next, ..] when IsCorrupt(next) && !IsCorrupt(best) =>
            $"{best} is the only survivor that the CORRUPT alarm does not name.",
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

        MemberFate FateOf(ListedMember member) => view.Answering.FirstOrDefault(one => one.Id == member.Id) is { } own
            ? new(member, Runs: true, LastOf(own))
            {
                Live = StateOf(own),
                Endpoint = own.Member.Endpoint,
                HasQuorum = own.Member.HasQuorum,
            }
            : new(member, view.Members.Any(seen => seen.Id == member.Id && seen.Runs), Last: null);
    }

    public MemberFate? Find(string id) => Members.FirstOrDefault(one => one.Listed.Id == id);

    public bool IsCorrupt(MemberFate member) => Alarms.Contains(new RaisedAlarm(RaisedAlarm.Corrupt, member.Listed.Id));

    /// <summary>
    /// Adds what files have shown. A running member's own answer is newer than that, and of two reports of one member,
    /// the one with the later end counts, or else the one that was given later.
    /// </summary>
    public Census With(IEnumerable<SurvivorLog> logs) => logs.OrderBy(static one => (one.Last.Term, one.Last.Index))
        .Reverse().DistinctBy(static one => one.MemberId).Aggregate(this, static (census, log) => census with
        {
            Members = census.Find(log.MemberId) is { } known
                ? [.. census.Members.Select(one => one == known ? WithLog(one, log) : one)]
                : [.. census.Members, WithLog(new(new ListedMember(log.MemberId, "", [], [], true), false, null), log)],
        });

    /// <summary>Counts the member that an interrupted run has chosen, and has had stopped, as a survivor.</summary>
    public Census WithChosen(Choice earlier) => this with
    {
        Members =
        [
            .. Members.Select(one => one.Listed.Id != earlier.MemberId
                ? one
                : one with { Chosen = earlier, Last = earlier.Last.Term > 0 ? earlier.Last : null }),
        ],
    };

    /// <summary>Notes that a member may have been recovered since its report was made.</summary>
    public Census WithRecovered(string id) =>
        Find(id)?.Stored is { } log ? With([log with { IsRecovered = true }]) : this;

    /// <summary>Notes why members may run although they do not answer, unless the operator knows better.</summary>
    /// <param name="doubts">The reasons, by ID.</param>
    /// <param name="gone">The names or IDs of members that are switched off.</param>
    public Census WithDoubts(IReadOnlyDictionary<string, string> doubts, IReadOnlyList<string> gone) => this with
    {
        Members =
        [
            .. Members.Select(one =>
                one with { Doubt = gone.Any(one.IsNamed) ? "" : doubts.GetValueOrDefault(one.Listed.Id, "") }),
        ],
    };

    /// <summary>Counts members as running, because their peer ports accept connections.</summary>
    public Census WithRunning(IReadOnlyCollection<string> ids) =>
        this with { Members = [.. Members.Select(one => one with { Runs = one.Runs || ids.Contains(one.Listed.Id) })] };

    /// <summary>Counts members as lost, whatever was seen of them.</summary>
    public Census Without(IReadOnlyList<string> names) => this with
    {
        Members = [.. Members.Select(one => names.Any(one.IsNamed) ? new MemberFate(one.Listed, false, null) : one)],
    };

    // A report is outdated if its member has applied more since.
    private static MemberFate WithLog(MemberFate member, SurvivorLog log) => member with
    {
        Last = member.Last ?? (member.Live?.AppliedMin > log.Last.Index ? null : log.Last),
        Stored = log,
    };

    // A status is not one moment, so its indexes say something of its revision only while that stands still.
    private static AppliedState StateOf(AnsweringMember member)
    {
        var (first, last) = (member.FirstStatus, member.Status);
        var isSteady = !ReferenceEquals(first, last) && first.Revision == last.Revision;
        return new AppliedState(
            isSteady ? (ulong)first.AppliedIndex : 0,
            isSteady ? (ulong)Math.Max(last.CommittedIndex, last.AppliedIndex) : ulong.MaxValue,
            last.Revision)
        {
            Alarms = last.Alarms,
        };
    }

    // Only netcd tells where its log ends. If the log has lost its end, the database is newer, and only the files tell.
    private static LogPosition? LastOf(AnsweringMember member) =>
        member.Metric(MetricNames.LastIndex) is >= 0 and var index && index >= member.FirstStatus.AppliedIndex
        && member.Metric(MetricNames.LastTerm) is >= 0 and var term
            ? new LogPosition((ulong)index, (ulong)term)
            : null;
}
