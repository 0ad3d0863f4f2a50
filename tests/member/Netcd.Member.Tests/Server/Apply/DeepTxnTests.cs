using Netcd.Base.Protobuf;
using Netcd.State.Machine.Requests;

namespace Netcd.Server.Tests.Apply;

/// <summary>The member that proposes a transaction checks how deeply it is nested.</summary>
public sealed class DeepTxnTests
{
    private const int Depth = 20_000;

    [Fact]
    public async Task A_transaction_that_is_nested_deeply_is_applied()
    {
        var parts = new Stack<byte[]>();
        parts.Push(Messages.Of((2, Messages.Operation(2, Messages.Put("k", "v")))));
        var length = parts.Peek().Length;
        for (var i = 0; i < Depth; i++)
        {
            // RequestOp.request_txn, in TxnRequest.success.
            foreach (var field in new[] { 4, 2 })
            {
                parts.Push(Head(field, length));
                length += parts.Peek().Length;
            }
        }

        using var one = await TestMember.StartAsync();
        var reply = await one.AskAsync(InternalRequestKind.Txn, parts.SelectMany(part => part).ToArray());
        Assert.Equal(Refusal.None, reply.Refusal);
        Assert.Equal("v", one.Get("k"));
    }

    private static byte[] Head(int field, int length)
    {
        var bytes = new byte[ProtoSize.Delimited(field, length) - length];
        var writer = new ProtoWriter(bytes);
        writer.DelimitedHeader(field, length);
        return bytes;
    }
}
