using Google.Protobuf;
using Netcd.Api.Errors;
using Netcd.Api.Tests.Support;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

namespace Netcd.Api.Tests.Kv;

public sealed class TxnMethodTests
{
    [Fact]
    public async Task A_transaction_that_is_checked_before_it_is_proposed_is_checked_on_a_worker()
    {
        using var api = await TestApi.StartAsync();
        var (key, revision) = (TestApi.Bytes("k"), await api.PutAsync("k", "v"));
        var request = new TxnRequest
        {
            Success =
            {
                new RequestOp { RequestPut = new PutRequest { Key = key } },
                new RequestOp { RequestRange = new RangeRequest { Key = key, Revision = revision } },
            },
        };
        var isOnWorker = false;
        api.Member.Judges = true;
        api.Member.Proposing = _ => isOnWorker = Thread.CurrentThread.Name == "blocking work";

        // The call begins on a thread of its own, like that of a connection.
        var result = await await Task.Factory.StartNew(
            () => api.KvAsync("Txn", request),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
        Assert.Equal(revision + 1, result.As(TxnResponse.Parser).Header.Revision);
        Assert.True(isOnWorker);
    }

    [Fact]
    public async Task Create_if_absent_runs_first_one_branch_and_then_the_other()
    {
        using var api = await TestApi.StartAsync();
        var request = new TxnRequest
        {
            Compare = { new Compare { Key = TestApi.Bytes("k"), Target = Compare.Types.CompareTarget.Mod, ModRevision = 0 } },
            Success = { Put("k", "v") },
            Failure = { Get("k") },
        };
        var first = await api.KvAsync("Txn", request);
        Assert.True(first.As(TxnResponse.Parser).Succeeded);
        var second = await api.KvAsync("Txn", request);
        var response = second.As(TxnResponse.Parser);
        Assert.False(response.Succeeded);
        Assert.Equal("v", response.Responses[0].ResponseRange.Kvs[0].Value.ToStringUtf8());
        Assert.Equal(response.ToByteArray(), second.Message);
    }

    [Fact]
    public async Task A_range_sees_earlier_writes_and_nested_headers_contain_only_the_revision()
    {
        using var api = await TestApi.StartAsync();
        var request = new TxnRequest
        {
            Success =
            {
                Put("a", "1"),
                Get("a"),
                new RequestOp { RequestTxn = new TxnRequest { Success = { Put("b", "2") } } },
                new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = TestApi.Bytes("zz") } },
            },
        };
        var result = await api.KvAsync("Txn", request);
        var response = result.As(TxnResponse.Parser);
        Assert.Equal(2, response.Header.Revision);
        Assert.Equal("1", response.Responses[1].ResponseRange.Kvs[0].Value.ToStringUtf8());
        Assert.Equal(new ResponseHeader { Revision = 2 }, response.Responses[0].ResponsePut.Header);
        Assert.Equal(new ResponseHeader { Revision = 2 }, response.Responses[1].ResponseRange.Header);
        Assert.Equal(new ResponseHeader(), response.Responses[2].ResponseTxn.Header);
        Assert.Equal(new ResponseHeader { Revision = 2 }, response.Responses[3].ResponseDeleteRange.Header);
        Assert.Equal(response.ToByteArray(), result.Message);
        Assert.Equal(2, (await api.GetAsync("b")).Kvs[0].ModRevision);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Long_lists_and_previous_values_are_returned_completely(bool writes)
    {
        using var api = await TestApi.StartAsync();
        var value = new string('v', 50_000);
        foreach (var key in (string[])["k/1", "k/2", "k/3"])
        {
            await api.PutAsync(key, value + key);
        }

        var list = new RequestOp { RequestRange = new RangeRequest { Key = TestApi.Bytes("k/"), RangeEnd = TestApi.Bytes("k0") } };
        var delete = new DeleteRangeRequest { Key = list.RequestRange.Key, RangeEnd = list.RequestRange.RangeEnd, PrevKv = true };
        var request = new TxnRequest { Success = { Get("k/2"), list, Get("k/1"), list } };
        if (writes)
        {
            request.Success.Add(new RequestOp { RequestTxn = new TxnRequest { Success = { list, Put("other", "1"), list } } });
            request.Success.Add(new RequestOp { RequestDeleteRange = delete });
            request.Success.Add(list);
        }

        var result = await api.KvAsync("Txn", request);
        var response = result.As(TxnResponse.Parser);
        Assert.Equal(response.ToByteArray(), result.Message);
        var lists = response.Responses
            .Concat(response.Responses.SelectMany(inner => inner.ResponseTxn?.Responses ?? []))
            .Where(inner => inner.ResponseRange?.Count == 3)
            .Select(inner => inner.ResponseRange.Kvs)
            .ToList();
        Assert.Equal(writes ? 4 : 2, lists.Count);
        Assert.All(lists, kvs => Assert.Equal(["k/1", "k/2", "k/3"], kvs.Select(kv => kv.Value.ToStringUtf8()[value.Length..])));
        if (writes)
        {
            Assert.Equal(lists[0], response.Responses[5].ResponseDeleteRange.PrevKvs);
            Assert.Empty(response.Responses[6].ResponseRange.Kvs);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task If_the_response_is_too_long_the_call_fails_after_the_writes(bool writes)
    {
        using var api = await TestApi.StartAsync();
        var value = new string('v', 1_000_000);
        for (var i = 0; i < 18; i++)
        {
            await api.PutAsync($"k/{i}", value);
        }

        // 126 times 18 MB is more than 2 GiB.
        var list = new RequestOp { RequestRange = new RangeRequest { Key = TestApi.Bytes("k/"), RangeEnd = TestApi.Bytes("k0") } };
        var request = new TxnRequest { Success = { writes ? Put("first", "1") : Get("first") } };
        request.Success.AddRange(Enumerable.Repeat(list, 126));
        request.Success.Add(writes ? Put("last", "1") : Get("last"));
        var status = (await api.KvAsync("Txn", request)).Status;
        Assert.Equal(StatusCode.ResourceExhausted, status.Code);
        Assert.Matches(@"^grpc: trying to send message larger than max \(\d+ vs\. 2147483647\)$", status.Message);
        Assert.Equal(writes ? 1 : 0, (await api.GetAsync("first")).Count);
        Assert.Equal(writes ? 1 : 0, (await api.GetAsync("last")).Count);
    }

    [Fact]
    public async Task A_failed_operation_undoes_the_others()
    {
        using var api = await TestApi.StartAsync();
        var request = new TxnRequest
        {
            Success =
            {
                Put("a", "1"),
                new RequestOp { RequestPut = new PutRequest { Key = TestApi.Bytes("b"), Lease = 7 } },
            },
        };
        Assert.Equal(ErrorTable.For(Refusal.LeaseNotFound), (await api.KvAsync("Txn", request)).Status);
        Assert.Empty((await api.GetAsync("a")).Kvs);
    }

    [Theory]
    [InlineData("a", "b", true)]
    [InlineData("b", "b", true)]
    [InlineData("c", "b", false)]
    public async Task A_put_cannot_keep_the_value_of_a_key_deleted_in_the_same_transaction(
        string from, string key, bool refused)
    {
        using var api = await TestApi.StartAsync();
        await api.PutAsync(key, "1");
        var toTheEnd = new DeleteRangeRequest { Key = TestApi.Bytes(from), RangeEnd = ByteString.CopyFrom(0) };
        var kept = new RequestOp { RequestPut = new PutRequest { Key = TestApi.Bytes(key), IgnoreValue = true } };
        var request = new TxnRequest
        {
            Success =
            {
                new RequestOp { RequestDeleteRange = toTheEnd },
                new RequestOp { RequestTxn = new TxnRequest { Success = { kept } } },
            },
        };
        var status = (await api.KvAsync("Txn", request)).Status;
        Assert.Equal(refused ? ErrorTable.For(Refusal.KeyNotFound) : Netcd.Grpc.Status.OK, status);
        var stored = (await api.GetAsync(key)).Kvs[0];
        Assert.Equal(("1", refused ? 1 : 2), (stored.Value.ToStringUtf8(), stored.Version));
    }

    // etcd members that did not propose the transaction would skip a read on the first level and apply the put.
    [Theory]
    [InlineData(2,  Refusal.Compacted)]
    [InlineData(3,  Refusal.None)]
    [InlineData(99, Refusal.FutureRevision)]
    public async Task Writes_with_a_read_at_an_invalid_revision_are_refused_in_a_form_that_all_members_check(
        long revision, Refusal expected)
    {
        using var api = await TestApi.StartAsync();
        await api.PutAsync("a", "1");
        await api.PutAsync("a", "2");
        await api.KvAsync("Compact", new CompactionRequest { Revision = 3 });
        var logged = new TxnRequest();
        api.Member.Proposing = entry => logged = InternalRaftRequest.Parser.ParseFrom(entry.Span).Txn;
        var request = new TxnRequest { Success = { Get("a"), Put("b", "1") } };
        request.Success[0].RequestRange.Revision = revision;

        var status = (await api.KvAsync("Txn", request)).Status;
        Assert.Equal(expected == Refusal.None ? Netcd.Grpc.Status.OK : ErrorTable.For(expected), status);
        Assert.Equal([request.Success[0]], logged.Success[0].RequestTxn.Success);
        Assert.Equal(expected == Refusal.None ? 1 : 0, (await api.GetAsync("b")).Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Transactions_with_only_ranges_do_not_go_through_Raft(bool mustWait)
    {
        using var api = await TestApi.StartAsync();
        await api.PutAsync("a", "1");
        await api.PutAsync("b", "2");
        var before = api.Member.CommittedIndex;
        api.Member.MustWaitForReads = mustWait;
        var request = new TxnRequest
        {
            Compare =
            {
                new Compare
                {
                    Key = TestApi.Bytes("a"),
                    Target = Compare.Types.CompareTarget.Value,
                    Value = TestApi.Bytes("1"),
                },
            },
            Success = { Get("a"), new RequestOp { RequestRange = RangeMethodTests.All() } },
            Failure = { Get("b") },
        };
        var result = await api.KvAsync("Txn", request);
        var response = result.As(TxnResponse.Parser);
        Assert.True(response.Succeeded);
        Assert.Equal(3, response.Header.Revision);
        Assert.Equal(2, response.Responses[1].ResponseRange.Kvs.Count);
        Assert.Equal(new ResponseHeader { Revision = 3 }, response.Responses[0].ResponseRange.Header);
        Assert.Equal(response.ToByteArray(), result.Message);
        Assert.Equal(before, api.Member.CommittedIndex);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(10_000)]
    [InlineData(200_000)]
    public async Task Transactions_of_any_nesting_depth_are_answered(int depth)
    {
        using var api = await TestApi.StartAsync(options => options with { MaxTxnOps = int.MaxValue });
        var result = await api.CallAsync("/etcdserverpb.KV/Txn", Samples.NestedTxn(depth, innermost: []));
        Assert.Equal(depth <= 256 ? Netcd.Grpc.Status.OK : ErrorTable.TooManyOperations, result.Status);
    }

    [Fact]
    public async Task A_transaction_with_only_comparisons_needs_no_read_index()
    {
        using var api = await TestApi.StartAsync();
        api.Member.ReadIndexRefusal = Refusal.Timeout;
        var compare = new TxnRequest { Compare = { new Compare { Key = TestApi.Bytes("a"), Version = 0 } } };
        Assert.True((await api.KvAsync("Txn", compare)).As(TxnResponse.Parser).Succeeded);
        var read = new TxnRequest { Success = { Get("a") } };
        Assert.Equal(ErrorTable.For(Refusal.Timeout), (await api.KvAsync("Txn", read)).Status);
    }

    [Fact]
    public async Task A_missing_key_compares_as_zero_except_by_value()
    {
        using var api = await TestApi.StartAsync();
        var compare = new Compare { Key = TestApi.Bytes("a"), Target = Compare.Types.CompareTarget.Lease, Lease = 0 };
        Assert.True(await HoldsAsync(api, compare));
        compare = new Compare
        {
            Key = TestApi.Bytes("a"),
            Target = Compare.Types.CompareTarget.Value,
            Result = Compare.Types.CompareResult.NotEqual,
            Value = TestApi.Bytes("x"),
        };
        Assert.False(await HoldsAsync(api, compare));
    }

    [Fact]
    public async Task A_range_in_a_read_only_transaction_checks_its_revision()
    {
        using var api = await TestApi.StartAsync();
        var range = new RangeRequest { Key = TestApi.Bytes("a"), Revision = 50 };
        var request = new TxnRequest { Success = { new RequestOp { RequestRange = range } } };
        Assert.Equal(ErrorTable.For(Refusal.FutureRevision), (await api.KvAsync("Txn", request)).Status);
    }

    private static async Task<bool> HoldsAsync(TestApi api, Compare compare) =>
        (await api.KvAsync("Txn", new TxnRequest { Compare = { compare } })).As(TxnResponse.Parser).Succeeded;

    private static RequestOp Put(string key, string value) =>
        new() { RequestPut = new PutRequest { Key = TestApi.Bytes(key), Value = TestApi.Bytes(value) } };

    private static RequestOp Get(string key) =>
        new() { RequestRange = new RangeRequest { Key = TestApi.Bytes(key) } };
}
