using Google.Protobuf;
using Netcd.Client;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;
using Netcd.Proxy.Tests.Support;
using Netcd.Proxy.Watch;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Proxy.Tests;

/// <summary>A member whose only peer has stopped stands for one that is cut off from a working cluster.</summary>
public sealed class LeaderProbeTests
{
    [Fact]
    public async Task Streams_end_only_when_no_member_has_a_leader()
    {
        await using var working = await EtcdTestCluster.StartAsync();
        await using var broken = await StartWithoutLeaderAsync();

        // With authentication, the probe's watch is refused, so that it asks the members in turn.
        await working.Client.Auth.UserAddAsync("root", "pw");
        await working.Client.Auth.UserGrantRoleAsync("root", "root");
        await working.Client.Auth.EnableAsync();
        await using var client = new EtcdClient(broken.Members[0].Endpoint, working.Members[0].Endpoint);
        var time = new CountingTime();
        await using var probe = new LeaderProbe(client, time);
        var output = new RecordedOutput();
        probe.EndWhenLost(output.Call(), CancellationToken.None);
        await Eventually.MatchesAsync(() => time.Timers, seen => seen > 20);
        Assert.Null(output.End);

        await working.Members[0].StopAsync();
        await Eventually.TrueAsync(() => output.End is not null);
        Assert.Equal(CallStatus.NoLeader, output.End);
    }

    [Fact]
    public async Task A_watch_that_requires_a_leader_leaves_a_member_that_loses_it_and_misses_no_event()
    {
        await using var working = await EtcdTestCluster.StartAsync();
        await using var broken = await StartPairAsync();
        await using var client = new EtcdClient(broken.Members[0].Endpoint);
        var hub = new ProxyWatchHub(client, new ProxyMetrics(static () => 0, TimeProvider.System), TimeProvider.System);
        var output = new RecordedOutput();
        var watcher = new ProxyWatcher(
            new WatchOutput(output.Call()), 0, new WatchCreateRequest { Key = ByteString.CopyFromUtf8("a") },
            new ForwardedCaller("", RequiresLeader: true));
        hub.Add(watcher);
        await watcher.Answered;

        client.SetEndpoints([broken.Members[0].Endpoint, working.Members[0].Endpoint]);
        var revision = (await working.Client.Kv.PutAsync("a", "")).Header.Revision;
        await broken.Members[1].StopAsync();
        await Eventually.EqualAsync(2, () => output.Taken.Count);
        Assert.Equal(revision, Assert.Single(output.Taken[1].Events).Kv.ModRevision);
        hub.Remove(watcher);
    }

    private static Task<EtcdTestCluster> StartPairAsync() => EtcdTestCluster.StartAsync(
        new() { Members = 2, Flags = ["--heartbeat-interval=20", "--election-timeout=200"] });

    private static async Task<EtcdTestCluster> StartWithoutLeaderAsync()
    {
        var cluster = await StartPairAsync();
        await cluster.Members[1].StopAsync();
        await using var client = new EtcdClient(cluster.Members[0].Endpoint);
        await Eventually.MatchesAsync(async () => (await client.Maintenance.StatusAsync(cluster.Members[0].Endpoint)).Leader, seen => seen == 0);
        return cluster;
    }
}
