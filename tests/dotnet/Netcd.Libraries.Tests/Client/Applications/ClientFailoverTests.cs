using Microsoft.Extensions.Caching.Distributed;
using Netcd.Extensions.Caching;
using Netcd.Grpc;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Client.Tests.Applications;

/// <summary>Members that accept calls but cannot serve them. The tests of whole programs have real partitions.</summary>
public sealed class ClientFailoverTests
{
    [Fact]
    public async Task A_late_answer_to_a_renewal_does_not_lengthen_the_lease()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        using var relay = new TxnRelay(cluster.Endpoints[0]);
        var time = new ManualTime();
        await using var client = new EtcdClient(new EtcdClientOptions { Endpoints = [relay.Endpoint], Time = time });
        await using var keepAlive = client.Leases.KeepAlive((await client.Leases.GrantAsync(300)).ID);
        await using var answers = keepAlive.ReadAllAsync(TestTimeout.Token()).GetAsyncEnumerator();
        await answers.MoveNextAsync();
        Assert.Equal(TimeSpan.FromSeconds(300), keepAlive.TimeLeft);

        var gate = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        relay.Answers = gate.Task;
        time.Advance(TimeSpan.FromSeconds(100));
        await Eventually.TrueAsync(() => relay.Requests == 3);
        time.Advance(TimeSpan.FromSeconds(0.4));
        gate.SetResult();
        await answers.MoveNextAsync();
        Assert.Equal(TimeSpan.FromSeconds(299.6), keepAlive.TimeLeft);
    }

    [Fact]
    public async Task A_member_without_a_leader_fails_no_login_and_no_write_and_is_used_again_later()
    {
        await using var sound = await EtcdTestCluster.StartAsync();
        await using var lone = await StartLeaderlessAsync();
        string[] both = [lone.Endpoints[0], sound.Endpoints[0]];
        for (var i = 0; i < 8; i++)
        {
            // Each client starts at a random endpoint. A login that waited there would time out after seven seconds.
            var failures = new List<string>();
            var options = EtcdClientOptions.Parse($"{string.Join(',', both)};Username=shop;Password=pw;DialTimeout=6");
            await using var user = new EtcdClient(options with { AttemptFailed = attempt => failures.Add(attempt.Error) });
            await user.LogInAsync();
            Assert.Contains(EtcdErrors.AuthNotEnabled, Assert.Single(failures));
        }

        await using var writer = new EtcdClient(lone.Endpoints[0]);
        await writer.Maintenance.StatusAsync();
        writer.SetEndpoints(both);
        for (var i = 0; i < 10; i++)
        {
            await writer.WithFailover().Kv.PutAsync("k", "v");
            await writer.Kv.PutAsync("k", "v");
        }

        Assert.Equal(20, (await sound.Client.Kv.GetAsync("k")).Kvs[0].Version);
        await lone.Members[1].StartAsync();
        var cluster = (await lone.Client.Maintenance.StatusAsync()).Header.ClusterId;
        await Eventually.EqualAsync(cluster, async () => (await writer.WithFailover().Kv.GetAsync("k")).Header.ClusterId);
    }

    [Fact]
    public async Task A_write_that_a_silent_member_has_is_not_sent_again()
    {
        await using var sound = await EtcdTestCluster.StartAsync();
        using var silent = new FakeMember(FakeConduct.GoesSilent);
        await using var client = new EtcdClient($"{silent.Endpoint};KeepAliveTime=0;ConnectTimeout=0");
        var write = client.WithFailover().Kv.PutAsync("k", "v");
        var read = client.WithFailover().Kv.GetAsync("k");
        client.SetEndpoints([silent.Endpoint, sound.Endpoints[0]]);
        var problem = await Assert.ThrowsAsync<EtcdException>(() => write.WaitAsync(TestTimeout.Token()));
        Assert.Equal(
            (StatusCode.Unavailable, $"{silent.Endpoint} does not reach the quorum that another member has"),
            (problem.Code, problem.Description));
        Assert.Empty((await read.WaitAsync(TestTimeout.Token())).Kvs);
    }

    [Fact]
    public async Task A_call_outlasts_the_quorum_timeout_while_there_is_a_quorum()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var time = new ManualTime();
        await using var client = new EtcdClient(new EtcdClientOptions { Endpoints = cluster.Endpoints, Time = time });
        var request = new Proto.Lock.LockRequest
        {
            Name = Google.Protobuf.ByteString.CopyFromUtf8("jobs"), Lease = (await client.Leases.GrantAsync(600)).ID,
        };
        var held = await cluster.Client.LockAsync("jobs");
        var waiting = client.WithFailover(new() { QuorumTimeout = TimeSpan.FromSeconds(5) })
            .CallAsync("/v3lockpb.Lock/Lock", Google.Protobuf.MessageExtensions.ToByteArray(request), isRepeatable: false);
        var state = client.Core.Endpoints.Next(null, out _);
        for (var second = 0; second < 8; second++)
        {
            var before = state.Confirmations;
            time.Advance(TimeSpan.FromSeconds(1));
            await Eventually.TrueAsync(() => state.Confirmations > before && !state.IsChecked);
        }

        await held.DisposeAsync();
        Assert.NotEmpty(await waiting.WaitAsync(TestTimeout.Token()));
    }

    [Fact]
    public async Task Without_a_quorum_the_cache_says_so_and_a_view_that_requires_a_leader_does_not_wait()
    {
        await using var lone = await StartLeaderlessAsync();
        await using var client = new EtcdClient(lone.Endpoints[0]);
        var cache = new EtcdCache(client, "cache/");
        var problem = await Assert.ThrowsAsync<EtcdException>(() => cache.SetStringAsync("k", "v"));
        Assert.Equal((StatusCode.Unavailable, "no member has reached a quorum for 5s"), (problem.Code, problem.Description));
        problem = await Assert.ThrowsAsync<EtcdException>(() => client.WithRequireLeader().WithFailover().Kv.PutAsync("k", "v"));
        Assert.Equal(EtcdErrors.NoLeader, problem.Description);
    }

    [Fact]
    public async Task Without_a_quorum_serializable_reads_still_reach_a_member_that_was_set_aside()
    {
        await using var lone = await StartLeaderlessAsync();
        using var silent = new FakeMember(FakeConduct.GoesSilent);
        await using var client = new EtcdClient($"{lone.Endpoints[0]},{silent.Endpoint};KeepAliveTime=0;CommandTimeout=0.5");
        await Assert.ThrowsAsync<EtcdException>(() => client.ForEndpoint(silent.Endpoint).Kv.GetAsync("k"));
        await Eventually.EqualAsync(
            EtcdErrors.NoLeader,
            async () => (await Record.ExceptionAsync(() => client.ForEndpoint(lone.Endpoints[0]).WithRequireLeader().Kv.PutAsync("k", "v")))?.Message);
        await Eventually.EqualAsync(
            true, async () => await Record.ExceptionAsync(() => client.Kv.GetAsync("k", new GetOptions { IsSerializable = true })) is null);
    }

    [Fact]
    public async Task Plain_calls_that_their_caller_cancels_set_a_silent_member_aside()
    {
        await using var sound = await EtcdTestCluster.StartAsync();
        using var silent = new FakeMember(FakeConduct.GoesSilent);
        await using var client = new EtcdClient($"{silent.Endpoint};KeepAliveTime=0");
        using var stop = new CancellationTokenSource();
        var read = client.Kv.GetAsync("k", null, stop.Token);
        var state = client.Core.Endpoints.Next(null, out _);
        client.SetEndpoints([silent.Endpoint, sound.Endpoints[0]]);
        await client.ForEndpoint(sound.Endpoints[0]).Kv.GetAsync("k");
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => read);
        await Eventually.TrueAsync(() => state.IsAside);
    }

    [Fact]
    public async Task A_lock_keeps_the_quorum_timeout_of_its_view()
    {
        await using var lone = await StartLeaderlessAsync();
        var view = lone.Client.ForEndpoint(lone.Endpoints[0]).WithFailover(new() { QuorumTimeout = TimeSpan.FromSeconds(2) });
        Assert.EndsWith("a quorum for 2s", (await Assert.ThrowsAsync<EtcdException>(() => view.LockAsync("jobs"))).Description);
    }

    // Its first member runs.
    private static async Task<EtcdTestCluster> StartLeaderlessAsync()
    {
        var cluster = await EtcdTestCluster.StartAsync(
            new() { Members = 2, Flags = ["--heartbeat-interval=50", "--election-timeout=500"] });
        await cluster.Members[1].StopAsync();
        await Eventually.EqualAsync(0UL, async () => (await cluster.Client.Maintenance.StatusAsync(cluster.Endpoints[0])).Leader);
        return cluster;
    }
}
