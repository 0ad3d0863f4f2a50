using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Netcd.Simulation.Clients.Checking;

/// <summary>Go writes the known fields of a message in one way, and then its unknown fields as they came.</summary>
internal static class CanonicalCheck
{
    /// <summary>
    /// Removes the unknown fields at the end of a message and of those in it. All other bytes stay as they are, so the
    /// result equals the usual encoding only if Go could have written the message.
    /// </summary>
    public static byte[] WithoutUnknownEnd(MessageDescriptor type, byte[] message)
    {
        List<byte> kept = [];
        var keptThrough = 0;
        using var input = new CodedInputStream(message);
        for (uint tag; (tag = input.ReadTag()) != 0;)
        {
            var field = type.FindFieldByNumber(WireFormat.GetTagFieldNumber(tag));
            var tagEnd = (int)input.Position;
            if (field is { FieldType: FieldType.Message } && input.ReadBytes() is var inner)
            {
                var stripped = WithoutUnknownEnd(field.MessageType, inner.ToByteArray());
                var isOverlong = input.Position - tagEnd > CodedOutputStream.ComputeBytesSize(inner);
                kept.AddRange(message.AsSpan(keptThrough, (isOverlong ? (int)input.Position : tagEnd) - keptThrough));
                kept.AddRange(Varint((ulong)stripped.Length));
                kept.AddRange(stripped);
                keptThrough = (int)input.Position;
                continue;
            }

            input.SkipLastField();
            if (field is not null)
            {
                kept.AddRange(message.AsSpan(keptThrough, (int)input.Position - keptThrough));
                keptThrough = (int)input.Position;
            }
        }

        return [.. kept];
    }

    public static byte[] Varint(ulong value) => value < 0x80 ? [(byte)value] : [(byte)(value | 0x80), .. Varint(value >> 7)];
}
