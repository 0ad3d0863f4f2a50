using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor;

/// <summary>Judges observations of a cluster. The result depends on nothing else, not even on the clock.</summary>
public static class ClusterDoctor
{
    // A cause comes before its effects, because the first finding of the highest severity is the verdict.
    private static readonly Func<ClusterView, IEnumerable<RuleResult>>[] Rules =
    [
        IdentityRules.DifferentClusters,
        IdentityRules.DifferentVoters,
        DataRules.CorruptAlarm,
        QuorumRules.LostQuorum,
        SpaceRules.NoSpaceAlarm,
        ReachRules.Endpoints,
        ReachRules.Members,
        QuorumRules.CutOff,
        MembershipRules.NeverStarted,
        MembershipRules.Behind,
        MembershipRules.Learners,
        MembershipRules.EvenVoters,
        MembershipRules.Versions,
        SpaceRules.Fragmentation,
    ];

    public static Diagnosis Judge(Observations observations, CommandText commands)
    {
        var cluster = new ClusterView(observations, commands);
        return new Diagnosis(Rules.SelectMany(rule => rule(cluster)), Healthy(cluster))
        {
            Facts = [.. cluster.Members.Select(Describe)],
        };
    }

    private static string Healthy(ClusterView cluster) => cluster.Members.Count == 1
        ? "The only member answers, and no check found a problem."
        : $"All {cluster.Members.Count} members answer, and no check found a problem.";

    private static string Describe(MemberView member) => $"{member} ({member.Id}): " + member.Status switch
    {
        null => member.HasNeverStarted ? "never started" : $"no answer at {member.Endpoint}",
        var status => $"{RoleOf(status)} at {member.Endpoint}, version {status.Version}, "
            + $"{Phrases.Bytes(status.SizeBytes)}, entry {status.AppliedIndex}",
    };

    private static string RoleOf(StatusSample status) => status switch
    {
        { IsLeader: true } => "leader",
        { IsLearner: true } => "learner",
        { HasLeader: true } => "follower",
        _ => "without a leader",
    };
}
