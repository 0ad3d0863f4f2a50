using System.Runtime.InteropServices;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Cluster.Load;
using Netcd.Conformance.Durability;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.MainJob;

/// <summary>Three processes of the built server, with mutual TLS and the flags of kubeadm 1.34.</summary>
[Trait(TestGroup.Name, TestGroup.Core)]
public sealed class KubeadmMembersTests
{
    private const int WritesPerPhase = 100;

    [Fact]
    public async Task No_write_and_no_event_is_lost_when_the_leader_is_killed()
    {
        string[] probeUrls = [.. Enumerable.Range(0, 3).Select(_ => $"http://127.0.0.1:{FreePorts.Take()}")];
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.NetcdBuilt, 3) with
        {
            Tls = true,
            Flags = ["--feature-gates=InitialCorruptCheck=true", "--snapshot-count=10000", "--watch-progress-notify-interval=5s"],
            FlagsOf = number => [$"--listen-metrics-urls={probeUrls[number - 1]}"],

            // A built program looks for the runtime only where packages install it.
            Runner = ["env", $"DOTNET_ROOT={Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory())}"],
        });
        var leader = await cluster.LeaderAsync();
        var watcher = new ResumingWatcher(
            [.. cluster.Members.OrderBy(member => member != leader).Select<ManagedMember, Func<V3Client>>(member => () => member.NewClient())]);
        var load = new WriteLoad(cluster, writersPerMember: 1, answerLimit: TimeSpan.FromSeconds(30));
        using var stop = new CancellationTokenSource();
        var watching = watcher.RunAsync(stop.Token);
        load.Start();
        try
        {
            await WriteThroughEachAsync(cluster, load);
            await leader.KillAsync();
            await WriteThroughEachAsync(cluster, load);
            await leader.StartAsync();
            await WriteThroughEachAsync(cluster, load);
            await load.StopAsync();
            await cluster.WaitHealthyAsync();
            await watcher.WaitForAsync(load.Acknowledged.Max(write => write.Revision));
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(load.StopAsync(), watching);
        }

        Assert.InRange(watcher.Resumptions, 1, int.MaxValue);
        watcher.AssertNoGap();
        load.AssertWatched(watcher);
        await Task.WhenAll(cluster.Members.Select(load.AssertServedAsync));
        await cluster.AssertSameHashesAsync();

        using var kubelet = new HttpClient();
        foreach (var url in probeUrls.SelectMany(url => new[] { $"{url}/livez", $"{url}/readyz" }))
        {
            Assert.Equal("ok\n", await kubelet.GetStringAsync(new Uri(url)));
        }

        using var stranger = new HttpClient(new SocketsHttpHandler { SslOptions = cluster.Certificates.TrustOptions });
        foreach (var (url, port) in new[] { (leader.ClientUrl, "client"), (leader.PeerUrl, "peer") })
        {
            await Assert.ThrowsAsync<HttpRequestException>(() => stranger.GetAsync(new Uri($"{url}/version")));
            await leader.Server.WaitForLogAsync($"rejected connection on {port} endpoint", TestTimeout.Limit);
        }
    }

    private static Task WriteThroughEachAsync(EtcdCluster cluster, WriteLoad load)
    {
        var from = load.Now;
        return Task.WhenAll(cluster.Running.Select(member => Eventually.MatchesAsync(
            () => (member, Writes: load.Acknowledged.Count(write => write.Member == member && write.Began >= from),
                load.Failed.LastOrDefault(write => write.Member == member)),
            seen => seen.Writes >= WritesPerPhase)));
    }
}
