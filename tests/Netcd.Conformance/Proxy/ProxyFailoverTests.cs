using Netcd.Client;
using Netcd.Conformance.ClientLibrary;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;

namespace Netcd.Conformance.Proxy;

/// <summary>If a member behind the proxy is killed, its clients notice only a delay.</summary>
public sealed class ProxyFailoverTests
{
    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task Watches_leases_and_reads_survive_the_loss_of_a_member(ServerKind kind)
    {
        await using var cluster = await EtcdCluster.StartAsync(new ClusterOptions(kind, kind, kind));
        await using var proxy = await GrpcProxy.StartAsync(
            ServerKind.Netcd,
            string.Join(',', cluster.Members.Select(member => new Uri(member.ClientUrl).Authority)));
        await using var client = new EtcdClient(proxy.ClientUrl);
        var lease = await client.Leases.GrantAsync(30);
        await using var alive = client.Leases.KeepAlive(lease.ID);
        await client.Kv.PutAsync("alive", "", new PutOptions { Lease = lease.ID });
        await using var watcher = await client.Watch.OpenAsync("n", new WatchOptions { IsPrefix = true });
        var seen = SeeAsync(watcher, 30);
        for (var i = 0; i < 30; i++)
        {
            if (i == 10)
            {
                await cluster.Members[0].Server.KillAsync();
            }

            // A write fails if its member exits. Each has its own key, so it can be repeated.
            var key = $"n{i}";
            await (i < 10 ? client.Kv.PutAsync(key, "") : Repeated.AskAsync(() => client.Kv.PutAsync(key, "")));
        }

        Assert.Equal(30, await seen);
        Assert.Single((await Repeated.AskAsync(() => client.Kv.GetAsync("alive"))).Kvs);
        Assert.False(alive.Lost.IsCancellationRequested);

        // Without a leader, a watch that requires one ends with an error; other watches wait.
        await using var proud = await client.WithRequireLeader().Watch.OpenAsync("x");
        await cluster.Members[1].Server.KillAsync();
        var problem = await Assert.ThrowsAsync<EtcdException>(() => SeeAsync(proud, 1));
        Assert.True(problem.Is(EtcdErrors.NoLeader), problem.Message);
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task Calls_wait_while_the_only_member_restarts(ServerKind proxyKind)
    {
        await using var cluster = await EtcdCluster.StartAsync(new ClusterOptions(ServerKind.Netcd));
        var member = cluster.Members[0];
        await using var proxy = await GrpcProxy.StartAsync(proxyKind, new Uri(member.ClientUrl).Authority);
        using var client = new V3Client(proxy.ClientUrl, insists: false);
        await client.PutAsync("before", "1");
        await member.KillAsync();

        // After this, the proxy has noticed that the member is gone.
        using var http = new HttpClient();
        await GrpcProxy.WaitAsync(
            async () => !(await http.GetAsync(new Uri($"{proxy.ClientUrl}/health"))).IsSuccessStatusCode,
            "the proxy does not notice that its member is gone");
        var put = client.PutAsync("while", "2");
        var grant = client.CallAsync(
            "/etcdserverpb.Lease/LeaseGrant", new LeaseGrantRequest { TTL = 60 }, LeaseGrantResponse.Parser);
        await member.StartAsync();
        await put;
        await grant;
    }

    private static async Task<int> SeeAsync(EtcdWatcher watcher, int count)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var keys = new HashSet<string>(StringComparer.Ordinal);
        await foreach (var batch in watcher.ReadAllAsync(limit.Token))
        {
            keys.UnionWith(batch.Events.Select(change => change.Kv.Key.ToStringUtf8()));
            if (keys.Count == count)
            {
                break;
            }
        }

        return keys.Count;
    }
}
