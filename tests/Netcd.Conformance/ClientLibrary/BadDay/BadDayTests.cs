using System.Diagnostics;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Cluster.Partitions;
using Netcd.Conformance.Infrastructure;
using Xunit.Abstractions;

namespace Netcd.Conformance.ClientLibrary.BadDay;

/// <summary>
/// Programs with each package run on three members, of which one or two fail without closing their connections. The
/// fault lasts until the work has gone on. With NETCD_BAD_DAY_TIMED=1, for a quiet machine, that must take less than the
/// TTL, and every case also runs with Go etcd.
/// </summary>
public sealed class BadDayTests(ITestOutputHelper output)
{
    private static bool IsTimed => Counts.Read("NETCD_BAD_DAY_TIMED", 0) > 0;

    public static TheoryData<ServerKind, string, string> Faults(string first, string second)
    {
        var data = new TheoryData<ServerKind, string, string>();
        foreach (var kind in IsTimed ? [ServerKind.Netcd, ServerKind.Go] : new[] { ServerKind.Netcd })
        {
            foreach (var fault in new[] { "cut off", "paused" })
            {
                Array.ForEach([.. new[] { first, second }.Distinct()], role => data.Add(kind, fault, role));
            }
        }

        return data;
    }

    [Theory]
    [MemberData(nameof(Faults), "follower", "leader")]
    public Task With_a_quorum_the_work_goes_on(ServerKind kind, string fault, string role) =>
        RunAsync(kind, role, async (cluster, network, victim, users) =>
        {
            await BreakAsync(cluster, network, fault, victim);
            await TimeAsync("goes on", users, user => user.GoesOnAsync(), IsTimed);
        });

    [Theory]
    [MemberData(nameof(Faults), "leader", "leader")]
    public Task Without_a_quorum_the_work_stops_until_there_is_one(ServerKind kind, string fault, string role) =>
        RunAsync(kind, role, async (cluster, network, victim, users) =>
        {
            await BreakAsync(cluster, network, fault, victim);
            await BreakAsync(cluster, network, fault, cluster.Members.First(member => member != victim));
            await TimeAsync("stops", users, user => user.StopsAsync(), isLimited: false);
            await HealAsync(cluster, network);
            await cluster.WaitHealthyAsync();
            await TimeAsync("goes on again", users, user => user.GoesOnAsync(), IsTimed);
        });

    private static async Task RunAsync(
        ServerKind kind, string role, Func<EtcdCluster, NamespaceNetwork, ManagedMember, IPackageUser[], Task> test)
    {
        await using var network = await NamespaceNetwork.CreateAsync(3);
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(kind, 3) with { Network = network });
        var leader = await cluster.LeaderAsync();
        var scene = new FaultScene(cluster, role == "leader" ? leader : cluster.Members.First(member => member != leader));
        await using IPackageUser settings = new SettingsUser(scene), cache = new CacheUser(scene),
            service = new ServiceUser(scene), election = new LeaderUser(scene), locks = new LockUser(scene);
        IPackageUser[] users = [settings, cache, service, election, locks];
        try
        {
            foreach (var user in users)
            {
                await user.StartAsync();
            }

            await test(cluster, network, scene.Victim, users);
        }
        finally
        {
            await HealAsync(cluster, network);
        }
    }

    private static Task BreakAsync(EtcdCluster cluster, NamespaceNetwork network, string fault, ManagedMember member)
    {
        var number = cluster.Members.ToList().IndexOf(member) + 1;
        return fault == "paused"
            ? member.SignalAsync("STOP")
            : network.SplitAsync([number], [.. Enumerable.Range(1, 3).Except([number])]);
    }

    private static async Task HealAsync(EtcdCluster cluster, NamespaceNetwork network)
    {
        await network.HealAsync();
        await Task.WhenAll(cluster.Members.Select(member => member.SignalAsync("CONT")));
    }

    private Task TimeAsync(string what, IPackageUser[] users, Func<IPackageUser, Task> step, bool isLimited) =>
        Task.WhenAll(users.Select(async user =>
        {
            var clock = Stopwatch.StartNew();
            await step(user);
            var line = $"{user.GetType().Name} {what} after {clock.Elapsed.TotalSeconds:F1} s";
            output.WriteLine(line);

            // Configuration has no lease, and checks its member every ten seconds.
            var limit = user is SettingsUser ? 15 : FaultScene.TtlSeconds;
            Assert.True(!isLimited || clock.Elapsed.TotalSeconds < limit, line);
        }));
}
