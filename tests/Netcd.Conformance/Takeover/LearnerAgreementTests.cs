using System.Text.Json;
using System.Text.RegularExpressions;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Cluster.PeerPort;
using Netcd.Conformance.Infrastructure;
using Netcd.Grpc.Client;
using Netcd.TestKit;

namespace Netcd.Conformance.Takeover;

/// <summary>Members of etcd 3.5.30 and netcd agree on which members are learners and which are voters.</summary>
public sealed partial class LearnerAgreementTests
{
    // An update through etcd removes the member from the list of learners, so another one can be added. In raft it
    // remains a learner.
    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task Both_programs_agree_after_a_learner_was_updated_through_etcd(ServerKind leader)
    {
        await using var cluster = await MemberSteps.StartAsync(ServerKind.Netcd, ServerKind.Go);
        var (netcd, go) = (cluster.Members[0], cluster.Members[1]);
        await cluster.MoveLeaderAsync(cluster.Members.Single(member => member.Kind == leader));
        var learner = await MemberSteps.AddAsync(cluster, go, ServerKind.Go, isLearner: true);
        await MemberSteps.UpdateAsync(go, learner);
        learner.InitialCluster = string.Join(',', cluster.Members.Select(one => $"{one.Name}={one.PeerUrl}"));
        await learner.StartAsync();
        var another = await MemberSteps.AddAsync(cluster, go, ServerKind.Netcd, isLearner: true);
        await another.StartAsync();
        await MemberSteps.AssertListedAsync(cluster, another);

        // An etcd leader that receives the request itself always rejects it, because the member is not on its list of
        // learners.
        await MemberSteps.PromoteAsync(leader == ServerKind.Go ? netcd : go, learner);
        await netcd.Client.PutAsync("k", "v");
        await Eventually.UntilAsync(
            "the members count different voters",
            () => Task.FromResult(cluster.Members.Select(member => Seen.Note(ConfigurationOf(member))).Distinct().Count() == 1));
        await MemberSteps.AssertListedAsync(cluster, another);
    }

    [Fact]
    public async Task Etcd_lists_a_voter_as_one_after_an_update_that_has_crossed_its_promotion()
    {
        await using var cluster = await MemberSteps.StartAsync(ServerKind.Netcd, ServerKind.Go);
        var (netcd, go) = (cluster.Members[0], cluster.Members[1]);
        var promoted = await MemberSteps.JoinAsync(cluster, go, ServerKind.Go, isLearner: true);
        await MemberSteps.PromoteAsync(go, promoted);
        await cluster.MoveLeaderAsync(go);
        var (id, from) = ((await promoted.Client.StatusAsync()).Header.MemberId, (await netcd.Client.StatusAsync()).Header.MemberId);
        var to = (await go.Client.StatusAsync()).Header;
        var update = JsonSerializer.SerializeToUtf8Bytes(new { id, peerURLs = new[] { promoted.PeerUrl }, isLearner = true });

        using var http = new HttpClient();
        await Eventually.UntilAsync("etcd does not apply the update", async () =>
        {
            using var request = RaftBytes.Request(go.PeerUrl, to.ClusterId, from, RaftBytes.UpdateProposal(to.MemberId, from, id, update));
            using var answer = (await http.SendAsync(request)).EnsureSuccessStatusCode();
            return new[] { go, promoted }.All(one => one.Server.Log.Contains("\"updated member\"", StringComparison.Ordinal));
        });

        // While a member takes itself for a learner, it refuses to list the members.
        await Eventually.UntilAsync("the voter takes itself for a learner", async () => !(await promoted.Client.StatusAsync()).IsLearner, TimeSpan.FromMinutes(1));
        await MemberSteps.AssertListedAsync(cluster);
    }

    [Fact]
    public async Task A_learner_that_was_updated_through_netcd_can_be_promoted()
    {
        await using var cluster = await MemberSteps.StartAsync(ServerKind.Netcd, ServerKind.Go);
        var (netcd, go) = (cluster.Members[0], cluster.Members[1]);
        await cluster.MoveLeaderAsync(go);
        var learner = await MemberSteps.AddAsync(cluster, go, ServerKind.Go, isLearner: true);
        await MemberSteps.UpdateAsync(netcd, learner);
        learner.InitialCluster = string.Join(',', cluster.Members.Select(one => $"{one.Name}={one.PeerUrl}"));
        await learner.StartAsync();
        await MemberSteps.AssertListedAsync(cluster, learner);
        await MemberSteps.PromoteAsync(go, learner);
        await MemberSteps.AssertListedAsync(cluster);
    }

    [Fact]
    public async Task A_cluster_with_an_etcd_3_5_member_can_have_only_one_learner()
    {
        await using var cluster = await MemberSteps.StartAsync(ServerKind.Netcd, ServerKind.Go);
        var (netcd, go) = (cluster.Members[0], cluster.Members[1]);
        await netcd.StopAsync();
        netcd.OwnFlags = ["--max-learners=2"];
        await netcd.StartAsync();
        await cluster.WaitHealthyAsync();
        await MemberSteps.JoinAsync(cluster, netcd, ServerKind.Go, isLearner: true);
        foreach (var through in new[] { netcd, go })
        {
            var refused = await Assert.ThrowsAsync<GrpcException>(
                () => MemberSteps.AddAsync(cluster, through, ServerKind.Go, isLearner: true));
            Assert.Contains("too many learner members in cluster", refused.Message, StringComparison.Ordinal);
        }

        await netcd.Client.PutAsync("k", "v");
        Assert.All(cluster.Members, member => Assert.True(member.IsRunning));
        await MemberSteps.AssertListedAsync(cluster, cluster.Members[2]);
    }

    // etcdctl starts with either endpoint.
    [Fact]
    public async Task Real_etcdctl_switches_from_a_learner_to_a_voter()
    {
        await using var cluster = await MemberSteps.StartAsync(ServerKind.Netcd);
        var voter = cluster.Members[0];
        var learner = await MemberSteps.JoinAsync(cluster, voter, ServerKind.Netcd, isLearner: true);
        var client = cluster.Ctl(learner, voter);
        for (var i = 0; i < 10; i++)
        {
            await client.OkAsync("put", "k", "v");
        }
    }

    private static string ConfigurationOf(ManagedMember member) =>
        Configuration().Matches(member.Server.Log).Last().Groups[1].Value;

    [GeneratedRegex(@"switched to configuration (voters=[^""]*)")]
    private static partial Regex Configuration();
}
