using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Takeover;

/// <summary>
/// Clusters whose members changed under etcd 3.5.16, which writes a member to the database only when it is added.
/// </summary>
public sealed class MembersOf3516Tests
{
    private const ServerKind Old = ServerKind.Go3516;

    // This is how kubeadm adds control planes.
    [Fact]
    public async Task Netcd_starts_after_two_learners_were_promoted()
    {
        await using var cluster = await MemberSteps.StartAsync(Old);
        var first = cluster.Members[0];
        for (var i = 0; i < 2; i++)
        {
            await MemberSteps.PromoteAsync(
                first, await MemberSteps.JoinAsync(cluster, first, Old, isLearner: true));
        }

        foreach (var member in cluster.Members)
        {
            await member.ReplaceAsync(ServerKind.Netcd);
            await cluster.WaitHealthyAsync();
        }

        await MemberSteps.AssertListedAsync(cluster);
    }

    // This happens when a cluster switches from http to https.
    [Fact]
    public async Task Netcd_members_find_each_other_after_all_peer_urls_changed()
    {
        await using var cluster = await MemberSteps.StartAsync(Old, Old, Old);
        foreach (var member in cluster.Members)
        {
            await MemberSteps.MoveAsync(cluster, member);
        }

        await Task.WhenAll(cluster.Members.Select(member => member.StopAsync()));
        foreach (var member in cluster.Members)
        {
            member.Kind = ServerKind.Netcd;
            member.Launch();
        }

        await Task.WhenAll(cluster.Members.Select(member => member.Server.WaitReadyAsync()));
        await cluster.WaitHealthyAsync();
        await MemberSteps.AssertListedAsync(cluster);
    }

    [Fact]
    public async Task A_replaced_member_lists_the_new_peer_url_of_another()
    {
        await using var cluster = await MemberSteps.StartAsync(Old, Old);
        await MemberSteps.MoveAsync(cluster, cluster.Members[1]);
        await cluster.Members[0].ReplaceAsync(ServerKind.Netcd);
        await cluster.WaitHealthyAsync();
        await MemberSteps.AssertListedAsync(cluster);
    }

    [Fact]
    public async Task A_replaced_member_lists_the_names_and_client_urls_of_later_members()
    {
        await using var cluster = await MemberSteps.StartAsync(Old);
        await MemberSteps.JoinAsync(cluster, cluster.Members[0], Old);
        await cluster.Members[0].ReplaceAsync(ServerKind.Netcd);
        await cluster.WaitHealthyAsync();
        await MemberSteps.AssertListedAsync(cluster);
    }

    [Fact]
    public async Task A_new_member_can_use_the_former_peer_url_of_another()
    {
        await using var cluster = await MemberSteps.StartAsync(Old, Old);
        var (first, second) = (cluster.Members[0], cluster.Members[1]);
        var free = second.PeerUrl;
        await MemberSteps.MoveAsync(cluster, second);
        await first.ReplaceAsync(ServerKind.Netcd);
        await cluster.WaitHealthyAsync();

        var third = await MemberSteps.AddAsync(cluster, second, Old, peerUrl: free);
        await third.StartAsync();
        await cluster.WaitHealthyAsync();
        await MemberSteps.AssertListedAsync(cluster);
    }

    // etcd starts with the members in the snapshot that netcd saved.
    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(Old)]
    public async Task Etcd_takes_over_the_members_that_netcd_corrected(ServerKind next)
    {
        await using var cluster = await EtcdCluster.StartAsync(
            new ClusterOptions(Old, Old) { Flags = [MemberSteps.AtOnce, "--snapshot-count=5"] });
        var first = cluster.Members[0];
        await MemberSteps.MoveAsync(cluster, cluster.Members[1]);
        await first.ReplaceAsync(ServerKind.Netcd);
        for (var i = 0; i < 20; i++)
        {
            await first.Client.PutAsync("k", "v");
        }

        await first.Server.WaitForLogAsync("saved snapshot to disk", TimeSpan.FromMinutes(1));
        await first.ReplaceAsync(next);
        await cluster.WaitHealthyAsync();
        await MemberSteps.AssertListedAsync(cluster);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_snapshot_contains_all_urls_of_members(bool joins)
    {
        await using var cluster = await EtcdCluster.StartAsync(
            new ClusterOptions(Old, Old, Old) { Flags = [MemberSteps.AtOnce, "--snapshot-count=5"] });
        var (first, second, third) = (cluster.Members[0], cluster.Members[1], cluster.Members[2]);
        await MemberSteps.MoveAsync(cluster, second);
        if (joins)
        {
            await MemberSteps.RemoveAsync(cluster, first, third);
            await cluster.DropAsync(third);
        }
        else
        {
            await third.StopAsync();
        }

        for (var i = 0; i < 20; i++)
        {
            await first.Client.PutAsync("k", "v");
        }

        // After a restart, a member no longer has the entries that its snapshot covers.
        await first.StopAsync();
        await second.StopAsync();
        first.Launch();
        await second.StartAsync();
        await first.Server.WaitReadyAsync();
        await cluster.WaitHealthyAsync();

        var late = joins ? await MemberSteps.AddAsync(cluster, first, ServerKind.Netcd) : third;
        late.Kind = ServerKind.Netcd;
        await late.StartAsync();
        await late.Server.WaitForLogAsync("applied snapshot", TimeSpan.FromMinutes(1));
        await cluster.WaitHealthyAsync();
        await MemberSteps.AssertListedAsync(cluster);
    }
}
