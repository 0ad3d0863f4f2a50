using Google.Protobuf;
using Netcd.Api.Errors;
using Netcd.Api.Tests.Support;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Server;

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

    private static RangeRequest Sorted() => new()
    {
        Key = TestApi.Bytes("a"), RangeEnd = TestApi.Bytes("z"), SortTarget = RangeRequest.Types.SortTarget.Value,
        SortOrder = RangeRequest.Types.SortOrder.Descend, Limit = 1,
    };
}
