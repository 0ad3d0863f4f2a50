using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Netcd.Client;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Extensions.Caching.Tests;

public sealed class EtcdCacheTests : IAsyncLifetime
{
    private static readonly DistributedCacheEntryOptions Sliding = new() { SlidingExpiration = TimeSpan.FromMinutes(10) };

    private readonly DayClock _time = new();
    private EtcdTestCluster _cluster = null!;
    private ServiceProvider _services = null!;

    private IDistributedCache Cache => _services.GetRequiredService<IDistributedCache>();

    public async Task InitializeAsync()
    {
        _cluster = await EtcdTestCluster.StartAsync(new() { FreezesTime = true });
        _services = new ServiceCollection().AddEtcdClient(_ => new() { Endpoints = _cluster.Endpoints, Time = _time })
            .AddEtcdCache().BuildServiceProvider();
    }

    public async Task DisposeAsync()
    {
        await _services.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task An_entry_without_expiration_stays_until_it_is_removed()
    {
        Assert.Null(Cache.Get(""));
        Cache.Set("", []);
        Cache.Set("k", [1, 2], new() { AbsoluteExpirationRelativeToNow = TimeSpan.MaxValue });
        Cache.Refresh("missing");
        await PassAsync(1_000_000);
        Assert.Empty(Cache.Get("")!);
        Assert.Equal([1, 2], Cache.Get("k"));
        Cache.Remove("k");
        Assert.Null(Cache.Get("k"));
    }

    [Fact]
    public async Task Reads_and_refreshes_extend_a_sliding_entry_without_a_write()
    {
        await Cache.SetStringAsync("k", "v", Sliding);
        var revision = (await _cluster.Client.Kv.GetAsync("k")).Header.Revision;
        await PassAsync(9);
        Assert.Equal("v", await Cache.GetStringAsync("k"));
        await PassAsync(9);
        await Cache.RefreshAsync("k");
        await PassAsync(9);
        Assert.Equal("v", await Cache.GetStringAsync("k"));
        Assert.Equal(revision, (await _cluster.Client.Kv.GetAsync("k")).Header.Revision);
        await PassAsync(10);
        Assert.Null(await Cache.GetAsync("k"));
    }

    [Fact]
    public async Task An_absolute_expiration_ends_a_sliding_entry_and_is_exact()
    {
        await Cache.SetStringAsync("k", "v", new DistributedCacheEntryOptions { SlidingExpiration = Sliding.SlidingExpiration, AbsoluteExpiration = _time.Now.AddMinutes(15) });
        await PassAsync(9);
        Assert.NotNull(await Cache.GetAsync("k"));
        await PassAsync(6);
        Assert.Null(await Cache.GetAsync("k"));
        await PassAsync(4);
        Assert.Empty((await _cluster.Client.Kv.GetAsync("cache/k")).Kvs);

        await Cache.SetStringAsync("k", "v", new DistributedCacheEntryOptions { AbsoluteExpirationRelativeToNow = TimeSpan.FromMilliseconds(100) });
        _time.Now = _time.Now.AddMilliseconds(99);
        Assert.NotNull(await Cache.GetAsync("k"));
        _time.Now = _time.Now.AddMilliseconds(1);
        Assert.Null(await Cache.GetAsync("k"));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => Cache.SetStringAsync("k", "v", new DistributedCacheEntryOptions { AbsoluteExpiration = _time.Now }));
    }

    [Fact]
    public async Task Racing_writers_leave_one_lease_and_readers_never_miss()
    {
        await Cache.SetStringAsync("k", "v", Sliding);
        await Task.WhenAll(Enumerable.Range(0, 8).Select(async _ =>
        {
            for (var i = 0; i < 30; i++)
            {
                await Cache.SetStringAsync("k", "v", Sliding);
                Assert.Equal("v", await Cache.GetStringAsync("k"));
            }
        }));
        await Assert.ThrowsAsync<EtcdException>(() => Cache.SetAsync("k", new byte[1_700_000], Sliding));
        await Assert.ThrowsAsync<EtcdException>(() => Cache.SetAsync("k", new byte[3_000_000], Sliding));
        Assert.Single((await _cluster.Client.Leases.LeasesAsync()).Leases);
        await Cache.RemoveAsync("k");
        Assert.Empty((await _cluster.Client.Leases.LeasesAsync()).Leases);
    }

    [Fact]
    public async Task A_write_that_is_canceled_on_its_way_leaves_no_lease_behind()
    {
        await Cache.SetStringAsync("k", "v", Sliding);
        using var stop = new CancellationTokenSource();
        var writing = Cache.SetStringAsync("k", "w", Sliding, stop.Token);
        await stop.CancelAsync();
        await writing;
        Assert.Single((await _cluster.Client.Leases.LeasesAsync()).Leases);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Cache.RemoveAsync("k", stop.Token));
        Assert.NotNull(await Cache.GetAsync("k"));
    }

    [Fact]
    public async Task The_value_of_another_program_is_a_miss_and_its_lease_stays()
    {
        var leased = new PutOptions { Lease = (await _cluster.Client.Leases.GrantAsync(60)).ID };
        await _cluster.Client.Kv.Txn().Then(Op.Put("cache/k", "a value of another program", leased), Op.Put("other", "v", leased)).CommitAsync();
        Assert.Null(await Cache.GetAsync("k"));
        await Cache.SetStringAsync("k", "v");
        Assert.Equal("v", await _cluster.Client.Kv.GetStringAsync("other"));
    }

    [Fact]
    public async Task Version_1_of_the_format_is_written_and_read()
    {
        var fixture = Convert.FromHexString("6e636401" + "01" + "000001d1a9810e80" + "6869");
        await Cache.SetStringAsync("k", "hi", new DistributedCacheEntryOptions { SlidingExpiration = Sliding.SlidingExpiration, AbsoluteExpiration = _time.Now.AddHours(1) });
        Assert.Equal(fixture, (await _cluster.Client.Kv.GetAsync("cache/k")).Kvs[0].Value);
        await _cluster.Client.Kv.PutAsync("cache/old", fixture);
        Assert.Equal("hi", await Cache.GetStringAsync("old"));
    }

    [Fact]
    public async Task A_renewal_needs_no_new_login()
    {
        var auth = _cluster.Client.Auth;
        await auth.UserAddAsync("root", "secret");
        await auth.UserGrantRoleAsync("root", "root");
        await auth.EnableAsync();
        await using var root = new EtcdClient($"{_cluster.Endpoints[0]};Username=root;Password=secret;DialTimeout=60");
        var cache = new EtcdCache(root, "cache/");
        await cache.SetStringAsync("k", "v", Sliding);
        var index = (await root.Maintenance.StatusAsync()).RaftIndex;
        await cache.RefreshAsync("k");
        Assert.Equal(index, (await root.Maintenance.StatusAsync()).RaftIndex);

        // The token expires after five minutes.
        var lease = (await root.Kv.GetAsync("cache/k")).Kvs[0].Lease;
        await PassAsync(9);
        Assert.Equal(600, (await root.Leases.KeepAliveOnceAsync(lease)).TTL);
    }

    private Task PassAsync(int minutes)
    {
        _time.Now = _time.Now.AddMinutes(minutes);
        return _cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(minutes), TestTimeout.Token());
    }

    private sealed class DayClock : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = DateTimeOffset.FromUnixTimeSeconds(2_000_000_000);

        public override DateTimeOffset GetUtcNow() => Now;

        // A source for cancellation begins without a time. It never gets one here, so a busy machine cannot use up the grace.
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            (dueTime == Timeout.InfiniteTimeSpan ? new ManualTime() : System).CreateTimer(callback, state, dueTime, period);
    }
}
