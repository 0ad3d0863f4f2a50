using Netcd.Base.Protobuf;

namespace Netcd.Kubernetes.Protobuf;

/// <summary>Checks without exceptions whether bytes are a message in the form in which Go writes it.</summary>
internal static class WireForm
{
    /// <summary>
    /// Whether the bytes are complete fields in the order of their numbers, with the shortest form of each number.
    /// Nested messages are not checked.
    /// </summary>
    public static bool IsMessage(ReadOnlySpan<byte> bytes)
    {
        var last = 0UL;
        while (!bytes.IsEmpty)
        {
            if (!TryReadVarint(ref bytes, out var tag) || tag >> 3 is 0 or > int.MaxValue || tag >> 3 < last)
            {
                return false;
            }

            last = tag >> 3;
            ulong length;
            switch ((WireType)(tag & 7))
            {
                case WireType.Varint when TryReadVarint(ref bytes, out _):
                    length = 0;
                    break;
                case WireType.Bytes when TryReadVarint(ref bytes, out length):
                    break;
                case WireType.Fixed32:
                    length = 4;
                    break;
                case WireType.Fixed64:
                    length = 8;
                    break;
                default:
                    return false;
            }

            if (length > (ulong)bytes.Length)
            {
                return false;
            }

            bytes = bytes[(int)length..];
        }

        return true;
    }

    private static bool TryReadVarint(ref ReadOnlySpan<byte> bytes, out ulong value)
    {
        value = 0;
        for (var index = 0; index < Math.Min(bytes.Length, 10); index++)
        {
            value |= (ulong)(bytes[index] & 0x7f) << (index * 7);
            if (bytes[index] < 0x80)
            {
                bytes = bytes[(index + 1)..];
                return index + 1 == ProtoSize.Varint(value);
            }
        }

        return false;
    }
}
