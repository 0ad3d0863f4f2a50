using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Netcd.Client;
using Netcd.TestKit;

namespace Netcd.Testing.Tests;

public sealed class EtcdTestClusterTests
{
    [Fact]
    public async Task A_member_answers_as_soon_as_it_logs_that_it_is_ready()
    {
        string? address = null;
        var isOpen = new TaskCompletionSource<bool>();
        await using var cluster = await EtcdTestCluster.StartAsync(new() { Log = Look });
        address = cluster.Members[0].Endpoint;
        await cluster.Members[0].StopAsync();
        await cluster.Members[0].StartAsync();
        Assert.True(await isOpen.Task);

        void Look(string line)
        {
            if (address is not null && line.Contains("ready to serve client requests", StringComparison.Ordinal))
            {
                using var probe = new TcpClient();
                isOpen.TrySetResult(Record.Exception(() => probe.Connect(IPAddress.Loopback, new Uri(address).Port)) is null);
            }
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Data_survives_new_log_segments_defragmentation_and_a_restart(bool onDisk)
    {
        await using var cluster = await EtcdTestCluster.StartAsync(new() { OnDisk = onDisk, Flags = ["--snapshot-count=5"] });
        var member = cluster.Members[0];
        var value = new string('x', 1_200_000);
        for (var i = 0; i < 6; i++)
        {
            await cluster.Client.Kv.PutAsync($"key{i}", value);
        }

        await cluster.Client.Maintenance.DefragmentAsync(member.Endpoint);
        await member.StopAsync();
        Assert.False(member.IsRunning);
        await member.StartAsync();

        var answer = await cluster.Client.Kv.GetAsync("key", new GetOptions { IsPrefix = true });
        Assert.Equal(6, answer.Kvs.Count(pair => pair.Value.ToStringUtf8() == value));
        Assert.Equal(onDisk, File.Exists($"{member.DataDirectory}/member/snap/db"));
        await cluster.DisposeAsync();
        Assert.False(Directory.Exists(member.DataDirectory));
        await Assert.ThrowsAsync<ObjectDisposedException>(() => member.StartAsync());
    }

    [Fact]
    public async Task Member_in_memory_catches_up_by_a_snapshot()
    {
        var lines = new ConcurrentQueue<string>();
        await using var cluster = await EtcdTestCluster.StartAsync(
            new() { Members = 3, Flags = ["--snapshot-count=10", "--snapshot-catchup-entries=5"], Log = lines.Enqueue });
        var stopped = await cluster.WaitForLeaderAsync();
        await stopped.StopAsync();
        var leader = await cluster.WaitForLeaderAsync();
        Assert.NotSame(stopped, leader);
        for (var i = 0; i < 50; i++)
        {
            await cluster.Client.Kv.PutAsync("key", "value");
        }

        // The leader drops entries only after a snapshot, and saves at most one in a second.
        lines.Clear();
        var timeout = TestTimeout.Token();
        while (!lines.Any(line => line.StartsWith(leader.Name) && line.Contains("saved snapshot")))
        {
            await cluster.Client.Kv.PutAsync("other", "value", null, timeout);
        }

        await stopped.StartAsync();
        Assert.Equal(50, (await cluster.Client.ForEndpoint(stopped.Endpoint).Kv.GetAsync("key")).Kvs[0].Version);
        Assert.Contains(lines, line => line.StartsWith(stopped.Name) && line.Contains("restore-took"));
    }

    [Fact]
    public async Task Clusters_that_start_together_share_nothing() =>
        await Task.WhenAll(Enumerable.Range(0, 8).Select(async _ =>
        {
            await using var cluster = await EtcdTestCluster.StartAsync();
            Assert.Equal(2, (await cluster.Client.Kv.PutAsync("key", "value")).Header.Revision);
        }));

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Lease_expires_exactly_when_the_time_reaches_its_end(int members)
    {
        await using var cluster = await EtcdTestCluster.StartAsync(new() { Members = members, FreezesTime = true });
        var lease = await cluster.Client.Leases.GrantAsync(3600);
        await cluster.Client.Kv.PutAsync("key", "value", new PutOptions { Lease = lease.ID });

        await cluster.AdvanceTimeAsync(TimeSpan.FromHours(1) - TimeSpan.FromTicks(1));
        Assert.Single((await cluster.Client.Kv.GetAsync("key")).Kvs);
        await cluster.AdvanceTimeAsync(TimeSpan.FromTicks(1));
        foreach (var endpoint in cluster.Endpoints)
        {
            Assert.Empty((await cluster.Client.ForEndpoint(endpoint).Kv.GetAsync("key", new GetOptions { IsSerializable = true })).Kvs);
        }

        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => cluster.AdvanceTimeAsync(TimeSpan.FromTicks(-1)));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => cluster.AdvanceTimeAsync(TimeSpan.MaxValue));
    }

    [Fact]
    public async Task Time_that_is_not_frozen_also_passes_by_itself()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var lease = await cluster.Client.Leases.GrantAsync(3600);
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(600));
        Assert.InRange((await cluster.Client.Leases.TimeToLiveAsync(lease.ID)).TTL, 2900, 2999);
    }

    [Fact]
    public async Task Login_token_expires_when_the_time_moves()
    {
        await using var cluster = await EtcdTestCluster.StartAsync(new() { Flags = ["--bcrypt-cost=4"] });
        await cluster.Client.Auth.UserAddAsync("root", "secret");
        await cluster.Client.Auth.UserGrantRoleAsync("root", "root");
        await cluster.Client.Auth.EnableAsync();
        var failures = new ConcurrentQueue<FailedAttempt>();
        await using var root = new EtcdClient(cluster.Client.Options with
        {
            Username = "root", Password = "secret", DialTimeout = TimeSpan.FromSeconds(30), AttemptFailed = failures.Enqueue,
        });
        await root.Kv.GetAsync("key");
        await cluster.AdvanceTimeAsync(TimeSpan.FromHours(1));
        await root.Kv.GetAsync("key");
        Assert.Contains(EtcdErrors.InvalidAuthToken, Assert.Single(failures).Error);
    }

    [Fact]
    public async Task Disposing_waits_neither_for_a_watch_nor_for_a_quorum()
    {
        await using var cluster = await EtcdTestCluster.StartAsync(
            new() { Members = 3, Flags = ["--election-timeout=20000"], Log = _ => throw new InvalidOperationException() });
        await using var client = new EtcdClient(cluster.Endpoints[0]);
        await using var watcher = await client.Watch.OpenAsync("key");
        var clock = Stopwatch.StartNew();
        await Task.WhenAll(cluster.Members.Select(member => member.StopAsync()));
        var start = cluster.Members[0].StartAsync();
        await Eventually.TrueAsync(() => cluster.Members[0].IsRunning);

        await cluster.DisposeAsync();
        await Assert.ThrowsAsync<InvalidOperationException>(() => start);
        Assert.InRange(clock.Elapsed.TotalSeconds, 0, 20);
    }

    [Fact]
    public async Task Member_whose_port_is_taken_reports_it_and_can_start_later()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var member = cluster.Members[0];
        await member.StopAsync();
        using (var other = new TcpListener(IPAddress.Loopback, new Uri(member.Endpoint).Port))
        {
            other.Start();
            Assert.Contains("address already in use", (await Assert.ThrowsAsync<InvalidOperationException>(() => member.StartAsync())).Message);
        }

        await member.StartAsync();
        Assert.True(member.IsRunning);
    }

    [Fact]
    public async Task Fatal_error_stops_only_the_member_and_is_thrown_at_the_end()
    {
        await using var cluster = await EtcdTestCluster.StartAsync(new() { OnDisk = true });
        var member = cluster.Members[0];
        Directory.Move($"{member.DataDirectory}/member/wal", $"{member.DataDirectory}/gone");
        await Assert.ThrowsAsync<EtcdException>(async () =>
        {
            for (var i = 0; i < 10; i++)
            {
                await cluster.Client.WithFailFast().Kv.PutAsync("key", new string('x', 1_200_000));
            }
        });
        await Eventually.TrueAsync(() => !member.IsRunning);
        var problem = await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.DisposeAsync().AsTask());
        Assert.StartsWith("member-1 has failed: ", problem.Message);
        Assert.False(Directory.Exists(member.DataDirectory));
    }

    [Theory]
    [InlineData(0, "--pre-vote", "1 to 7 members")]
    [InlineData(1, "--nonsense", "flag provided but not defined")]
    [InlineData(1, "word", "'word' is not a flag")]
    [InlineData(1, "--max-txn-ops=many", "invalid value")]
    [InlineData(1, "--log-level=loud", "loud")]
    [InlineData(1, "--election-timeout=1", "--election-timeout")]
    [InlineData(1, "--name=other", "does not support --name")]
    [InlineData(1, "--data-dir=other", "does not support --data-dir")]
    [InlineData(1, "--help", "does not support --help")]
    public async Task Invalid_options_are_rejected(int members, string flag, string message)
    {
        var problem = await Assert.ThrowsAnyAsync<ArgumentException>(
            () => EtcdTestCluster.StartAsync(new() { Members = members, Flags = [flag] }));
        Assert.Contains(message, problem.Message);
    }
}
