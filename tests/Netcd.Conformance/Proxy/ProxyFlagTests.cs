using Netcd.Client;
using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Proxy;

/// <summary>The flags of <c>etcd grpc-proxy start</c>.</summary>
public sealed class ProxyFlagTests
{
    public static TheoryData<ServerKind, ServerKind> Pairs => ProxyPairs.All;

    public static TheoryData<ServerKind, ServerKind> OurPairs => ProxyPairs.Ours;

    [Theory]
    [MemberData(nameof(Pairs))]
    public async Task A_namespace_is_added_to_every_key_and_removed_from_answers(
        ServerKind proxyKind, ServerKind serverKind)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(serverKind, directory.File("data"));
        await using var proxy = await GrpcProxy.StartAsync(
            proxyKind, new Uri(server.ClientUrl).Authority, "--namespace=ns/");
        await using var inside = new EtcdClient(proxy.ClientUrl);
        await using var outside = new EtcdClient(server.ClientUrl);
        await using var watcher = await inside.Watch.OpenAsync(
            EtcdBytes.Zero, new WatchOptions { RangeEnd = EtcdBytes.Zero, PreviousKv = true });
        await outside.Kv.PutAsync("other", "not seen");
        var lease = await inside.Leases.GrantAsync(600);
        await inside.Kv.PutAsync("a", "1", new PutOptions { Lease = lease.ID });
        await outside.Kv.PutAsync("b", "1", new PutOptions { Lease = lease.ID });
        var inner = new TxnRequest
        {
            Success = { new RequestOp { RequestPut = new PutRequest { Key = V3Client.Bytes("c") } } },
        };
        var done = await inside.Kv.TxnAsync(new TxnRequest
        {
            Compare =
            {
                new Compare
                {
                    Key = V3Client.Bytes("a"), Target = Compare.Types.CompareTarget.Version, Version = 1,
                },
            },
            Success =
            {
                new RequestOp { RequestTxn = inner },
                new RequestOp { RequestRange = new RangeRequest { Key = V3Client.Bytes("a") } },
                new RequestOp
                {
                    RequestPut = new PutRequest { Key = V3Client.Bytes("a"), PrevKv = true, IgnoreLease = true },
                },
            },
        });
        Assert.True(done.Succeeded);
        Assert.Equal("a", done.Responses[1].ResponseRange.Kvs[0].Key.ToStringUtf8());
        Assert.Equal("a", done.Responses[2].ResponsePut.PrevKv.Key.ToStringUtf8());
        Assert.Equal(["a"], Texts((await inside.Leases.TimeToLiveAsync(lease.ID, withKeys: true)).Keys));
        var all = await inside.Kv.GetAsync("", new GetOptions { IsPrefix = true });
        Assert.Equal(["a", "c"], Texts(all.Kvs.Select(pair => pair.Key)));
        var raw = await outside.Kv.GetAsync("", new GetOptions { IsPrefix = true });
        Assert.Equal(["b", "ns/a", "ns/c", "other"], Texts(raw.Kvs.Select(pair => pair.Key)));
        Assert.Equal(2, (await inside.Kv.DeleteAsync("", new DeleteOptions { IsPrefix = true })).Deleted);
        Assert.Equal(["a", "c", "a", "a", "c"], await EventsAsync(watcher, 5));
        Assert.Equal(2, (await outside.Kv.GetAsync("", new GetOptions { IsPrefix = true })).Count);

        // The lock and election services do not add the namespace. etcdctl does not need them, because it locks with
        // key-value requests.
        var etcdctl = new Etcdctl(proxy.ClientUrl);
        Assert.Equal("held\n", await etcdctl.OkAsync("lock", "turn", "echo", "held"));
    }

    [Theory]
    [InlineData(ServerKind.Go,    ServerKind.Netcd)]
    [InlineData(ServerKind.Netcd, ServerKind.Go)]
    public async Task Proxies_with_the_same_prefix_list_each_other_as_members(ServerKind one, ServerKind other)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        string[] flags = ["--resolver-prefix=___proxies", "--resolver-ttl=60"];
        await using var first = await GrpcProxy.StartAsync(one, new Uri(server.ClientUrl).Authority, flags);
        await using var second = await GrpcProxy.StartAsync(other, new Uri(server.ClientUrl).Authority, flags);
        await using var outside = new EtcdClient(server.ClientUrl);
        string[] addresses = [new Uri(first.ClientUrl).Authority, new Uri(second.ClientUrl).Authority];
        foreach (var proxy in new[] { first, second })
        {
            await using var client = new EtcdClient(proxy.ClientUrl);
            await GrpcProxy.WaitAsync(
                async () => (await client.Cluster.MemberListAsync()).Members
                    .Select(member => Assert.Single(member.ClientURLs)).Order().SequenceEqual(addresses.Order()),
                "the proxies do not find each other");
        }

        // Their records are equal except for the address.
        var raw = await outside.Kv.GetAsync("___proxies/", new GetOptions { IsPrefix = true });
        var values = raw.Kvs.Select(pair => pair.Value.ToStringUtf8()
            .Replace(pair.Key.ToStringUtf8()["___proxies/".Length..], "ADDRESS")).ToList();
        Assert.Equal(values[0], values[1]);

        // A proxy that stops normally removes its record. The other one notices that.
        var ours = one == ServerKind.Netcd ? first : second;
        var goes = one == ServerKind.Netcd ? second : first;
        await ours.StopAsync();
        await using var left = new EtcdClient(goes.ClientUrl);
        await GrpcProxy.WaitAsync(
            async () => (await left.Cluster.MemberListAsync()).Members.Count == 1,
            "the stopped proxy is still listed");
    }

    [Theory]
    [MemberData(nameof(OurPairs))]
    public async Task Both_sides_can_use_TLS(ServerKind proxyKind, ServerKind serverKind)
    {
        using var directory = new TemporaryDirectory();
        var certificates = new TestCertificates(directory.File("pki")).WithKubeadmSet();
        certificates.Issue("proxy", "", server: false, client: true);
        var port = FreePorts.Take();
        var peer = $"http://127.0.0.1:{FreePorts.Take()}";
        await using var server = await EtcdServer.StartWithAsync(
            serverKind, $"https://127.0.0.1:{port}", [.. StartFlags.Of("m1", directory.File("data"), $"https://127.0.0.1:{port}", peer),
            $"--cert-file={certificates.CertFile("server")}", $"--key-file={certificates.KeyFile("server")}",
            "--client-cert-auth=true", $"--trusted-ca-file={certificates.CaFile}"]);
        await using var proxy = await GrpcProxy.StartAsync(
            proxyKind, "https", $"https://127.0.0.1:{port}",
            [
                $"--cert={certificates.CertFile("proxy")}", $"--key={certificates.KeyFile("proxy")}",
                $"--cacert={certificates.CaFile}", $"--cert-file={certificates.CertFile("server")}",
                $"--key-file={certificates.KeyFile("server")}", $"--trusted-ca-file={certificates.CaFile}",
            ]);
        var etcdctl = new Etcdctl(proxy.ClientUrl, certificates.ClientFlags("apiserver-etcd-client"));
        await etcdctl.OkAsync("put", "k", "v");
        Assert.Equal("k\nv\n", await etcdctl.OkAsync("get", "k"));
        var stranger = new Etcdctl(
            proxy.ClientUrl, $"--cacert={certificates.CaFile}", "--command-timeout=2s", "--dial-timeout=2s");
        Assert.NotEqual(0, (await stranger.RunAsync("get", "k")).ExitCode);
        using var http = new HttpClient(new SocketsHttpHandler
        {
            SslOptions = certificates.ClientOptions("healthcheck-client"),
        });
        Assert.Equal(
            """{"health":"true","reason":""}""", await http.GetStringAsync(new Uri($"{proxy.ClientUrl}/proxy/health")));
        Assert.Contains(
            "etcd_server_has_leader 1", await http.GetStringAsync(new Uri($"{proxy.ClientUrl}/metrics")));
    }

    [Theory]
    [MemberData(nameof(OurPairs))]
    public async Task Owned_keys_are_read_from_memory_and_include_the_writes_of_other_proxies(
        ServerKind proxyKind, ServerKind otherKind)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Go, directory.File("data"));
        var endpoint = new Uri(server.ClientUrl).Authority;
        const string Flag = "--experimental-leasing-prefix=owners/";
        await using var proxy = await GrpcProxy.StartAsync(proxyKind, endpoint, Flag);
        await using var otherProxy = await GrpcProxy.StartAsync(otherKind, endpoint, Flag);
        await using var mine = new EtcdClient(proxy.ClientUrl);
        await using var others = new EtcdClient(otherProxy.ClientUrl);
        await using var outside = new EtcdClient(server.ClientUrl);
        await mine.Kv.PutAsync("k", "0");
        Assert.Equal(1, (await mine.Kv.GetAsync("k")).Kvs[0].Version);
        for (var i = 1; i <= 5; i++)
        {
            await others.Kv.PutAsync("k", $"{i}");
            Assert.Equal($"{i}", (await mine.Kv.GetAsync("k")).Kvs[0].Value.ToStringUtf8());
            await mine.Kv.PutAsync("k", $"mine {i}");
            Assert.Equal($"mine {i}", (await others.Kv.GetAsync("k")).Kvs[0].Value.ToStringUtf8());
        }

        // Once the key is owned, the proxy does not see a write that bypasses all proxies, because it reads from
        // memory.
        await mine.Kv.PutAsync("m", "owned");
        await GrpcProxy.WaitAsync(
            async () =>
            {
                await mine.Kv.GetAsync("m");
                return (await outside.Kv.GetAsync("owners/m")).Count == 1;
            },
            "the key is never owned");
        await outside.Kv.PutAsync("m", "past the proxies");
        Assert.Equal("owned", (await mine.Kv.GetAsync("m")).Kvs[0].Value.ToStringUtf8());

        // Transactions and range deletions follow the protocol too.
        var put = new RequestOp
        {
            RequestPut = new PutRequest { Key = V3Client.Bytes("k"), Value = V3Client.Bytes("t") },
        };
        await mine.Kv.TxnAsync(new TxnRequest { Success = { put } });
        Assert.Equal("t", (await others.Kv.GetAsync("k")).Kvs[0].Value.ToStringUtf8());
        await others.Kv.DeleteAsync("k", new DeleteOptions { RangeEnd = "l" });
        Assert.Empty((await mine.Kv.GetAsync("k")).Kvs);
    }

    [Fact]
    public async Task Stale_reads_in_order_and_cached_answers_are_served()
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        var metrics = $"http://127.0.0.1:{FreePorts.Take()}";
        await using var proxy = await GrpcProxy.StartAsync(
            ServerKind.Netcd, new Uri(server.ClientUrl).Authority, "--experimental-serializable-ordering",
            $"--metrics-addr={metrics}", "--enable-pprof", "--debug");
        await using var client = new EtcdClient(proxy.ClientUrl);
        await using var outside = new EtcdClient(server.ClientUrl);
        var stale = new GetOptions { IsSerializable = true };

        // An answer is cached for 3 s. If a busy machine needs longer for a round, the next one begins.
        var round = 0;
        await Eventually.EqualAsync("1 1 2 2 3, 2 hits, 2 misses", async () =>
        {
            var (key, hits, misses) = ($"k{round++}", await CountAsync("hits"), await CountAsync("misses"));
            await client.Kv.PutAsync(key, "1");
            var seen = await ReadAsync(key, stale);
            await outside.Kv.PutAsync(key, "2");
            seen += $" {await ReadAsync(key, stale)} {await ReadAsync(key, null)} {await ReadAsync(key, stale)}";
            await client.Kv.PutAsync(key, "3");
            seen += $" {await ReadAsync(key, stale)}";
            return $"{seen}, {await CountAsync("hits") - hits} hits, {await CountAsync("misses") - misses} misses";
        });
        using var http = new HttpClient();
        Assert.Contains("goroutine", await http.GetStringAsync(new Uri($"{proxy.ClientUrl}/debug/pprof/")));

        async Task<string> ReadAsync(string key, GetOptions? options) =>
            (await client.Kv.GetAsync(key, options)).Kvs[0].Value.ToStringUtf8();

        Task<double> CountAsync(string what) =>
            GrpcProxy.MetricAsync($"{metrics}/proxy/metrics", $"etcd_grpc_proxy_cache_{what}_total");
    }

    [Fact]
    public async Task The_cache_forgets_what_a_member_has_changed_or_no_longer_allows()
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        await using var proxy = await GrpcProxy.StartAsync(ServerKind.Netcd, server.ClientUrl);
        await using var client = new EtcdClient(proxy.ClientUrl);
        await using var outside = new EtcdClient(server.ClientUrl);
        var lease = (await client.Leases.GrantAsync(600)).ID;
        await client.Kv.PutAsync("k", "1");
        Assert.Equal("1", await ReadAsync());
        await outside.Kv.PutAsync("k", "2", new PutOptions { Lease = lease });
        await Eventually.EqualAsync("2", ReadAsync);
        await client.Leases.RevokeAsync(lease);
        await Eventually.EqualAsync("none", ReadAsync);
        await outside.Auth.UserAddAsync("root", "pw");
        await outside.Auth.UserGrantRoleAsync("root", "root");
        await outside.Auth.EnableAsync();
        await Eventually.EqualAsync(EtcdErrors.UserEmpty, async () => (await Record.ExceptionAsync(ReadAsync))?.Message);

        async Task<string> ReadAsync() => (await client.Kv.GetAsync("k", new GetOptions { IsSerializable = true }))
            .Kvs.FirstOrDefault()?.Value.ToStringUtf8() ?? "none";
    }

    // etcd's proxy exits if it cannot reach its advertised address.
    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Netcd, "--advertise-client-url=localhost")]
    public async Task A_proxy_with_unusual_flags_serves_metrics_and_deeply_nested_transactions(
        ServerKind kind, params string[] flags)
    {
        // Each level counts towards the 128 operations of a transaction.
        const int Depth = 120;
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        var port = FreePorts.Take();
        await using var proxy = await GrpcProxy.StartAsync(
            kind, new Uri(server.ClientUrl).Authority,
            ["--max-concurrent-streams=0", $"--metrics-addr=http://localhost:{port}", .. flags]);
        await using var client = new EtcdClient(
            new EtcdClientOptions { Endpoints = [proxy.ClientUrl], CommandTimeout = TimeSpan.FromMinutes(1) });
        var step = new RequestOp { RequestPut = new PutRequest { Key = V3Client.Bytes("k") } };
        for (var level = 0; level < Depth; level++)
        {
            step = new RequestOp { RequestTxn = new TxnRequest { Success = { step } } };
        }

        var answer = new ResponseOp { ResponseTxn = await client.Kv.TxnAsync(step.RequestTxn) };

        for (var level = 0; level < Depth; level++)
        {
            answer = Assert.Single(answer.ResponseTxn.Responses);
        }

        Assert.Equal(2, answer.ResponsePut.Header.Revision);
        Assert.Equal(1, await GrpcProxy.MetricAsync($"http://127.0.0.1:{port}/metrics", "etcd_server_has_leader"));
    }

    [Fact]
    public async Task A_proxy_takes_shorter_headers_than_a_member_so_that_it_can_pass_on_every_token()
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        await using var proxy = await GrpcProxy.StartAsync(ServerKind.Netcd, new Uri(server.ClientUrl).Authority);
        await using var client = new EtcdClient(proxy.ClientUrl);
        await using var outside = new EtcdClient(server.ClientUrl);
        var (accepted, refused) = (new string('t', 59 * 1024), new string('t', 61 * 1024));

        await client.WithToken(accepted).Kv.PutAsync("k", "through the proxy");
        await outside.WithToken(refused).Kv.PutAsync("k", "directly");

        await Assert.ThrowsAsync<EtcdException>(
            () => client.WithToken(refused).WithTimeout(TimeSpan.FromSeconds(2)).Kv.PutAsync("k", "never"));
        Assert.Equal(2, (await outside.Kv.GetAsync("k")).Kvs[0].Version);
    }

    private static IEnumerable<string> Texts(IEnumerable<Google.Protobuf.ByteString> keys) =>
        keys.Select(key => key.ToStringUtf8());

    private static async Task<List<string>> EventsAsync(EtcdWatcher watcher, int count)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(90));
        var keys = new List<string>();
        await foreach (var batch in watcher.ReadAllAsync(limit.Token))
        {
            keys.AddRange(batch.Events.Select(change => change.Kv.Key.ToStringUtf8()));
            if (keys.Count >= count)
            {
                break;
            }
        }

        return keys;
    }
}
