using System.Buffers.Text;
using System.Text;
using Google.Protobuf;
using Netcd.Base.Protobuf;

namespace Netcd.Load.Kubernetes;

/// <summary>Turns the objects of one resource into keys and <c>KeyValue</c> messages, and back.</summary>
internal sealed class ObjectCodec(string prefix)
{
    /// <summary>The length of a key without its resource's prefix.</summary>
    public const int TailBytes = 39;

    /// <summary>Keys have seven digits for the number.</summary>
    public const int ObjectsMax = 10_000_000;

    private readonly byte[] _key = Encoding.ASCII.GetBytes($"{prefix}namespace-00000/object-0000000-00000000");

    public string Prefix => prefix;

    /// <summary>Reads the end of an object's key. Returns false for other keys.</summary>
    public static bool TryReadKey(ReadOnlySpan<byte> key, out int number, out int name)
    {
        (number, name) = (0, 0);
        return key.Length > TailBytes && key[..^16].EndsWith("/object-"u8)
            && Utf8Parser.TryParse(key[^16..^9], out number, out _) && Utf8Parser.TryParse(key[^8..], out name, out _);
    }

    private int RecordBytes(in ObjectState state) =>
        ProtoSize.Bytes(1, _key.Length) + ProtoSize.Int64(2, state.Created) + ProtoSize.Int64(3, state.Modified)
        + ProtoSize.Int64(4, state.Version) + ProtoSize.Bytes(5, state.Value.Length);

    public ByteString Key(int number, int name) => ByteString.CopyFrom(KeyBytes(number, name));

    /// <summary>Reads a <c>KeyValue</c>. Throws if its key or its value is not one of ours.</summary>
    public ObjectState Read(ReadOnlySpan<byte> record)
    {
        var reader = new ProtoReader(record);
        var state = default(ObjectState);
        while (reader.TryReadTag(out var field, out var type))
        {
            state = field switch
            {
                1 => WithKey(state, reader.ReadBytes(type)),
                2 => state with { Created = reader.ReadInt64(type) },
                3 => state with { Modified = reader.ReadInt64(type) },
                4 => state with { Version = reader.ReadInt32(type) },
                5 => state with { Value = NoiseValue.Read(reader.ReadBytes(type)) },
                _ => throw new LoadException($"{prefix}: an object has the unexpected field {field}"),
            };
        }

        return state;
    }

    /// <summary>Returns the length that <see cref="Write"/> needs, for a field below 16.</summary>
    public int FieldBytes(in ObjectState state) => ProtoSize.Delimited(1, RecordBytes(state));

    /// <summary>Writes a <c>KeyValue</c> as a field of another message.</summary>
    public void Write(ref ProtoWriter writer, int field, in ObjectState state)
    {
        writer.DelimitedHeader(field, RecordBytes(state));
        writer.Bytes(1, KeyBytes(state.Number, state.Name));
        writer.Int64(2, state.Created);
        writer.Int64(3, state.Modified);
        writer.Int64(4, state.Version);
        writer.Bytes(5, state.Value.Span);
    }

    private static void WriteDigits(Span<byte> digits, int number)
    {
        for (var i = digits.Length - 1; i >= 0; i--, number /= 10)
        {
            digits[i] = (byte)('0' + (number % 10));
        }
    }

    private ObjectState WithKey(ObjectState state, ReadOnlySpan<byte> key) =>
        TryReadKey(key, out var number, out var name) && key.SequenceEqual(KeyBytes(number, name))
            ? state with { Number = number, Name = name }
            : throw new LoadException($"{prefix}: got a key that nobody has written");

    // The result is valid until the next call.
    private ReadOnlySpan<byte> KeyBytes(int number, int name)
    {
        WriteDigits(_key.AsSpan(^29..^24), number / 100);
        WriteDigits(_key.AsSpan(^16..^9), number);
        WriteDigits(_key.AsSpan(^8..), name);
        return _key;
    }
}
