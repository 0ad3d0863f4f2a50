using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Doctor.Rules;
using Netcd.Doctor.Witnesses;

namespace Netcd.Doctor;

/// <summary>Judges observations of a cluster. The result depends on nothing else, not even on the clock.</summary>
public static class ClusterDoctor
{
    // A cause comes before its effects, because the first finding of the highest severity is the verdict.
    private static readonly Func<ClusterView, IEnumerable<RuleResult>>[] Rules =
    [
        NodeRules.Causes,
        CertificateRules.Refused,
        Connections,
        IdentityRules.DifferentVoters,
        WitnessRules.FullDisks,
        QuorumRules.LostQuorum,
        DamageRules.Databases,
        WitnessRules.Waiting,
        DataRules.Equality,
        SpaceRules.Quota,
        QuorumRules.StalledWrites,
        ReachRules.Defragmenting,
        SilenceRules.Descriptors,
        ReachRules.Endpoints,
        ClientPortRules.LocalUrls,
        ReachRules.Members,
        MembershipRules.NeverStarted,
        DamageRules.Disks,
        DiskRules.SlowSyncs,
        NetworkRules.RoundTrips,
        QuorumRules.CutOff,
        LinkRules.MissingLinks,
        MembershipRules.Behind,
        TimingRules.LeaderChanges,
        TimingRules.SlowWrites,
        LoadRules.OpenFiles,
        LoadRules.SlowWatchers,
        LoadRules.HotKeys,
        ClientFacts.Heavy,
        LimitRules.BadFiles,
        LimitRules.Near,
        LimitRules.Runaway,
        LimitRules.Differences,
        CertificateRules.Expiry,
        TimingRules.Clocks,
        SpaceRules.NoCompaction,
        SpaceRules.Fragmentation,
        MembershipRules.Learners,
        MembershipRules.EvenVoters,
        MembershipRules.Versions,
        ClientPortRules.Gateway,
        PeerPortRules.Open,
        SecretRules.PlainText,
        CoverageRules.Essentials,
        CoverageRules.LateMembers,
        CoverageRules.Quota,
        CoverageRules.FailedHashes,
        CoverageRules.Logins,
        CoverageRules.Metrics,
        CoverageRules.FreeSpace,
        BackupRules.Recent,
        static cluster => cluster.Observations.Node is { } node ? NodeRules.Log(cluster, node) : [],
    ];

    /// <param name="observations">What was seen.</param>
    /// <param name="commands">Writes the recommended commands.</param>
    /// <param name="accepted">The rules whose warnings the operator knows of.</param>
    public static Diagnosis Judge(
        Observations observations, CommandText commands, IReadOnlyCollection<string>? accepted = null)
    {
        var cluster = new ClusterView(observations, commands);
        return new Diagnosis(Rules.SelectMany(rule => rule(cluster)), Healthy(cluster), accepted)
        {
            Facts = [.. cluster.Members.Select(Describe), .. ClientFacts.Busiest(cluster)],
        }.Fit(commands.Control);
    }

    private static IEnumerable<RuleResult> Connections(ClusterView cluster)
    {
        List<RuleResult> seen =
        [
            .. CertificateRules.OfPeers(cluster), .. CertificateRules.BehindSilence(cluster),
            .. PeerPortRules.WrongScheme(cluster), .. IdentityRules.DifferentClusters(cluster),
            .. SilenceRules.ForeignMembers(cluster), .. LinkRules.StaleUrls(cluster),
        ];
        return [.. seen, .. WitnessRules.PeerErrors(cluster, seen)];
    }

    private static string Healthy(ClusterView cluster) =>
        (cluster.Answering.Count < cluster.Members.Count
            ? $"{cluster.Answering.Count} of {cluster.Members.Count} members could be asked"
            : cluster.Members.Count == 1 ? "The only member answers" : $"All {cluster.Members.Count} members answer")
        + ", and no check found a problem.";

    private static string Describe(MemberView member) =>
        (member.Listed.Name.Length > 0 ? $"{member} ({member.Id}): " : $"{member}: ") + StateOf(member);

    private static string StateOf(MemberView member) => member.Status switch
    {
        null when member.SharesUrls => $"not reached through {Phrases.List(member.Listed.ClientUrls)}",
        null when member.Report is { } report => $"{report.State} at {member.Endpoint}",
        null => member.Seen is null ? "has not joined" : $"no answer at {member.Endpoint}",
        var status => $"{RoleOf(status)} at {member.Endpoint}, version {status.Version}, "
            + $"{Phrases.Bytes(status.SizeBytes)}, entry {status.AppliedIndex}"
            + (member.Program is { } program ? $", runs {program}" : ""),
    };

    private static string RoleOf(StatusSample status) => status switch
    {
        { IsLeader: true } => "leader",
        { IsLearner: true } => "learner",
        { HasLeader: true } => "follower",
        _ => "without a leader",
    };
}
