using Netcd.Base.Protobuf;
using Netcd.Load.Kubernetes;

namespace Netcd.Load.Capacity;

/// <summary>One resource type of a <see cref="BareStore"/>: its objects, and the stream that watches them.</summary>
internal sealed class BareResource(ObjectCodec codec)
{
    public ObjectCodec Codec => codec;

    public ObjectTable Table { get; } = new();

    public (BareGrpcConnection Client, int StreamId)? Watch { get; set; }

    /// <summary>Writes the objects and the count of a <c>RangeResponse</c>.</summary>
    public void WritePage(ref ProtoWriter writer, int first, long revision, long limit)
    {
        var count = Table.CountAt(first, revision);
        for (var (number, left) = (first, Math.Min(count, limit)); left > 0; number++)
        {
            if (Table.At(number, revision) is { Exists: true } state)
            {
                codec.Write(ref writer, 2, state);
                left--;
            }
        }

        writer.Bool(3, limit > 0 && count > limit);
        writer.Int64(4, count);
    }

    /// <summary>Stores an object's new state, and sends its event, which it builds in the buffer.</summary>
    public void Write(in ObjectState state, Span<byte> buffer)
    {
        var previous = Table[state.Number];
        Table.Record(state);
        if (Watch is not var (client, streamId))
        {
            return;
        }

        var writer = new ProtoWriter(buffer);
        var previousBytes = previous.Exists ? codec.FieldBytes(previous) : 0;
        writer.DelimitedHeader(11, ProtoSize.Bool(1, !state.Exists) + codec.FieldBytes(state) + previousBytes);
        writer.Bool(1, !state.Exists);
        codec.Write(ref writer, 2, state);
        if (previous.Exists)
        {
            codec.Write(ref writer, 3, previous);
        }

        client.Send(streamId, buffer[..writer.Position]);
    }
}
