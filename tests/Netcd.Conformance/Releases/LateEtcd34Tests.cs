using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Takeover;

namespace Netcd.Conformance.Releases;

/// <summary>A new cluster cannot know the program of a member that has not started. It may even be etcd 3.4.</summary>
public sealed class LateEtcd34Tests
{
    [Fact]
    public async Task It_reads_the_entries_so_far_and_learns_the_names_of_the_others()
    {
        await using var cluster = await EtcdCluster.StartAsync(
            new ClusterOptions(ServerKind.Netcd, ServerKind.Netcd, ServerKind.Go3423) { LateMembers = 1 });
        await cluster.Members[0].Client.PutAsync("k", "v");
        await cluster.Members[2].StartAsync();
        await MemberSteps.AssertListedAsync(cluster);
        await cluster.AssertSameHashesAsync(cluster.Members);
    }
}
