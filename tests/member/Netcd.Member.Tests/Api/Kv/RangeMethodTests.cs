using Google.Protobuf;
using Netcd.Api.Errors;
using Netcd.Api.Tests.Support;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Api.Tests.Kv;

public sealed class RangeMethodTests
{
    [Fact]
    public async Task A_single_key_is_returned_at_once_with_a_full_header()
    {
        using var api = await TestApi.StartAsync();
        var revision = await api.PutAsync("foo", "bar");
        var response = await api.GetAsync("foo");
        Assert.Equal(api.Member.ClusterId, response.Header.ClusterId);
        Assert.Equal(api.Member.Id.Value, response.Header.MemberId);
        Assert.Equal(api.Member.AppliedTerm.Value, response.Header.RaftTerm);
        Assert.Equal(revision, response.Header.Revision);
        var kv = Assert.Single(response.Kvs);
        Assert.Equal(("foo", "bar", 1L), (kv.Key.ToStringUtf8(), kv.Value.ToStringUtf8(), kv.Version));
        Assert.Equal(1, response.Count);
        Assert.False(response.More);
    }

    [Fact]
    public async Task A_missing_key_returns_only_a_header()
    {
        using var api = await TestApi.StartAsync();
        var response = await api.GetAsync("nothing");
        Assert.Empty(response.Kvs);
        Assert.Equal((0L, 1L), (response.Count, response.Header.Revision));
    }

    [Theory]
    [InlineData(5, 10)]
    [InlineData(300, 10)]
    [InlineData(300, 4_000)]
    public async Task Ranges_of_all_sizes_return_every_key(int keys, int valueBytes)
    {
        using var api = await TestApi.StartAsync();
        for (var i = 0; i < keys; i++)
        {
            await api.PutAsync($"key{i:d5}", new string((char)('a' + (i % 26)), valueBytes));
        }

        foreach (var mustWait in new[] { false, true })
        {
            api.Member.MustWaitForReads = mustWait;
            var response = await api.RangeAsync(All());
            Assert.Equal(keys, response.Count);
            Assert.Equal(
                Enumerable.Range(0, keys).Select(i => $"key{i:d5}"), response.Kvs.Select(kv => kv.Key.ToStringUtf8()));
            Assert.All(response.Kvs, kv => Assert.Equal(valueBytes, kv.Value.Length));
        }
    }

    [Fact]
    public async Task A_limited_range_sets_more_and_counts_all_keys()
    {
        using var api = await TestApi.StartAsync();
        await api.PutAsync("a", "1");
        await api.PutAsync("b", "2");
        await api.PutAsync("c", "3");
        var request = All();
        request.Limit = 2;
        var response = await api.RangeAsync(request);
        Assert.Equal((2, 3L, true), (response.Kvs.Count, response.Count, response.More));
        request.Limit = 3;
        Assert.False((await api.RangeAsync(request)).More);
        request.CountOnly = true;
        response = await api.RangeAsync(request);
        Assert.Equal((0, 3L), (response.Kvs.Count, response.Count));
    }

    [Fact]
    public async Task Keys_only_omits_only_the_value()
    {
        using var api = await TestApi.StartAsync();
        await api.PutAsync("a", "value");
        var kv = Assert.Single((await api.RangeAsync(new RangeRequest { Key = TestApi.Bytes("a"), KeysOnly = true })).Kvs);
        Assert.True(kv.Value.IsEmpty);
        Assert.Equal((2L, 2L, 1L), (kv.CreateRevision, kv.ModRevision, kv.Version));
    }

    [Fact]
    public async Task Compacted_and_future_revisions_are_rejected()
    {
        using var api = await TestApi.StartAsync();
        await api.PutAsync("a", "1");
        var last = await api.PutAsync("a", "2");
        var request = new RangeRequest { Key = TestApi.Bytes("a"), Revision = last + 1 };
        Assert.Equal(ErrorTable.For(Refusal.FutureRevision), (await api.KvAsync("Range", request)).Status);
        await api.KvAsync("Compact", new CompactionRequest { Revision = last, Physical = true });
        request.Revision = last - 1;
        Assert.Equal(ErrorTable.For(Refusal.Compacted), (await api.KvAsync("Range", request)).Status);
        request.Revision = last;
        Assert.Single((await api.RangeAsync(request)).Kvs);
    }

    [Fact]
    public async Task A_failed_read_index_fails_linearizable_but_not_serializable_reads()
    {
        using var api = await TestApi.StartAsync();
        api.Member.ReadIndexRefusal = Refusal.Timeout;
        var request = new RangeRequest { Key = TestApi.Bytes("a") };
        Assert.Equal(ErrorTable.For(Refusal.Timeout), (await api.KvAsync("Range", request)).Status);
        request.Serializable = true;
        Assert.True((await api.KvAsync("Range", request)).Status.IsOK);
    }

    [Theory]
    [InlineData(256,  false)]
    [InlineData(1000, true)]
    public async Task After_a_wait_only_a_very_short_answer_is_copied(int valueBytes, bool isStreamed)
    {
        using var api = await TestApi.StartAsync();
        await api.PutAsync("a", new string('v', valueBytes));
        var request = new RangeRequest { Key = TestApi.Bytes("a") };
        var atOnce = await api.KvAsync("Range", request);
        api.Member.MustWaitForReads = true;
        Assert.True(api.Methods.TryGet("/etcdserverpb.KV/Range", out var method));
        var call = new TestCall();
        call.Run(method, request.ToByteArray(), new TestMetadata([]));

        Assert.Equal(atOnce.Message, (await call.Result.WaitAsync(TestTimeout.Token())).Message);
        Assert.Equal((true, isStreamed), (call.WasPending, call.WasStreamed));
    }

    [Fact]
    public async Task The_response_equals_that_of_the_generated_message()
    {
        using var api = await TestApi.StartAsync();
        await api.PutAsync("a", "1");
        await api.PutAsync("b", "2");
        var request = All();
        request.Limit = 1;
        var result = await api.KvAsync("Range", request);
        Assert.Equal(result.As(RangeResponse.Parser).ToByteArray(), result.Message);
    }

    [Fact]
    public async Task A_short_answer_that_takes_long_to_find_is_left_to_a_worker()
    {
        using var api = await TestApi.StartAsync();
        var old = 0L;
        for (var batch = 0; batch < 20; batch++)
        {
            var puts = Enumerable.Range(batch * 100, 100)
                .Select(i => new RequestOp { RequestPut = new PutRequest { Key = TestApi.Bytes($"a/{i:d4}") } });
            var written = await api.KvAsync("Txn", new TxnRequest { Success = { puts } });
            old = written.As(TxnResponse.Parser).Header.Revision;
        }

        await api.KvAsync("DeleteRange", new DeleteRangeRequest { Key = All().Key, RangeEnd = All().RangeEnd });
        await api.PutAsync("b", "");
        var (first, counted) = (All(), All());
        (first.Serializable, first.Limit) = (true, 1);
        (counted.Serializable, counted.CountOnly, counted.Revision) = (true, true, old);
        Assert.Equal("b", (await OnWorkerAsync("Range", first)).As(RangeResponse.Parser).Kvs[0].Key.ToStringUtf8());
        Assert.Equal(2000, (await OnWorkerAsync("Range", counted)).As(RangeResponse.Parser).Count);
        var transaction = new TxnRequest { Success = { new RequestOp { RequestRange = counted } } };
        var answer = (await OnWorkerAsync("Txn", transaction)).As(TxnResponse.Parser);
        Assert.Equal(2000, answer.Responses[0].ResponseRange.Count);

        // After a read index, too.
        api.Member.MustWaitForReads = true;
        first.Serializable = false;
        Assert.Equal(1, (await api.RangeAsync(first)).Count);

        Task<CallResult> OnWorkerAsync(string name, IMessage request)
        {
            Assert.True(api.Methods.TryGet($"/etcdserverpb.KV/{name}", out var method));
            var call = new TestCall();
            call.Run(method, request.ToByteArray(), new TestMetadata([]));
            Assert.True(call.WasPending);
            return call.Result;
        }
    }

    internal static RangeRequest All() => new() { Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0) };
}
