using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Netcd.Conformance.Wire;

/// <summary>Bytes that a stream sends as they are.</summary>
internal sealed class RawMessage(byte[] bytes) : IMessage
{
    public MessageDescriptor Descriptor => throw new NotSupportedException();

    public int CalculateSize() => bytes.Length;

    public void MergeFrom(CodedInputStream input) => throw new NotSupportedException();

    public void WriteTo(CodedOutputStream output)
    {
        foreach (var one in bytes)
        {
            output.WriteRawTag(one);
        }
    }
}
