using System.Collections.Concurrent;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Primitives;
using Netcd.Client;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Extensions.Configuration.Tests;

public sealed class EtcdConfigurationTests : IAsyncLifetime
{
    private readonly ConcurrentQueue<Exception> _errors = new();
    private EtcdTestCluster _cluster = null!;

    private KvClient Kv => _cluster.Client.Kv;

    public async Task InitializeAsync() => _cluster = await EtcdTestCluster.StartAsync();

    public Task DisposeAsync() => _cluster.DisposeAsync().AsTask();

    [Theory]
    [InlineData("shop", "Mail:Port=25")]
    [InlineData("shop/", "Mail:Port=25")]
    [InlineData("", "shop2:a=other shop:Mail:Port=25")]
    public async Task Keys_under_the_prefix_become_settings(string prefix, string expected)
    {
        await Kv.Txn().Then(Op.Put("shop/Mail/Port", "25"), Op.Put("shop2/a", "other")).CommitAsync();
        using var configuration = new ConfigurationManager();
        configuration.AddEtcd(prefix, _cluster.Endpoints[0]);
        Assert.Equal(expected, Text(configuration));
    }

    [Fact]
    public async Task Transaction_is_one_change_and_an_equal_value_is_none()
    {
        await Kv.PutAsync("shop/a", "1");
        using var configuration = Load(_cluster.Endpoints[0]);
        var seen = new ConcurrentQueue<string>();
        using var listener = ChangeToken.OnChange(configuration.GetReloadToken, () => seen.Enqueue(Text(configuration)));
        await Kv.PutAsync("shop/a", "1");
        await Kv.Txn().Then(Op.Delete("shop/a"), Op.Put("shop/b", "2"), Op.Put("shop/c", "")).CommitAsync();
        await Eventually.TrueAsync(() => !seen.IsEmpty);
        Assert.Equal("b=2 c=", Assert.Single(seen));
    }

    [Fact]
    public async Task Deleting_one_of_two_keys_of_a_setting_leaves_the_other()
    {
        await Kv.Txn().Then(Op.Put("shop/port", "lower"), Op.Put("shop/Port", "upper")).CommitAsync();
        using var configuration = Load(_cluster.Endpoints[0]);
        Assert.Equal("lower", configuration["PORT"]);
        await Kv.DeleteAsync("shop/port");
        await Eventually.EqualAsync("upper", () => configuration["PORT"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Changes_during_a_lost_connection_arrive_afterwards(bool compacts)
    {
        await using var three = await EtcdTestCluster.StartAsync(new() { Members = 3 });
        var leader = await three.WaitForLeaderAsync();
        var follower = three.Members.First(member => member != leader);
        var kv = three.Client.ForEndpoint(leader.Endpoint).Kv;
        using var configuration = Load(follower.Endpoint);
        await kv.PutAsync("shop/old", "1");
        await Eventually.EqualAsync("old=1", () => Text(configuration));

        await follower.StopAsync();
        await kv.DeleteAsync("shop/old");
        var put = await kv.PutAsync("shop/new", "2");
        if (compacts)
        {
            await kv.CompactAsync(put.Header.Revision);
        }

        Assert.Equal("old=1", Text(configuration));
        await follower.StartAsync();
        await Eventually.EqualAsync("new=2", () => Text(configuration));
        Assert.Equal(compacts, _errors.Any(problem => problem is CompactedException));
        await kv.PutAsync("shop/new", "3");
        await Eventually.EqualAsync("new=3", () => Text(configuration));
    }

    [Fact]
    public async Task Refresh_finds_a_store_whose_revision_went_back()
    {
        await using var cluster = await EtcdTestCluster.StartAsync(new() { OnDisk = true });
        await cluster.Client.Kv.PutAsync("shop/a", "1");
        using var configuration = Load(new EtcdConfigurationSource
        {
            Client = cluster.Client.Options, Prefix = "shop", RefreshInterval = TimeSpan.FromMilliseconds(200),
        });
        await cluster.Members[0].StopAsync();
        Directory.Delete($"{cluster.Members[0].DataDirectory}/member", recursive: true);
        Assert.Equal("1", configuration["a"]);
        await cluster.Members[0].StartAsync();
        await Eventually.MatchesAsync(() => configuration["a"], seen => seen is null);
    }

    [Fact]
    public async Task Without_a_member_a_required_source_fails_and_an_optional_one_loads_later()
    {
        await Kv.PutAsync("shop/a", "1");
        await _cluster.Members[0].StopAsync();
        var problem = Assert.Throws<InvalidOperationException>(() => Load(Source(optional: false)));
        Assert.Equal($"Cannot read the settings of 'shop' in etcd at {_cluster.Endpoints[0]}: context deadline exceeded", problem.Message);

        using var configuration = Load(Source(optional: true));
        Assert.Null(configuration["a"]);
        Assert.NotEmpty(_errors);
        await _cluster.Members[0].StartAsync();
        await Eventually.EqualAsync("1", () => configuration["a"]);

        EtcdConfigurationSource Source(bool optional) => new()
        {
            Client = _cluster.Client.Options, Prefix = "shop", Optional = optional, OnError = _errors.Enqueue,
            LoadTimeout = TimeSpan.FromMilliseconds(200),
        };
    }

    [Fact]
    public async Task Changes_still_arrive_after_a_reload_and_after_a_listener_throws()
    {
        using var configuration = Load(_cluster.Endpoints[0]);
        configuration.Reload();
        var port = 0;
        using var listener = ChangeToken.OnChange(configuration.GetReloadToken, () => { port = int.Parse(configuration["port"]!); });
        await Kv.PutAsync("shop/port", "none");
        await Eventually.TrueAsync(() => !_errors.IsEmpty);
        await Kv.PutAsync("shop/port", "25");
        await Eventually.EqualAsync(25, () => port);
        Assert.IsType<FormatException>(Assert.Single(_errors).GetBaseException());
    }

    [Fact]
    public async Task Disposed_and_fixed_configurations_do_not_change()
    {
        var disposed = Load(_cluster.Endpoints[0]);
        disposed.Dispose();
        using var once = Load(new EtcdConfigurationSource { Client = _cluster.Client.Options, Prefix = "shop", ReloadOnChange = false });
        using var following = Load(_cluster.Endpoints[0]);
        await Kv.PutAsync("shop/a", "1");
        await Eventually.EqualAsync("1", () => following["a"]);
        Assert.Null(disposed["a"]);
        Assert.Null(once["a"]);
        once.Reload();
        Assert.Equal("1", once["a"]);
        Assert.Empty(_errors);
    }

    [Fact]
    public void Refresh_interval_of_zero_is_rejected() => Assert.Throws<ArgumentOutOfRangeException>(
        () => Load(new EtcdConfigurationSource { Client = _cluster.Client.Options, Prefix = "", RefreshInterval = TimeSpan.Zero }));

    private static string Text(IConfiguration configuration) => string.Join(
        ' ', configuration.AsEnumerable().Where(pair => pair.Value is not null).Select(pair => $"{pair.Key}={pair.Value}").Order());

    private static ConfigurationRoot Load(EtcdConfigurationSource source) => (ConfigurationRoot)new ConfigurationBuilder().Add(source).Build();

    private ConfigurationRoot Load(string endpoint) =>
        Load(new EtcdConfigurationSource { Client = new() { Endpoints = [endpoint] }, Prefix = "shop", OnError = _errors.Enqueue });
}
