using Netcd.Base.Buffers;
using Netcd.Base.Protobuf;
using Netcd.Load.GrpcGo;

namespace Netcd.Load.Polling;

/// <summary>A call on a <see cref="PolledGoConnection"/>. It passes on what it receives at once.</summary>
/// <param name="method">The method's short name.</param>
/// <param name="onFields">
/// Gets whole fields of a message, and whether they are its last. Only a long message comes in several pieces, each
/// while it is still in the processor's cache.
/// </param>
/// <param name="onEnd">Gets the error, or null.</param>
internal sealed class PolledCall(string method, Action<ReadOnlySpan<byte>, bool> onFields, Action<string?> onEnd)
    : GoCall(method)
{
    private const int PieceBytes = 32 * 1024;

    // A tag and a number, or a tag and a length.
    private const int FieldHeadBytesMax = 20;

    private readonly ByteQueue _received = new();

    public override void End(string? error) => onEnd(error);

    protected override void OnPart(ReadOnlySpan<byte> part, bool isLast)
    {
        if (isLast && _received.Length == 0)
        {
            onFields(part, true);
            return;
        }

        part.CopyTo(_received.Reserve(part.Length));
        _received.Add(part.Length);
        if (isLast || _received.Length >= PieceBytes)
        {
            var fields = isLast ? _received.Memory.Span : WholeFields(_received.Memory.Span);
            onFields(fields, isLast);
            _received.Take(fields.Length);
        }
    }

    private static ReadOnlySpan<byte> WholeFields(ReadOnlySpan<byte> bytes)
    {
        var end = 0;
        while (bytes.Length - end >= FieldHeadBytesMax)
        {
            var reader = new ProtoReader(bytes[end..]);
            reader.TryReadTag(out _, out var type);
            var number = reader.ReadVarint();
            var length = (ulong)reader.Position + (type == WireType.Bytes ? number : 0);
            if (length > (ulong)(bytes.Length - end))
            {
                break;
            }

            end += (int)length;
        }

        return bytes[..end];
    }
}
