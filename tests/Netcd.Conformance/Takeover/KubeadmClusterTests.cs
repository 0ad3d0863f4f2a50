using Netcd.Conformance.Cluster;
using Netcd.Conformance.Cluster.Load;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Takeover;

/// <summary>
/// A cluster as kubeadm creates it with etcd 3.5.16: with mutual TLS, and each further control plane joins as a
/// learner. During writes, its members are replaced by netcd one by one, and then by the newest etcd 3.5.
/// </summary>
[Trait(TestGroup.Name, TestGroup.Smoke)]
public sealed class KubeadmClusterTests
{
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task Cluster_moves_to_netcd_and_back_without_losing_a_write()
    {
        await using var cluster = await EtcdCluster.StartAsync(
            new ClusterOptions(ServerKind.Go3516) { Tls = true, Flags = [MemberSteps.AtOnce] });
        var first = cluster.Members[0];
        for (var i = 0; i < 2; i++)
        {
            await MemberSteps.PromoteAsync(
                first, await MemberSteps.JoinAsync(cluster, first, ServerKind.Go3516, isLearner: true));
        }

        var load = new WriteLoad(cluster, writersPerMember: 1, AnswerLimit);
        load.Start();
        foreach (var kind in new[] { ServerKind.Netcd, ServerKind.Go })
        {
            foreach (var member in cluster.Members)
            {
                await load.WaitForWriteAsync();
                await member.ReplaceAsync(kind);
                await cluster.WaitHealthyAsync();
                await MemberSteps.AssertListedAsync(cluster);
            }
        }

        await load.WaitForWriteAsync();
        await load.StopAsync();
        foreach (var member in cluster.Members)
        {
            await load.AssertServedAsync(member);
        }

        await cluster.AssertSameHashesAsync();
    }
}
