using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Tests;

/// <summary>What findings recommend must do no harm, and what they claim must be known.</summary>
public sealed class AdviceTests
{
    private const string Third = "61f97220ab052a12";

    [Fact]
    public void A_lost_learner_comes_back_as_a_learner()
    {
        var cluster = new ObservedCluster(3);
        cluster.List([.. Enumerable.Range(1, 3).Select(n => ObservedCluster.Listed(n) with { IsLearner = n > 1 })]);
        cluster.Fail(2);
        cluster.Fail(3);

        Assert.Matches(
            "member remove a3 --expect-cluster=c1\n.* member replace a2 --expect-cluster=c1\n.* member add m3 --peer-urls=\\S+ --learner --expect-cluster=c1$",
            string.Join('\n', cluster.Expect(Severity.Warning, "unreachable").Next.Select(static step => step.Command)));
    }

    [Fact]
    public void All_lost_members_are_removed_before_one_is_added()
    {
        var cluster = new ObservedCluster(5);
        cluster.Fail(4);
        cluster.Fail(5);

        Assert.Equal(
            ["remove", "replace", "add"],
            cluster.Expect(Severity.Warning, "unreachable").Next.TakeLast(3).Select(step => step.Command!.Split(' ')[3]));
    }

    [Fact]
    public void A_lost_quorum_is_left_to_recover_which_compares_the_logs_of_learners_too()
    {
        var cluster = new ObservedCluster(4);
        cluster.List([.. Enumerable.Range(1, 4).Select(n => ObservedCluster.Listed(n) with { IsLearner = n == 4 })]);
        cluster.LoseLeader(3);
        cluster.LoseLeader(4);
        cluster.Change(4, status => status with { CommittedIndex = 2000, IsLearner = true });
        cluster.Fail(1);
        cluster.Fail(2);

        Assert.EndsWith(" recover --expect-cluster=c1", cluster.Expect(Severity.Critical, "no-quorum").Next[^1].Command, StringComparison.Ordinal);
    }

    [Fact]
    public void A_CA_that_expires_needs_restarts()
    {
        var cluster = ObservedCluster.Saved();
        var now = cluster.Observations.Time;
        cluster[1].Certificate = new SeenCertificate("CN=m1", "01", now.AddDays(-1), now.AddYears(1)) { Issuer = "CN=ca" };
        cluster.Observations.Authorities =
        [
            new SeenCertificate("CN=unused", "02", now.AddYears(-9), now.AddDays(-1)) { IsAuthority = true },
            new SeenCertificate("CN=ca", "03", now.AddYears(-9), now.AddDays(3)) { IsAuthority = true },
        ];

        var next = cluster.Expect(Severity.Warning, "certificate-expires").Next;
        Assert.Equal([null, "etcdutl certs rotate-ca"], next.Select(static one => one.Command is { Length: > 0 } command ? command : null));
        var step = next[0];

        Assert.Contains("restart the members one at a time", step.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, "stalled")]
    [InlineData(3, "no-leader")]
    public void Reads_that_worked_only_at_first_are_no_quorum(int members, string rule)
    {
        var cluster = new ObservedCluster(members);
        cluster.Observations.Endpoints.ToList().ForEach(seen => seen.QuorumReads = new([0.001], ObservedCluster.Silence));

        Assert.Contains(cluster.Expect(Severity.Critical, rule).Next, step => step.Text.Contains("disk hangs", StringComparison.Ordinal));
    }

    [Fact]
    public void A_follower_that_names_a_leader_and_syncs_nothing_has_a_disk_that_may_hang()
    {
        var cluster = ObservedCluster.Saved();
        cluster[2].QuorumReads = new TimedCalls([], ObservedCluster.Silence);
        cluster.SetSyncs(2, (100, 0.001), (0, 0));
        cluster.Change(2, status => status with { AppliedIndex = 5 });

        Assert.Contains("disk hangs", cluster.Expect(Severity.Warning, "stalled", "behind").Next[0].Text, StringComparison.Ordinal);
    }

    [Fact]
    public void If_no_member_syncs_the_disk_is_not_blamed()
    {
        var cluster = ObservedCluster.Saved();
        cluster[2].QuorumReads = new TimedCalls([], ObservedCluster.Silence);
        Array.ForEach([1, 2, 3], member => cluster.SetSyncs(member, (100, 0.001), (0, 0)));

        cluster.Expect(Severity.Warning, "cut-off");
    }

    [Theory]
    [InlineData("CN=peer", true)]
    [InlineData("CN=node-3", false)]
    public void One_allowed_name_is_advised_only_if_all_peers_have_it(string third, bool isAdvised)
    {
        var cluster = ObservedCluster.Saved();
        var now = cluster.Observations.Time;
        SeenCertificate Certificate(string subject) => new(subject, "01", now.AddDays(-1), now.AddYears(1));
        cluster.Observations.OwnCertificate = Certificate("CN=app");
        cluster.Observations.PeerPorts.ToList().ForEach(port => port.Certificate = Certificate("CN=peer"));
        cluster.Observations.PeerPorts[2].Certificate = Certificate(third);
        cluster[1].NeedsLogin = true;

        var steps = cluster.Expect(Severity.Warning, "open-peer-port").Next;

        Assert.Equal(isAdvised, steps.Any(step => step.Text.Contains("allowed-cn", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_lone_member_is_not_told_to_allow_only_its_own_name()
    {
        var cluster = new ObservedCluster(members: 1);
        var port = ObservedCluster.Saved().Observations.PeerPorts[0];
        SeenCertificate Certificate(string subject) => new(subject, "01", ObservedCluster.Now.AddDays(-1), ObservedCluster.Now.AddYears(1));
        (port.Url, port.ClusterId, port.Certificate) = (ObservedCluster.Listed(1).PeerUrls[0], "", Certificate("CN=cp1"));
        cluster.Observations.PeerPorts = [port];
        cluster.Observations.OwnCertificate = Certificate("CN=app");
        cluster[1].NeedsLogin = true;

        var steps = cluster.Judge().Findings.Single(static one => one.Rule == "open-peer-port").Next;

        Assert.Contains(steps, static step => step.Text.StartsWith("Give the peers a CA of their own", StringComparison.Ordinal));
        Assert.DoesNotContain(steps, static step => step.Text.Contains("allowed-cn", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(0.001, 0.2, 0, 0, "slow-network")]
    [InlineData(0.06, 0.12, 0, 0, "(slow-network)")] // A follower's read takes two round trips.
    [InlineData(0.001, 0.2, 20_000, 0.002, "")] // It waits for the writes before it.
    [InlineData(0.001, 0.2, 20_000, 0.05, "slow-network")]
    [InlineData(0.001, 0.001, 0, 0.3, "(slow-network)")] // The link has healed.
    public void Slow_reads_are_not_always_a_slow_network(double leader, double follower, int entries, double probe, string rules)
    {
        var cluster = ObservedCluster.Saved();
        (cluster[1].QuorumReads, cluster[3].QuorumReads) = (new([leader, 1]), new([follower, 1]));
        cluster.Observations.Endpoints.ToList().ForEach(seen => seen.LocalReads = new([0]));
        cluster[1].Statuses[1].AppliedIndex += entries;
        cluster.SetMetric(2, $$"""{{MetricNames.RoundTrips}}_count{To="{{Third}}"}""", 4);
        cluster.SetMetric(2, $$"""{{MetricNames.RoundTrips}}_sum{To="{{Third}}"}""", 4 * probe);
        cluster.SetMetric(2, $$"""{{MetricNames.RoundTrips}}_bucket{To="{{Third}}",le="0.1024"}""", probe < 0.1 ? 4 : 0);

        Assert.Equal(rules, cluster.Broken());
    }

    [Theory]
    [InlineData("raft", "")]
    [InlineData("log writer", "(slow-network)")]
    public void A_follower_waits_for_one_round_trip_only_if_the_leader_answers_at_once(string loop, string rules)
    {
        var cluster = ObservedCluster.Saved();
        (cluster[1].QuorumReads, cluster[3].QuorumReads) = (new([0.04, 1]), new([0.08, 1]));
        cluster.Observations.Endpoints.ToList().ForEach(seen => seen.LocalReads = new([0]));
        cluster.SetMetric(1, $$"""{{MetricNames.LoopSteps}}{loop="{{loop}}",step="disk"}""", 0.001);

        Assert.Equal(rules, cluster.Broken());
    }

    [Fact]
    public void A_member_that_formed_its_own_cluster_under_its_old_ID_is_not_behind()
    {
        var cluster = new ObservedCluster();
        cluster.Change(3, status => status with { ClusterId = "c2", AppliedIndex = 4, CommittedIndex = 4 });

        cluster.Expect(Severity.Critical, "different-clusters", "unreachable");
    }

    [Fact]
    public void A_member_that_defragments_is_left_alone()
    {
        var cluster = ObservedCluster.Saved();
        cluster.SetMetric(3, MetricNames.Defragmenting, 1);
        (cluster[3].Statuses, cluster[3].MemberLists, cluster[3].Failure) = ([], [], ObservedCluster.Silence);

        Assert.StartsWith("Do not restart it", cluster.Expect(Severity.Warning, "defragmenting").Next[0].Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Members_behind_a_tunnel_are_not_called_failed()
    {
        var cluster = ObservedCluster.Saved();
        cluster.Observations.PeerPorts = [];
        cluster.SetMetric(2, $$"""{{MetricNames.ActivePeers}}{Local="9e737febb6b99eee",Remote="{{Third}}"}""", 1);
        cluster[2].IsGiven = true;
        Array.ForEach([1, 3], member => cluster.Fail(member, new ProbeFailure(FailureKind.NoRoute, "no such host")));

        var finding = cluster.Expect(Severity.Warning, "unreachable");

        Assert.Equal("m1 and m3 take part in the cluster, but cannot be reached from here.", finding.Summary);
        Assert.All(finding.Next, step => Assert.Null(step.Command));
    }

    [Theory]
    [InlineData(1, "m3 takes part in the cluster, but cannot be reached from here.", "The quorum is not affected.")]
    [InlineData(0, "m3 does not answer.", "One more failure stops the cluster.")]
    public void A_member_that_refuses_clients_counts_as_working_only_if_its_streams_outlast_the_check(int streamsAtEnd, string summary, string consequence)
    {
        var cluster = ObservedCluster.Saved();
        cluster.Fail(3, new ProbeFailure(FailureKind.Refused, "connection refused"));
        foreach (var peer in new[] { 1, 2 })
        {
            var (id, other) = (cluster[peer].Statuses[0].MemberId, cluster[3 - peer].Statuses[0].MemberId);
            cluster.SetMetric(peer, $$"""{{MetricNames.ActivePeers}}{Local="{{id}}",Remote="{{other}}"}""", 1);
            cluster.SetMetric(peer, $$"""{{MetricNames.ActivePeers}}{Local="{{id}}",Remote="{{Third}}"}""", 1, streamsAtEnd);
            cluster.SetMetric(peer, $$"""{{MetricNames.PeerBytes}}{From="{{Third}}"}""", 1000, 1200);
        }

        var finding = cluster.Expect(Severity.Warning, "unreachable");

        Assert.Equal(summary, finding.Summary);
        Assert.EndsWith(consequence, finding.Consequence, StringComparison.Ordinal);
    }
}
