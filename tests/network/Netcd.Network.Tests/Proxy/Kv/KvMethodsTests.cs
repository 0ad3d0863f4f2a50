using Google.Protobuf;
using Netcd.Client;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;
using Netcd.Proxy.Kv;
using Netcd.Proxy.Tests.Support;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Proxy.Tests.Kv;

public sealed class KvMethodsTests
{
    private static readonly RangeRequest Get = new() { Key = ByteString.CopyFromUtf8("a") };
    private static readonly RangeRequest CachedGet = new() { Key = Get.Key, Serializable = true };

    private readonly RangeCache _cache = new(new ManualTime());

    [Fact]
    public async Task A_read_that_was_cached_from_a_transaction_has_the_whole_header()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await cluster.Client.Kv.PutAsync("a", "1");
        var methods = Methods(new MemberKeyValues(cluster.Client));
        await methods.TxnAsync(Reading(), ForwardedCaller.Nobody, CancellationToken.None);
        Assert.Equal(CacheVerdict.Hit, _cache.Look(CachedGet, out var answer));
        Assert.Equal(await cluster.Client.Kv.RangeAsync(Get), RangeResponse.Parser.ParseFrom(answer));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    public async Task A_list_that_is_passed_on_as_bytes_equals_a_decoded_one_and_so_does_its_refusal(long revision)
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await cluster.Client.Kv.PutAsync("a", "1");
        await cluster.Client.Kv.PutAsync("b", new string('v', 100_000));
        var list = new RangeRequest { Key = Get.Key, RangeEnd = ByteString.CopyFromUtf8("z"), Revision = revision };

        var passed = await ReadAsync(new PlainKeyValues(cluster.Client));

        Assert.Equal(await ReadAsync(new MemberKeyValues(cluster.Client)), passed);
        Assert.Equal(revision > 0, passed.StartsWith("OutOfRange", StringComparison.Ordinal));

        async Task<string> ReadAsync(IKeyValues members)
        {
            try
            {
                return Convert.ToHexString(await members.RangeBytesAsync(list, ForwardedCaller.Nobody, CancellationToken.None));
            }
            catch (EtcdException problem)
            {
                return $"{problem.Code} {problem.Message}";
            }
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_response_that_the_proxy_cannot_receive_removes_the_older_one(bool isPlain)
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await using var client = new EtcdClient(new EtcdClientOptions { Endpoints = cluster.Endpoints, ReceiveBytesMax = 1000 });
        var methods = Methods(isPlain ? new PlainKeyValues(client) : new MemberKeyValues(client));
        await methods.RangeAsync(Get, ForwardedCaller.Nobody, CancellationToken.None);
        Assert.Equal(1, _cache.Count);
        await cluster.Client.Kv.PutAsync("a", new string('v', 2000));
        await Assert.ThrowsAsync<EtcdException>(
            async () => await methods.RangeAsync(Get, ForwardedCaller.Nobody, CancellationToken.None));
        Assert.Equal(0, _cache.Count);
    }

    [Fact]
    public async Task A_read_in_a_nested_transaction_removes_the_older_response()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        _cache.Add(Get, [1], _cache.Time);
        await Methods(new MemberKeyValues(cluster.Client)).TxnAsync(
            new TxnRequest { Success = { new RequestOp { RequestTxn = Reading() } } }, ForwardedCaller.Nobody,
            CancellationToken.None);
        Assert.Equal(0, _cache.Count);
    }

    [Fact]
    public async Task A_read_with_a_token_removes_the_older_response()
    {
        _cache.Add(Get, [1], _cache.Time);
        await Methods(new FakeKeyValues(1)).RangeAsync(Get, new ForwardedCaller("token", false), CancellationToken.None);
        Assert.Equal(0, _cache.Count);
    }

    [Theory]
    [InlineData(ProxyLimits.CacheTxnPartsMax, 1)]
    [InlineData(ProxyLimits.CacheTxnPartsMax + 1, 0)]
    [InlineData(100_000, 0)]
    public async Task A_long_transaction_clears_the_cache_instead_of_searching_it_for_each_part(int parts, int left)
    {
        _cache.Add(Get, [1], _cache.Time);
        var inner = new TxnRequest();
        for (var i = 1; i < parts; i++)
        {
            inner.Success.Add(new RequestOp { RequestPut = new PutRequest { Key = ByteString.CopyFromUtf8($"k{i}") } });
        }

        await Methods(new FakeKeyValues(1)).TxnAsync(
            new TxnRequest { Failure = { new RequestOp { RequestTxn = inner } } }, ForwardedCaller.Nobody,
            CancellationToken.None);
        Assert.Equal(left, _cache.Count);
        Assert.InRange(_cache.Time, 1, ProxyLimits.CacheWritesRemembered + 1);
    }

    private static TxnRequest Reading() => new() { Success = { new RequestOp { RequestRange = Get } } };

    private KvMethods Methods(IKeyValues members) =>
        new(members, _cache, new ProxyMetrics(static () => 0, TimeProvider.System));
}
