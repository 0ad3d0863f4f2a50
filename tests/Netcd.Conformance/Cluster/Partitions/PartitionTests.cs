using System.Diagnostics;
using Netcd.Conformance.Cluster.Linearizability;
using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;
using Xunit.Abstractions;

namespace Netcd.Conformance.Cluster.Partitions;

/// <summary>
/// The network between members fails in all ways. Clients must still see a single consistent store, and the cluster
/// must recover soon afterwards.
/// </summary>
public sealed class PartitionTests(ITestOutputHelper output)
{
    private const int ClientsPerMember = 2;
    private const int Seed = 20260105;
    private const int LossPercent = 30;

    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromSeconds(1);

    // On a quiet machine, where the full number of rounds is run, the cluster must recover within ten election
    // timeouts. On a busy one, it only has to recover.
    private static readonly TimeSpan WholeLimit = IsCounted ? 10 * ElectionTimeout : TimeSpan.FromMinutes(2);
    private static readonly TimeSpan StepDownLimit = IsCounted ? 3 * ElectionTimeout : TimeSpan.FromMinutes(2);
    private static readonly TimeSpan BrokenFor = TimeSpan.FromSeconds(3);

    private static int Rounds => Counts.Read("NETCD_PARTITION_ROUNDS", 1);

    private static bool IsCounted => Counts.Read("NETCD_PARTITION_ROUNDS", 0) > 0;

    public static TheoryData<ServerKind, int> Clusters()
    {
        var data = new TheoryData<ServerKind, int>();
        foreach (var kind in ClusterKinds.Pure)
        {
            data.Add(kind, 3);
            data.Add(kind, 5);
        }

        return data;
    }

    [Theory]
    [MemberData(nameof(Clusters))]
    public async Task Clients_see_a_consistent_store_during_partitions_and_packet_loss(ServerKind kind, int size)
    {
        await using var network = await NamespaceNetwork.CreateAsync(size);
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(kind, size) with { Network = network });
        await using var recorder = new HistoryRecorder(cluster, ClientsPerMember, Seed);
        recorder.Start();
        for (var round = 0; round < Rounds; round++)
        {
            await BreakAsync(cluster, network, "full partition", SplitWithLeaderInMinorityAsync);
            await BreakAsync(cluster, network, "leader hears nobody", LeaderHearsNobodyAsync);
            await BreakAsync(cluster, network, "nobody hears the leader", NobodyHearsLeaderAsync);
            await BreakAsync(cluster, network, "isolated leader", IsolateLeaderAsync);
            await BreakAsync(cluster, network, "bridge", BridgeAsync);
            await BreakAsync(cluster, network, "loss", (_, broken, _) => broken.LoseAsync(LossPercent));
        }

        output.WriteLine(await recorder.StopAndCheckAsync());
    }

    private static int Number(EtcdCluster cluster, ManagedMember member)
    {
        var index = 0;
        while (cluster.Members[index] != member)
        {
            index++;
        }

        return index + 1;
    }

    private static List<int> Others(EtcdCluster cluster, int number) =>
        [.. Enumerable.Range(1, cluster.Members.Count).Where(other => other != number)];

    private static async Task SplitWithLeaderInMinorityAsync(EtcdCluster cluster, NamespaceNetwork network, int leader)
    {
        var others = Others(cluster, leader);
        var companions = others.Take((cluster.Members.Count / 2) - 1).ToList();
        await network.SplitAsync([leader, .. companions], [.. others.Except(companions)]);
        await AssertMajorityGoesOnAsync(cluster, others[^1]);
    }

    private static async Task LeaderHearsNobodyAsync(EtcdCluster cluster, NamespaceNetwork network, int leader)
    {
        foreach (var other in Others(cluster, leader))
        {
            await network.CutOneWayAsync(other, leader);
        }

        await AssertMajorityGoesOnAsync(cluster, Others(cluster, leader)[0]);
    }

    private static async Task NobodyHearsLeaderAsync(EtcdCluster cluster, NamespaceNetwork network, int leader)
    {
        foreach (var other in Others(cluster, leader))
        {
            await network.CutOneWayAsync(leader, other);
        }

        await AssertMajorityGoesOnAsync(cluster, Others(cluster, leader)[0]);
    }

    // The old leader steps down because it gets no answers. It must not serve reads that were true only before the
    // majority continued.
    private static async Task IsolateLeaderAsync(EtcdCluster cluster, NamespaceNetwork network, int leader)
    {
        var old = cluster.Members[leader - 1];
        await old.Client.PutAsync("isolated", "before");
        await network.SplitAsync([leader], Others(cluster, leader));
        await AssertMajorityGoesOnAsync(cluster, Others(cluster, leader)[0]);
        await cluster.Members[Others(cluster, leader)[0] - 1].Client.PutAsync("isolated", "after");
        using var client = old.NewClient(ElectionTimeout);
        try
        {
            var read = await client.RangeAsync(new RangeRequest { Key = V3Client.Bytes("isolated") });
            Assert.Fail($"an isolated member served {read}");
        }
        catch (Exception problem) when (EtcdCluster.IsLost(problem))
        {
            // As expected, the member rejects the read, because it cannot know the current state.
        }

        await Eventually.UntilAsync(
            "the isolated leader has not stepped down", async () => (await old.Client.StatusAsync()).Leader == 0,
            StepDownLimit);
    }

    // Splits the members into two halves that are connected only through one member.
    private static Task BridgeAsync(EtcdCluster cluster, NamespaceNetwork network, int leader)
    {
        var others = Others(cluster, leader);
        var half = others.Count / 2;
        return network.SplitAsync([leader, .. others.Take(half - 1)], [.. others.Skip(half)]);
    }

    private static Task AssertMajorityGoesOnAsync(EtcdCluster cluster, int number) =>
        Eventually.UntilAsync("the majority does not write", async () =>
        {
            using var client = cluster.Members[number - 1].NewClient(ElectionTimeout);
            try
            {
                await client.PutAsync("majority", "writes");
                return true;
            }
            catch (Exception problem) when (EtcdCluster.IsLost(problem))
            {
                return false;
            }
        }, WholeLimit);

    private async Task BreakAsync(
        EtcdCluster cluster, NamespaceNetwork network, string how,
        Func<EtcdCluster, NamespaceNetwork, int, Task> breakAsync)
    {
        var leader = Number(cluster, await cluster.LeaderAsync());
        var clock = Stopwatch.StartNew();
        await breakAsync(cluster, network, leader);
        var done = clock.Elapsed;
        if (done < BrokenFor)
        {
            await Task.Delay(BrokenFor - done);
        }

        await network.HealAsync();
        clock.Restart();
        await cluster.WaitHealthyAsync(WholeLimit);
        output.WriteLine(
            $"{how}, leader m{leader}: done after {done.TotalMilliseconds:f0} ms, "
            + $"whole {clock.Elapsed.TotalMilliseconds:f0} ms after healing");
    }
}
