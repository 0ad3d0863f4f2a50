using Netcd.Base.Protobuf;
using Netcd.Server.Loops.SlowRequests;

namespace Netcd.Server.Tests.SlowRequests;

/// <summary>Limits that etcd does not have. Netcd.Conformance compares the texts themselves with etcd's.</summary>
public sealed class RequestTextTests
{
    [Fact]
    public void Long_requests_are_cut()
    {
        var text = RequestText.OfPut(Field(1, new byte[1_500_000]));
        Assert.Equal((32 * 1024) + 3, text.Length);
        Assert.EndsWith("...", text, StringComparison.Ordinal);
    }

    [Fact]
    public void The_text_of_a_transaction_with_many_operations_is_cut()
    {
        var put = Field(2, Field(2, Field(1, new byte[1000])));
        var text = RequestText.OfTxn([.. Enumerable.Repeat(put, 1000).SelectMany(bytes => bytes)]);
        Assert.Equal((32 * 1024) + 3, text.Length);
    }

    [Fact]
    public void Transactions_may_be_nested_deeper_than_a_stack()
    {
        byte[] message = [];
        for (var i = 0; i < 5_000; i++)
        {
            message = Field(2, Field(4, message));
        }

        Assert.Contains("...", RequestText.OfTxn(message), StringComparison.Ordinal);
    }

    private static byte[] Field(int number, byte[] value)
    {
        var bytes = new byte[ProtoSize.Delimited(number, value.Length)];
        var writer = new ProtoWriter(bytes);
        writer.Delimited(number, value);
        return bytes;
    }
}
