using Google.Protobuf;
using Google.Protobuf.Reflection;
using Netcd.Proto.EtcdServer;

namespace Netcd.Client.Tests;

public sealed class MessageTests
{
    // Otherwise one such name would make the list of all users unreadable.
    [Fact]
    public void Every_string_field_takes_bytes_that_are_not_UTF8()
    {
        var fields = typeof(RangeRequest).Assembly.GetTypes().Where(type => type.IsAssignableTo(typeof(IMessage)))
            .SelectMany(type => ((IMessage)Activator.CreateInstance(type)!).Descriptor.Fields.InFieldNumberOrder())
            .Where(field => field.FieldType == FieldType.String).ToList();
        Assert.Contains(fields, field => field.IsRepeated);
        Assert.All(fields, field =>
        {
            using var bytes = new MemoryStream();
            using (var output = new CodedOutputStream(bytes, leaveOpen: true))
            {
                foreach (var value in new[] { ByteString.CopyFromUtf8("first"), ByteString.CopyFrom((byte)'a', 0xa9) })
                {
                    output.WriteTag(field.FieldNumber, WireFormat.WireType.LengthDelimited);
                    output.WriteBytes(value);
                }
            }

            var read = field.Accessor.GetValue(field.ContainingType.Parser.ParseFrom(bytes.ToArray()));
            Assert.Equal(field.IsRepeated ? ["first", "a\uFFFD"] : ["a\uFFFD"], read as IEnumerable<string> ?? [(string)read]);
        });
    }
}
