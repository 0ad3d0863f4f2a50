using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Takeover;

/// <summary>
/// A netcd member joins a running cluster of etcd 3.4, the version in Debian 12. Then netcd replaces the other members,
/// one by one.
/// </summary>
public sealed class UpgradeFrom34Tests
{
    [Fact]
    public async Task Every_member_serves_until_it_is_replaced()
    {
        await using var cluster = await MemberSteps.StartAsync(ServerKind.Go3423, ServerKind.Go3423);
        var old = cluster.Members.ToList();
        await old[0].Client.PutAsync("start", "v");
        var joined = await MemberSteps.JoinAsync(cluster, old[0], ServerKind.Netcd);
        await WriteAsync(cluster, joined);
        foreach (var member in old)
        {
            await member.ReplaceAsync(ServerKind.Netcd);
            await WriteAsync(cluster, member);
        }

        foreach (var member in cluster.Members)
        {
            await member.Server.WaitForLogAsync("\"to\":\"3.5\"", TimeSpan.FromMinutes(1));
            Assert.Equal(13, (await member.Client.EverythingAsync()).Count);
        }

        await MemberSteps.AssertListedAsync(cluster);
    }

    [Fact]
    public async Task A_cluster_that_is_held_at_3_4_goes_back()
    {
        await using var cluster = await MemberSteps.StartAsync(ServerKind.Go3423, ServerKind.Go3423);
        await MoveAsync(cluster, ServerKind.Netcd, "--max-cluster-version=3.4");
        await MoveAsync(cluster, ServerKind.Go3423);
        await MemberSteps.AssertListedAsync(cluster);
    }

    [ReleaseTheory(ServerKind.Go36, ServerKind.Go37)]
    [InlineData(ServerKind.Go36)]
    [InlineData(ServerKind.Go37)]
    public async Task A_later_etcd_takes_over_directly(ServerKind later)
    {
        await using var cluster = await MemberSteps.StartAsync(ServerKind.Go3423, ServerKind.Go3423);
        await MoveAsync(cluster, ServerKind.Netcd);
        foreach (var member in cluster.Members)
        {
            await member.Server.WaitForLogAsync("\"to\":\"3.5\"", TimeSpan.FromMinutes(1));
        }

        await MoveAsync(cluster, later);
        await MemberSteps.AssertListedAsync(cluster);
    }

    private static async Task MoveAsync(EtcdCluster cluster, ServerKind kind, params string[] flags)
    {
        foreach (var member in cluster.Members)
        {
            member.OwnFlags = flags;
            await member.ReplaceAsync(kind);
            await WriteAsync(cluster, member);
        }
    }

    // Writes through every member, with the new one as leader.
    private static async Task WriteAsync(EtcdCluster cluster, ManagedMember fresh)
    {
        await cluster.WaitHealthyAsync();
        foreach (var member in cluster.Members)
        {
            await member.Client.PutAsync($"{fresh.Name}-{member.Name}", "v");
        }

        await cluster.MoveLeaderAsync(fresh);
        await fresh.Client.PutAsync($"{fresh.Name} leads", "v");
        Assert.All(cluster.Members, member => Assert.True(member.IsRunning));
        await cluster.AssertSameHashesAsync();
    }
}
