using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Doctor.Rules;

namespace Netcd.Doctor;

/// <summary>Judges observations of a cluster. The result depends on nothing else, not even on the clock.</summary>
public static class ClusterDoctor
{
    // A cause comes before its effects, because the first finding of the highest severity is the verdict.
    private static readonly Func<ClusterView, IEnumerable<RuleResult>>[] Rules =
    [
        CertificateRules.Refused,
        CertificateRules.OfPeers,
        PeerPortRules.WrongScheme,
        IdentityRules.DifferentClusters,
        IdentityRules.DifferentVoters,
        QuorumRules.LostQuorum,
        DataRules.Equality,
        SpaceRules.Quota,
        QuorumRules.StalledWrites,
        ReachRules.Defragmenting,
        ReachRules.Endpoints,
        ReachRules.Members,
        MembershipRules.NeverStarted,
        DiskRules.SlowSyncs,
        NetworkRules.RoundTrips,
        QuorumRules.CutOff,
        MembershipRules.Behind,
        TimingRules.LeaderChanges,
        TimingRules.SlowWrites,
        LoadRules.OpenFiles,
        LoadRules.SlowWatchers,
        LoadRules.HotKeys,
        CertificateRules.Expiry,
        TimingRules.Clocks,
        SpaceRules.NoCompaction,
        SpaceRules.Fragmentation,
        MembershipRules.Learners,
        MembershipRules.EvenVoters,
        MembershipRules.Versions,
        PeerPortRules.Open,
        CoverageRules.Essentials,
        CoverageRules.Logins,
        CoverageRules.Metrics,
        BackupRules.Recent,
    ];

    public static Diagnosis Judge(Observations observations, CommandText commands)
    {
        var cluster = new ClusterView(observations, commands);
        return new Diagnosis(Rules.SelectMany(rule => rule(cluster)), Healthy(cluster))
        {
            Facts = [.. cluster.Members.Select(Describe), .. ClientFacts.Busiest(cluster)],
        };
    }

    private static string Healthy(ClusterView cluster) => cluster.Members.Count == 1
        ? "The only member answers, and no check found a problem."
        : $"All {cluster.Members.Count} members answer, and no check found a problem.";

    private static string Describe(MemberView member) =>
        (member.Listed.Name.Length > 0 ? $"{member} ({member.Id}): " : $"{member}: ") + StateOf(member);

    private static string StateOf(MemberView member) => member.Status switch
    {
        null => member.Seen is null ? "has not joined" : $"no answer at {member.Endpoint}",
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
