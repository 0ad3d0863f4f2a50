using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Takeover;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Releases;

/// <summary>Members of etcd 3.7 can read everything that netcd writes.</summary>
public sealed class Etcd37MemberTests
{
    private const int Joins = 50;

    [ReleaseFact(ServerKind.Go37)]
    public async Task Members_of_etcd_3_7_outlive_joins_of_netcd_and_start_again()
    {
        await using var cluster = await StartAsync(ServerKind.Go37, ServerKind.Go37, ServerKind.Go37);
        ManagedMember[] etcd = [.. cluster.Members];
        for (var i = 0; i < Joins; i++)
        {
            var through = etcd[i % etcd.Length];
            await through.Client.PutAsync($"k{i}", "v");
            var member = await MemberSteps.JoinAsync(cluster, through, ServerKind.Netcd, isLearner: i % 2 == 0);
            await cluster.AssertSameHashesAsync(etcd);
            var request = new MemberRemoveRequest { ID = (await member.Client.StatusAsync()).Header.MemberId };
            await through.Client.CallAsync("/etcdserverpb.Cluster/MemberRemove", request, MemberRemoveResponse.Parser);
            await cluster.DropAsync(member);
        }

        foreach (var member in etcd)
        {
            Assert.DoesNotContain("panic", member.Server.Log, StringComparison.Ordinal);
            await member.ReplaceAsync(ServerKind.Go37);
        }

        await cluster.AssertSameHashesAsync(etcd);
    }

    [ReleaseTheory(ServerKind.Go37)]
    [InlineData(ServerKind.Netcd, ServerKind.Netcd)]
    [InlineData(ServerKind.Netcd, ServerKind.Go37)]
    public async Task A_new_cluster_may_have_both_programs(ServerKind first, ServerKind second)
    {
        await using var cluster = await StartAsync(first, second, ServerKind.Go37);
        await MemberSteps.AssertListedAsync(cluster);
        foreach (var member in cluster.Members)
        {
            await cluster.MoveLeaderAsync(member);
            await member.Client.PutAsync(member.Name, "v");
        }

        await cluster.AssertSameHashesAsync(cluster.Members);
    }

    [ReleaseTheory(ServerKind.Go37)]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task Etcd_3_7_joins_a_young_cluster_that_netcd_leads(ServerKind founder)
    {
        await using var cluster = await StartAsync(founder);
        var first = cluster.Members[0];
        await first.Client.PutAsync("k", "v");
        await first.ReplaceAsync(ServerKind.Netcd);
        await MemberSteps.JoinAsync(cluster, first, ServerKind.Go37);
        await cluster.Members[1].ReplaceAsync(ServerKind.Go37);
        await MemberSteps.AssertListedAsync(cluster);
        await cluster.AssertSameHashesAsync(cluster.Members);
    }

    [ReleaseTheory(ServerKind.Go37)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Etcd_3_7_starts_on_a_directory_that_netcd_has_just_created(bool isKilled)
    {
        await using var cluster = await StartAsync(ServerKind.Netcd);
        var member = cluster.Members[0];
        await member.Client.PutAsync("k", "v");
        await (isKilled ? member.KillAsync() : member.StopAsync());
        member.Kind = ServerKind.Go37;
        await member.StartAsync();
        Assert.Equal("v", Assert.Single((await member.Client.EverythingAsync()).Kvs).Value.ToStringUtf8());
    }

    [ReleaseTheory(ServerKind.Go37)]
    [InlineData("netcd-ad60cca-datadirs", "v35")]
    [InlineData("netcd-ad60cca-datadirs", "v36")]
    [InlineData("netcd-d163c43-special", "beside-etcd")]
    [InlineData("netcd-d163c43-special", "compacting")]
    public async Task Etcd_3_7_opens_a_released_directory_once_this_release_has_served_it(string fixture, string name)
    {
        using var directory = new TemporaryDirectory();
        Fixtures.Unpack(fixture + ".tar.gz", directory.Path);
        var folder = $"{Assert.Single(Directory.GetDirectories(directory.Path))}/{name}";
        var expected = ReleasedData.Read(folder);
        foreach (var kind in new[] { ServerKind.Netcd, ServerKind.Go37 })
        {
            await using var server = await EtcdServer.StartAsync(kind, folder + "/data");
            using var client = new V3Client(server.ClientUrl);
            var hash = await client.HashKvAsync();
            Assert.Equal((expected.Revision, expected.Hash), (hash.Header.Revision, hash.Hash));
        }
    }

    private static Task<EtcdCluster> StartAsync(params ServerKind[] kinds) =>
        EtcdCluster.StartAsync(new ClusterOptions(kinds) { Tls = true, Flags = [MemberSteps.AtOnce] });
}
