using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Client.Tests.Applications;

public sealed class HeldLockTests
{
    [Fact]
    public async Task Tasks_of_one_client_exclude_each_other_and_leave_no_lease()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var (client, inside) = (cluster.Client.InNamespace("app/"), 0);
        await Task.WhenAll(Enumerable.Range(0, 20).Select(async _ =>
        {
            await using var held = await client.LockAsync("jobs");
            Assert.Equal(1, Interlocked.Increment(ref inside));
            Assert.Null(await client.TryLockAsync("jobs"));
            Assert.True((await client.Kv.Txn().If(held.IsOwner).CommitAsync()).Succeeded);
            Interlocked.Decrement(ref inside);
        }));
        Assert.Empty((await client.Leases.LeasesAsync()).Leases);
    }

    [Fact]
    public async Task A_wait_that_is_canceled_or_loses_its_lease_leaves_the_queue()
    {
        await using var cluster = await EtcdTestCluster.StartAsync(new() { FreezesTime = true });
        var client = cluster.Client;
        await using var held = await client.LockAsync("jobs", ttlSeconds: 3600);
        using var stop = new CancellationTokenSource();
        var (canceled, expiring) = (client.LockAsync("jobs", 3600, stop.Token), client.LockAsync("jobs", ttlSeconds: 2));
        await Eventually.EqualAsync(3, async () => (await client.Kv.GetStringsAsync("jobs/")).Count);
        await stop.CancelAsync();
        Assert.Equal(stop.Token, (await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceled)).CancellationToken);
        await cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(1));
        await Assert.ThrowsAsync<EtcdLockException>(() => expiring.WaitAsync(TestTimeout.Token()));
        Assert.Single(await client.Kv.GetStringsAsync("jobs/"));
        Assert.Single((await client.Leases.LeasesAsync()).Leases);
    }

    [Fact]
    public async Task A_lost_lock_says_so_and_its_disposal_frees_no_other()
    {
        await using var cluster = await EtcdTestCluster.StartAsync(new() { FreezesTime = true });
        var client = cluster.Client;
        var lost = await client.LockAsync("jobs", ttlSeconds: 2);
        await cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(1));
        await using var next = await client.TryLockAsync("jobs");
        await Eventually.TrueAsync(() => lost.Lost.IsCancellationRequested);
        Assert.False((await client.Kv.Txn().If(lost.IsOwner).CommitAsync()).Succeeded);
        await lost.DisposeAsync();
        Assert.True((await client.Kv.Txn().If(next!.IsOwner).CommitAsync()).Succeeded);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_deleted_key_or_lease_is_noticed_long_before_the_next_renewal(bool isKey)
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await using var held = await cluster.Client.LockAsync("jobs", ttlSeconds: 9_000_000);
        var own = (await cluster.Client.Kv.GetAsync("jobs/", new() { IsPrefix = true })).Kvs[0];
        Assert.False(held.Lost.IsCancellationRequested);
        await (isKey ? cluster.Client.Kv.DeleteAsync(own.Key) : (Task)cluster.Client.Leases.RevokeAsync(own.Lease));
        await Eventually.TrueAsync(() => held.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task A_holder_without_renewals_is_told_before_its_lease_ends()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var time = new ManualTime();
        await using var client = new EtcdClient(new EtcdClientOptions { Endpoints = cluster.Endpoints, Time = time, DialTimeout = TimeSpan.FromHours(1) });
        var held = await client.LockAsync("jobs", ttlSeconds: 100);
        await cluster.Members[0].StopAsync();
        time.Advance(TimeSpan.FromSeconds(79));
        Assert.False(held.Lost.IsCancellationRequested);
        time.Advance(TimeSpan.FromSeconds(2));
        await Eventually.TrueAsync(() => held.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task An_ordinary_key_under_the_name_is_reported()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await cluster.Client.Kv.PutAsync("users/1", "Ada");
        Assert.Contains("\"users/1\"", (await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.Client.LockAsync("users"))).Message);
        Assert.Empty((await cluster.Client.Leases.LeasesAsync()).Leases);
    }

    [Fact]
    public async Task Disposing_the_lock_of_a_session_releases_it_once()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await using var session = await EtcdSession.OpenAsync(cluster.Client);
        var first = new EtcdLock(session, "jobs");
        await first.LockAsync();
        await first.DisposeAsync();
        Assert.Empty(await cluster.Client.Kv.GetStringsAsync("jobs/"));

        await using var second = new EtcdLock(session, "jobs");
        await second.LockAsync();
        await first.DisposeAsync();
        Assert.Single(await cluster.Client.Kv.GetStringsAsync("jobs/"));
    }
}
