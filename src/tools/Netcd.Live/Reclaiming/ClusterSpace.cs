namespace Netcd.Live.Reclaiming;

/// <summary>The members and alarms of a cluster at one moment.</summary>
public sealed record ClusterSpace(ulong ClusterId, IReadOnlyList<MemberSpace> Members)
{
    /// <summary>The ids with a NOSPACE alarm. An alarm outlives its member.</summary>
    public IReadOnlyList<ulong> NoSpaceAlarms { get; init; } = [];

    /// <summary>Why nothing may be changed; null if the cluster can be worked on.</summary>
    public ReclaimObstacle? Refusal { get; init; }

    public long Revision => Members.Select(static member => member.Revision).DefaultIfEmpty().Max();

    public bool HasAlarm => NoSpaceAlarms.Count > 0;

    /// <summary>The healthy voters, with the leader last.</summary>
    public IReadOnlyList<MemberSpace> Voters =>
        [.. Members.Where(static member => member.IsHealthyVoter).OrderBy(static member => member.IsLeader)];

    public int Quorum => (Members.Count(static member => !member.IsLearner) / 2) + 1;
}
