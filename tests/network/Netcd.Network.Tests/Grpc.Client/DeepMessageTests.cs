using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Netcd.Grpc.Client.Tests;

public sealed class DeepMessageTests
{
    [Fact]
    public void An_answer_may_be_a_few_levels_deeper_than_any_request()
    {
        Assert.Equal(Nested(600), DeepMessage.ParseRequest(DescriptorProto.Parser, Nested(600)).ToByteArray());
        Assert.Throws<InvalidProtocolBufferException>(() => DeepMessage.ParseRequest(DescriptorProto.Parser, Nested(601)));
        Assert.Equal(Nested(604), DeepMessage.ParseAnswer(DescriptorProto.Parser, Nested(604)).ToByteArray());
        Assert.Throws<InvalidProtocolBufferException>(() => DeepMessage.ParseAnswer(DescriptorProto.Parser, Nested(700)));
    }

    private static byte[] Nested(int levels)
    {
        var message = new DescriptorProto();
        for (var level = 0; level < levels; level++)
        {
            message = new DescriptorProto { NestedType = { message } };
        }

        return message.ToByteArray();
    }
}
