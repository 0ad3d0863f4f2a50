using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;

namespace Netcd.Conformance.Cluster;

/// <summary>
/// A leader that is paused for a while, as in a suspended virtual machine, does not know that another one leads.
/// </summary>
public sealed class PauseTests
{
    private const int Rounds = 2;

    [Fact]
    public async Task A_leader_that_was_paused_serves_no_stale_read()
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3));
        for (var round = 0; round < Rounds; round++)
        {
            await cluster.WaitHealthyAsync();
            var leader = await cluster.LeaderAsync();
            var others = cluster.Members.Where(member => member != leader).ToList();
            await leader.Client.PutAsync("k", $"before {round}");
            cluster.ExpectFailures();
            await leader.SignalAsync("STOP");

            // Write a key that the paused leader does not know, and request it before it continues. It must not answer
            // as if it still led.
            await cluster.LeaderAmongAsync(others);
            await others[0].Client.PutAsync("k", $"after {round}");
            var reads = Enumerable.Range(0, 8)
                .Select(_ => leader.Client.RangeAsync(new RangeRequest { Key = V3Client.Bytes("k") }))
                .ToList();
            await leader.SignalAsync("CONT");
            foreach (var read in await Task.WhenAll(reads))
            {
                Assert.Equal($"after {round}", Assert.Single(read.Kvs).Value.ToStringUtf8());
            }
        }

        await cluster.AssertSameHashesAsync();
    }
}
