using Google.Protobuf;
using Netcd.Grpc;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Client.Tests.Applications;

/// <summary>What <see cref="EtcdClientOptions.ConnectTimeout"/> ends, and what it leaves alone.</summary>
public sealed class OutageTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMilliseconds(200);

    private static readonly Dictionary<string, Func<EtcdClient, Task>> Calls = new()
    {
        ["put"] = client => client.Kv.PutAsync("k", "v"),
        ["get at one"] = client => client.ForEndpoint(client.Endpoints[0]).Kv.GetAsync("k"),
        ["open watch"] = client => client.Watch.OpenAsync("k"),
        ["watch"] = client => client.Watch.WatchAsync("k").FirstAsync().AsTask(),
        ["renew"] = client => client.Leases.KeepAliveOnceAsync(1),
        ["snapshot"] = client => client.Maintenance.SnapshotAsync().FirstAsync().AsTask(),
        ["lock"] = client => client.LockAsync("k"),
    };

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(1, true)]
    [InlineData(2, true)]
    public async Task Every_kind_of_call_fails_without_a_member(int count, bool hangs)
    {
        var conduct = hangs ? FakeConduct.Hangs : FakeConduct.Closes;
        using FakeMember first = new(conduct), second = new(conduct);
        await using var client = new EtcdClient(
            new EtcdClientOptions { Endpoints = [.. new[] { first.Endpoint, second.Endpoint }.Take(count)], ConnectTimeout = Limit });
        await Task.WhenAll(Calls.Select(async call =>
        {
            var problem = await Assert.ThrowsAsync<EtcdException>(() => call.Value(client).WaitAsync(TestTimeout.Token()));
            Assert.StartsWith($"{call.Key} Unavailable no member could be reached for 200ms: ", $"{call.Key} {problem.Code} {problem.Description}");
        }));
    }

    [Fact]
    public async Task The_default_is_fifteen_seconds_and_a_command_timeout_replaces_it()
    {
        using var member = new FakeMember(FakeConduct.Hangs);
        var time = new ManualTime();
        await using var client = new EtcdClient(new EtcdClientOptions { Endpoints = [member.Endpoint], Time = time });
        using var stop = new CancellationTokenSource();
        var plain = client.Kv.GetAsync("k");
        var patient = client.WithTimeout(TimeSpan.FromHours(1)).Kv.GetAsync("k", null, stop.Token);
        time.Advance(TimeSpan.FromSeconds(14.9));
        await Task.Delay(50);
        Assert.False(plain.IsCompleted);
        time.Advance(TimeSpan.FromSeconds(0.1));
        Assert.Contains("for 15s", (await Assert.ThrowsAsync<EtcdException>(() => plain.WaitAsync(TestTimeout.Token()))).Message);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => patient);
    }

    [Fact]
    public async Task A_started_watch_outlives_an_outage_that_fails_a_call()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await using var client = new EtcdClient(new EtcdClientOptions { Endpoints = cluster.Endpoints, ConnectTimeout = Limit });
        await client.WithTimeout(TimeSpan.FromMinutes(1)).Kv.GetAsync("k");
        await using var watcher = await client.Watch.OpenAsync("k");
        await cluster.Members[0].StopAsync();
        await Assert.ThrowsAsync<EtcdException>(() => client.Kv.GetAsync("k"));
        var problem = await Assert.ThrowsAsync<EtcdException>(() => client.Kv.GetAsync("k"));
        Assert.Contains("no member could be reached", problem.Message);

        await cluster.Members[0].StartAsync();
        await cluster.Client.Kv.PutAsync("k", "v");
        Assert.Equal("v", (await watcher.ReadAllAsync(TestTimeout.Token()).FirstAsync()).Events[0].Kv.Value.ToStringUtf8());
    }

    // The shortest time between pings is ten seconds.
    [Fact]
    [Trait(TestGroup.Name, TestGroup.Slow)]
    public async Task A_member_that_answers_no_ping_is_unavailable()
    {
        using var member = new FakeMember(FakeConduct.GoesSilent);
        await using var client = new EtcdClient($"{member.Endpoint};KeepAliveTimeout=1");
        var problem = await Assert.ThrowsAsync<EtcdException>(() => client.Kv.PutAsync("k", "v").WaitAsync(TestTimeout.Token()));
        Assert.Equal((StatusCode.Unavailable, 1), (problem.Code, member.Connections));
    }

    [Fact]
    public async Task A_slow_answer_of_a_connected_member_is_no_outage()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await using var client = new EtcdClient(new EtcdClientOptions { Endpoints = cluster.Endpoints, ConnectTimeout = Limit });
        var lease = await client.WithTimeout(TimeSpan.FromMinutes(1)).Leases.GrantAsync(60);
        var held = await cluster.Client.LockAsync("jobs");
        var request = new Proto.Lock.LockRequest { Name = ByteString.CopyFromUtf8("jobs"), Lease = lease.ID };
        var waiting = client.CallAsync("/v3lockpb.Lock/Lock", request.ToByteArray(), isRepeatable: false);
        await Task.Delay(Limit * 4);
        await held.DisposeAsync();
        Assert.NotEmpty(await waiting.WaitAsync(TestTimeout.Token()));
    }
}
