using Google.Protobuf;
using Netcd.Api.Tests.Support;
using Netcd.Base;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

namespace Netcd.Api.Tests.Calls;

/// <summary>Which calls wait behind the other writes of their connection.</summary>
public sealed class HeldWriteTests
{
    private static readonly RequestOp Read = new() { RequestRange = new RangeRequest { Key = TestApi.Bytes("k") } };
    private static readonly RequestOp Write = new() { RequestPut = new PutRequest { Key = TestApi.Bytes("k") } };

    private static readonly Dictionary<string, (string Method, byte[] Message)> Calls = new(StringComparer.Ordinal)
    {
        ["put"] = ("Put", Write.RequestPut.ToByteArray()),
        ["reading"] = ("Txn", new TxnRequest { Success = { Read } }.ToByteArray()),
        ["writing"] = ("Txn", new TxnRequest { Success = { Read }, Failure = { Write } }.ToByteArray()),
        ["fields out of order"] = ("Txn", [.. new TxnRequest { Failure = { Read } }.ToByteArray(), .. new TxnRequest { Success = { Read } }.ToByteArray()]),
        ["malformed"] = ("Txn", [0x12, 0x7F, 0x01]),
    };

    [Theory]
    [InlineData("put",                 true,  true,  true)]
    [InlineData("put",                 false, false, true)]
    [InlineData("put",                 false, true,  false)]
    [InlineData("writing",             true,  true,  true)]
    [InlineData("writing",             false, true,  false)]
    [InlineData("reading",             true,  false, false)]
    [InlineData("fields out of order", true,  false, false)]
    [InlineData("malformed",           true,  false, false)]
    public async Task Only_a_call_that_enters_the_log_needs_the_share(string name, bool hasLeader, bool requiresLeader, bool needsShare)
    {
        using var api = await TestApi.StartAsync();
        api.Member.LeaderIs = hasLeader ? null : MemberId.None;
        Assert.True(api.Methods.TryGet($"/etcdserverpb.KV/{Calls[name].Method}", out var method));
        var head = new CallHead(method, 0, new TestMetadata(requiresLeader ? [("hasleader", "true")] : []), PeerIdentity.Unknown);

        Assert.Equal(needsShare, method.Unary!.NeedsShare(head, Calls[name].Message));
    }

    [Theory]
    [InlineData("reading", true)]
    [InlineData("writing", false)]
    public async Task A_transaction_that_waits_for_a_read_index_takes_no_share(string name, bool leavesShare)
    {
        using var api = await TestApi.StartAsync();
        api.Member.MustWaitForReads = true;
        Assert.True(api.Methods.TryGet("/etcdserverpb.KV/Txn", out var method));
        var call = new TestCall();

        call.Run(method, Calls[name].Message, new TestMetadata([]));

        Assert.Equal((true, leavesShare), (call.WasPending, call.HasLeftShare));
        Assert.True((await call.Result).Status.IsOK);
    }
}
