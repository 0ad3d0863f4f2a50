using Netcd.Grpc;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Client.Tests;

public sealed class EtcdClientTests
{
    // The first timeout is long enough for the first connection of the process, unless the machine is stalled.
    [Fact]
    public async Task A_write_without_a_connection_fails_after_its_timeout_with_the_reason()
    {
        const string Reason = "rpc error: code = DeadlineExceeded desc = latest balancer error: connection error: desc = "
            + "\"transport: Error while dialing: dial tcp 127.0.0.1:1: connect: connection refused\"";
        var told = "";
        foreach (var seconds in new[] { 5, 30, 90 })
        {
            told = await FailAsync(TimeSpan.FromSeconds(seconds));
            if (told == Reason)
            {
                break;
            }
        }

        Assert.Equal(Reason, told);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(365)]
    public async Task A_client_whose_interval_for_updates_fits_no_timer_closes_without_an_error(int days)
    {
        var client = new EtcdClient(
            new EtcdClientOptions { Endpoints = ["127.0.0.1:1"], EndpointSyncInterval = TimeSpan.FromDays(days) });

        Assert.Null(await Record.ExceptionAsync(() => client.DisposeAsync().AsTask()));
    }

    [Fact]
    public async Task A_snapshot_with_a_refused_token_fails()
    {
        await using var cluster = await EtcdTestCluster.StartAsync(new() { Flags = ["--bcrypt-cost=4"] });
        await cluster.Client.Auth.UserAddAsync("root", "pw");
        await cluster.Client.Auth.UserGrantRoleAsync("root", "root");
        await cluster.Client.Auth.EnableAsync();

        var problem = await Assert.ThrowsAsync<EtcdException>(
            () => cluster.Client.WithToken("old.1").Maintenance.SnapshotAsync(TestTimeout.Token()).CountAsync().AsTask());

        Assert.Equal(EtcdErrors.InvalidAuthToken, problem.Description);
    }

    [Fact]
    public async Task A_token_that_is_not_ASCII_reaches_the_member()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();

        Assert.Equal(2, (await cluster.Client.WithToken("t\u00c3\u00a9").Kv.PutAsync("k", "v")).Header.Revision);
    }

    [Fact]
    public async Task A_watch_that_is_too_long_to_send_fails_alone()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var (watch, timeout) = (cluster.Client.Watch, TestTimeout.Token());
        await using var earlier = await watch.OpenAsync("k", cancellationToken: timeout);

        var problem = await Assert.ThrowsAsync<EtcdException>(
            () => watch.OpenAsync(new string('k', 3_000_000), cancellationToken: timeout));

        Assert.Equal(StatusCode.ResourceExhausted, problem.Code);
        await using var later = await watch.OpenAsync("k", cancellationToken: timeout);
        await cluster.Client.Kv.PutAsync("k", "v");
        Assert.Single((await earlier.ReadAllAsync(timeout).FirstAsync(timeout)).Events);
        Assert.Single((await later.ReadAllAsync(timeout).FirstAsync(timeout)).Events);
    }

    private static async Task<string> FailAsync(TimeSpan time)
    {
        var failed = new List<FailedAttempt>();
        await using var client = new EtcdClient(
            new EtcdClientOptions
            {
                Endpoints = ["127.0.0.1:1"],
                CommandTimeout = time,
                AttemptFailed = failed.Add,
            });
        var problem = await Assert.ThrowsAsync<EtcdException>(() => client.Kv.PutAsync("k", "v"));
        Assert.Equal((StatusCode.DeadlineExceeded, "context deadline exceeded"), (problem.Code, problem.Message));
        return Assert.Single(failed).Error;
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    public async Task A_call_with_a_timeout_of_zero_or_less_fails_at_once(int seconds)
    {
        await using var client = new EtcdClient("127.0.0.1:1");
        var timed = client.WithTimeout(TimeSpan.FromSeconds(seconds));
        var problem = await Assert.ThrowsAsync<EtcdException>(() => timed.Kv.GetAsync("k"));
        Assert.Equal("context deadline exceeded", problem.Message);
        problem = await Assert.ThrowsAsync<EtcdException>(() => timed.Leases.KeepAliveOnceAsync(1));
        Assert.Equal("context deadline exceeded", problem.Message);
    }

    [Fact]
    public async Task A_timeout_too_long_for_timers_is_no_limit()
    {
        using var stop = new CancellationTokenSource(TimeSpan.FromMilliseconds(50));
        await using var client = new EtcdClient("127.0.0.1:1");
        var timed = client.WithTimeout(TimeSpan.MaxValue);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => timed.Kv.GetAsync("k", null, stop.Token));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => timed.Leases.KeepAliveOnceAsync(1, stop.Token));
    }

    [Fact]
    public async Task Callbacks_for_a_lost_lease_that_block_or_throw_do_not_affect_other_leases()
    {
        await using var client = new EtcdClient("127.0.0.1:1");
        using var over = new ManualResetEventSlim();
        var first = client.Leases.KeepAlive(1);
        await using var second = client.Leases.KeepAlive(2);
        await using var waiting = first.Lost.Register(over.Wait);
        await using var failing = second.Lost.Register(
            () => throw new InvalidOperationException("thrown by a callback"));
        await first.DisposeAsync();
        await second.DisposeAsync();
        Assert.True(first.Lost.IsCancellationRequested && second.Lost.IsCancellationRequested);
        over.Set();
    }

    [Fact]
    public async Task Disposing_the_client_ends_open_watches_and_keep_alives()
    {
        var client = new EtcdClient("127.0.0.1:1");
        var call = client.Kv.GetAsync("k");
        var watch = client.Watch.OpenAsync("k");
        var keepAlive = client.Leases.KeepAlive(1);
        await client.DisposeAsync();
        await client.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => call);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => watch);
        Assert.True(keepAlive.Lost.IsCancellationRequested);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => client.Kv.GetAsync("k"));
        Assert.Throws<ObjectDisposedException>(() => client.Leases.KeepAlive(1));
    }

    [Fact]
    public void Contradictory_options_are_rejected()
    {
        Assert.Throws<ArgumentException>(() => new EtcdClient(new EtcdClientOptions { Endpoints = [] }));
        Assert.Throws<ArgumentException>(
            () => new EtcdClient(new EtcdClientOptions { Endpoints = ["a:1"], Token = "t", Username = "u" }));
        Assert.Throws<ArgumentException>(
            () => new EtcdClient(
                new EtcdClientOptions { Endpoints = ["a:1"], Tls = new EtcdTlsOptions { CertificateFile = "x" } }));
    }

    [Fact]
    public async Task A_lease_is_lost_if_no_member_answers()
    {
        await using var client = new EtcdClient(
            new EtcdClientOptions { Endpoints = ["127.0.0.1:1"], DialTimeout = TimeSpan.FromMilliseconds(1) });
        await using var keepAlive = client.Leases.KeepAlive(1);
        await foreach (var answer in keepAlive.ReadAllAsync())
        {
            Assert.Null(answer);
        }

        Assert.True(keepAlive.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task Leases_are_reported_lost_in_time_while_a_member_reads_no_requests()
    {
        // More than fit in the send queue, so that the sender waits for the member.
        const int Leases = 200;
        var time = new ManualTime();
        using var member = new FakeMember(FakeConduct.Hangs);
        await using var client = new EtcdClient(
            new EtcdClientOptions { Endpoints = [member.Endpoint], DialTimeout = TimeSpan.FromHours(1), Time = time });
        var keepAlives = Enumerable.Range(1, Leases).Select(id => client.Leases.KeepAlive(id)).ToList();
        await member.UntilAsync(member => member.Connections > 0);

        // Time for the sender to fill its queue. If it is too short, the test still passes, but does not test a full
        // queue.
        await Task.Delay(TimeSpan.FromMilliseconds(500));
        time.Suspend(TimeSpan.FromHours(2));
        await member.UntilAsync(_ =>
        {
            time.Advance(TimeSpan.FromSeconds(1));
            return keepAlives.TrueForAll(keepAlive => keepAlive.Lost.IsCancellationRequested);
        });
    }

    [Theory]
    [InlineData(EtcdErrors.NoLeader, EtcdErrors.NoLeader)]
    [InlineData("transport is closing", "rpc error: code = Unavailable desc = transport is closing")]
    public void Error_messages_are_those_of_Go(string description, string expected) =>
        Assert.Equal(expected, new EtcdException(StatusCode.Unavailable, description).Message);
}
