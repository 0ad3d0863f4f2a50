using Google.Protobuf;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Api.Tests.Support;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Server.Loops;

namespace Netcd.Api.Tests.Kv;

public sealed class LongReadsTests
{
    [Fact]
    public async Task A_transaction_that_compactions_keep_overtaking_ends()
    {
        using var api = await TestApi.StartAsync();
        foreach (var keys in Enumerable.Range(0, 10_000).Chunk(100))
        {
            var puts = keys.Select(key => new RequestOp { RequestPut = new PutRequest { Key = TestApi.Bytes($"k{key}") } });
            Assert.Equal(Status.OK, (await api.KvAsync("Txn", new TxnRequest { Success = { puts } })).Status);
        }

        var sorted = new RequestOp { RequestRange = Sorted() };
        var reading = api.KvAsync("Txn", new TxnRequest { Success = { Enumerable.Repeat(sorted, 128) } });
        while (!reading.IsCompleted)
        {
            await api.KvAsync("Compact", new CompactionRequest { Revision = await api.PutAsync("other", "v") });
        }

        // It is answered if the compactions stall for as long as it takes.
        Assert.Contains((await reading).Status, new[] { ErrorTable.For(Refusal.Compacted), Status.OK });
    }

    [Theory]
    [InlineData("Range")]
    [InlineData("Txn")]
    public async Task A_long_read_is_skipped_if_its_client_has_given_up(string name)
    {
        using var api = await TestApi.StartAsync();
        await api.PutAsync("k", "v");
        var range = Sorted();
        IMessage request = name == "Range" ? range : new TxnRequest { Success = { new RequestOp { RequestRange = range } } };
        Assert.True(api.Methods.TryGet($"/etcdserverpb.KV/{name}", out var method));
        var call = new TestCall { IsOver = true };

        call.Run(method, request.ToByteArray(), new TestMetadata([]));

        Assert.Equal(StatusCode.DeadlineExceeded, (await call.Result).Status.Code);
    }

    [Fact]
    public async Task A_loop_that_has_read_for_a_while_leaves_further_reads_to_workers_until_its_next_step()
    {
        using var api = await TestApi.StartAsync();
        await api.PutAsync("k", "v");
        List<IReadWaiter> waiters = [];
        (api.Member.MustWaitForReads, api.Member.Reading) = (true, waiters.Add);
        Assert.True(api.Methods.TryGet("/etcdserverpb.KV/Range", out var method));
        var calls = Enumerable.Range(0, 40).Select(_ => new TestCall()).ToList();
        calls.ForEach(call => call.Run(method, new RangeRequest { Key = TestApi.Bytes("k") }.ToByteArray(), new TestMetadata([])));

        var loop = new Thread(() =>
        {
            foreach (var step in waiters.Chunk(20))
            {
                foreach (var waiter in step)
                {
                    waiter.Ready();
                    api.Time.Advance(TimeSpan.FromMilliseconds(1));
                }

                AnswerBatch.FlushHere();
            }
        });
        loop.Start();

        Assert.All(await Task.WhenAll(calls.Select(call => call.Result)), result => Assert.Single(result.As(RangeResponse.Parser).Kvs));
        Assert.Equal(Enumerable.Range(0, 40).Select(i => i % 20 < 5), calls.Select(call => call.AnsweredBy == loop));
        loop.Join();
    }

    private static RangeRequest Sorted() => new()
    {
        Key = TestApi.Bytes("a"), RangeEnd = TestApi.Bytes("z"), SortTarget = RangeRequest.Types.SortTarget.Value,
        SortOrder = RangeRequest.Types.SortOrder.Descend, Limit = 1,
    };
}
