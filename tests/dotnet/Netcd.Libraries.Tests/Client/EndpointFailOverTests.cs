using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

namespace Netcd.Client.Tests;

/// <summary>If one of several endpoints fails, no call fails, not even a write that must not be repeated.</summary>
public sealed class EndpointFailOverTests
{
    // Each client starts at a random endpoint, so several clients are needed to cover all.
    private const int Clients = 12;

    [Theory]
    [InlineData(nameof(FakeConduct.Hangs))]
    [InlineData(nameof(FakeConduct.Closes))]
    [InlineData(nameof(FakeConduct.SpeaksHttp1))]
    [InlineData(nameof(FakeConduct.Drains))]
    [InlineData(nameof(FakeConduct.IsLearner))]
    public async Task A_call_succeeds_at_another_endpoint(string conduct)
    {
        using var troubled = new FakeMember(Enum.Parse<FakeConduct>(conduct));
        using var sound = new FakeMember(FakeConduct.Serves);
        for (var i = 0; i < Clients; i++)
        {
            await using var client = Client(TimeProvider.System, troubled, sound);
            await client.Kv.PutAsync("k", "v");
            await client.Kv.GetAsync("k");
        }
    }

    [Theory]
    [InlineData(nameof(FakeConduct.FindsAMember))]
    [InlineData(nameof(FakeConduct.CancelsAtFirst))]
    public async Task Reads_and_snapshots_are_retried_after_a_load_balancer_rejects_them(string conduct)
    {
        using var readMember = new FakeMember(Enum.Parse<FakeConduct>(conduct));
        await using var reader = new EtcdClient(readMember.Endpoint);
        await reader.Kv.GetAsync("k");

        using var savedMember = new FakeMember(Enum.Parse<FakeConduct>(conduct));
        await using var saver = new EtcdClient(savedMember.Endpoint);
        await foreach (var part in saver.Maintenance.SnapshotAsync())
        {
            Assert.Empty(part.Blob);
        }
    }

    [Theory]
    [InlineData(nameof(FakeConduct.FindsAMember), StatusCode.Unavailable)]
    [InlineData(nameof(FakeConduct.CancelsAtFirst), StatusCode.Canceled)]
    [InlineData(nameof(FakeConduct.TimesOutAtFirst), StatusCode.DeadlineExceeded)]
    [InlineData(nameof(FakeConduct.FindsItsLeader), StatusCode.DeadlineExceeded)]
    [InlineData(nameof(FakeConduct.StopsDuringCall), StatusCode.Unavailable)]
    [InlineData(nameof(FakeConduct.ResetsCall), StatusCode.Unavailable)]
    public async Task Writes_are_not_retried_after_a_load_balancer_rejects_them(string conduct, StatusCode code)
    {
        using var member = new FakeMember(Enum.Parse<FakeConduct>(conduct));
        await using var client = new EtcdClient(member.Endpoint);

        var problem = await Assert.ThrowsAsync<EtcdException>(() => client.Kv.PutAsync("k", "v"));

        Assert.Equal((code, 1), (problem.Code, member.Calls));
    }

    [Fact]
    public async Task A_connection_that_is_reset_at_once_fails_its_call_as_unavailable()
    {
        using var member = new FakeMember(FakeConduct.ResetsConnections);
        using var channel = new Netcd.Grpc.Client.GrpcChannel(new Uri($"http://{member.Endpoint}"));

        // The moment of the reset decides which exception the framework throws.
        for (var i = 0; i < 300; i++)
        {
            var problem = await Assert.ThrowsAsync<Netcd.Grpc.Client.GrpcException>(() => channel.CallAsync("/a/b", []));
            Assert.Equal(StatusCode.Unavailable, problem.Code);
        }
    }

    [Fact]
    public async Task A_watch_that_a_learner_rejects_waits_for_another_member()
    {
        using var member = new FakeMember(FakeConduct.RefusesStreams);
        await using var client = new EtcdClient(member.Endpoint);
        using var stop = new CancellationTokenSource();

        var watch = client.Watch.OpenAsync("k", cancellationToken: stop.Token);
        await member.UntilAsync(member => member.Calls >= 3 || watch.IsCompleted);
        Assert.False(watch.IsCompleted);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => watch);
    }

    [Fact]
    public async Task A_stream_waits_longer_than_the_dial_timeout_for_a_new_token()
    {
        var dialTimeout = TimeSpan.FromMilliseconds(500);
        using var member = new FakeMember(FakeConduct.Serves);
        await using var client = new EtcdClient(
            new EtcdClientOptions
            {
                Endpoints = [member.Endpoint], Username = "user", Password = "password", DialTimeout = dialTimeout,
            });
        for (var attempt = 1; !await IsLoggedInAsync(client); attempt++)
        {
            // The first connection of the process may take longer than the limit.
            Assert.InRange(attempt, 1, 100);
        }

        member.IsAway = true;
        var opening = client.OpenStreamAsync("/etcdserverpb.Watch/Watch", WatchResponse.Parser);
        await Task.Delay(dialTimeout * 2);
        Assert.False(opening.IsCompleted);
        member.IsAway = false;
        using var stream = await opening.WaitAsync(TimeSpan.FromMinutes(1));
    }

    [Fact]
    public async Task If_all_endpoints_fail_the_call_fails_with_the_reason()
    {
        using var one = new FakeMember(FakeConduct.Closes);
        using var other = new FakeMember(FakeConduct.Closes);
        await using var client = new EtcdClient(
            new EtcdClientOptions { Endpoints = [one.Endpoint, other.Endpoint], FailsFast = true });

        var problem = await Assert.ThrowsAsync<EtcdException>(() => client.Kv.PutAsync("k", "v"));

        Assert.Equal(StatusCode.Unavailable, problem.Code);
        Assert.StartsWith(
            "connection error: desc = \"error reading server preface: ", problem.Description, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_that_closes_the_connection_at_each_call_is_reported_as_draining()
    {
        using var member = new FakeMember(FakeConduct.Drains);
        await using var client = new EtcdClient(
            new EtcdClientOptions { Endpoints = [member.Endpoint], FailsFast = true });

        var problem = await Assert.ThrowsAsync<EtcdException>(() => client.Kv.PutAsync("k", "v"));

        Assert.Equal((StatusCode.Unavailable, "the connection is draining"), (problem.Code, problem.Description));
    }

    [Fact]
    public async Task A_new_client_with_two_endpoints_opens_one_connection()
    {
        using var one = new FakeMember(FakeConduct.Serves);
        using var other = new FakeMember(FakeConduct.Serves);
        await using var client = Client(new StandingTime(), one, other);

        await client.Kv.PutAsync("k", "v");
        await client.Kv.GetAsync("k");

        Assert.Equal(1, one.Connections + other.Connections);
    }

    private static async Task<bool> IsLoggedInAsync(EtcdClient client)
    {
        try
        {
            await client.LogInAsync();
            return true;
        }
        catch (EtcdException problem) when (problem.Code == StatusCode.DeadlineExceeded)
        {
            return false;
        }
    }

    private static EtcdClient Client(TimeProvider time, FakeMember one, FakeMember other) => new(
        new EtcdClientOptions
        {
            Endpoints = [one.Endpoint, other.Endpoint],
            CommandTimeout = time is StandingTime ? null : TimeSpan.FromMinutes(1),
            Time = time,
        });
}
