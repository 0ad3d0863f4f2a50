using System.Collections;
using System.Text;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Netcd.Base;

namespace Netcd.TestKit;

/// <summary>
/// Encodes a message in one of the unusual ways that Go's decoders accept for it: fields out of order, present but
/// empty, or overwritten by later ones; messages in parts; unknown fields; and numbers that are longer than needed.
/// </summary>
public sealed class OddEncoder(Prng prng)
{
    private static readonly int[] UnknownNumbers = [1, 2, 3, 4, 5, 9, 14, 15, 16, 100, 2047, 536_870_911];

    // Unknown fields go into the log as they are, so they must be readable for etcd 3.7.
    private bool _isUnknown;

    // How often each oddity is chosen in the current message. One oddity alone must be noticed too.
    private int _percent;

    /// <summary>Whether the last message has a range_end that is present but empty.</summary>
    public bool HasEmptyRangeEnd { get; private set; }

    public byte[] Encode(IMessage message)
    {
        _percent = prng.Next(3) switch { 0 => 1, 1 => 5, _ => 25 };
        HasEmptyRangeEnd = false;
        return Join(FieldsOf(message));
    }

    /// <summary>Returns bytes that make any message malformed if they follow it.</summary>
    public byte[] BrokenEnd() => prng.Next(6) switch
    {
        0 => [0x80],
        1 => [0x00, 0x00],
        2 => [0x7A, 0x05, 0x01],
        3 => [0x7C],
        4 => [0x7E],
        _ => [0x78, .. Enumerable.Repeat((byte)0xFF, 10), 0x01],
    };

    private bool IsOdd() => prng.Percent(_percent);

    private static byte[] Join(IEnumerable<byte[]> parts) => [.. parts.SelectMany(part => part)];

    // The order matters only among the occurrences of one field, or of one oneof.
    private List<byte[]> FieldsOf(IMessage message)
    {
        var queues = message.Descriptor.Fields.InFieldNumberOrder()
            .Select(field => new Queue<byte[]>(OccurrencesOf(message, field)))
            .Append(new Queue<byte[]>(UnknownFields(message.Descriptor)))
            .Where(queue => queue.Count > 0)
            .ToList();
        var fields = new List<byte[]>();
        while (queues.Count > 0)
        {
            var queue = queues[IsOdd() ? prng.Next(queues.Count) : 0];
            fields.Add(queue.Dequeue());
            queues.RemoveAll(one => one.Count == 0);
        }

        return fields;
    }

    private List<byte[]> OccurrencesOf(IMessage message, FieldDescriptor field)
    {
        var value = field.Accessor.GetValue(message);
        if (field.IsRepeated)
        {
            var items = ((IList)value).Cast<object>().ToList();
            return field.FieldType == FieldType.Enum && items.Count > 0 && !IsOdd()
                ? [Delimited(field.FieldNumber, Join(items.Select(item => Varint(NumberOf(item)))))]
                : [.. items.Select(item => Field(field, item))];
        }

        if (field.ContainingOneof is { } oneof)
        {
            return oneof.Accessor.GetCaseFieldDescriptor(message) != field ? []
                : IsOdd() ? [Decoy(oneof.Fields[prng.Next(oneof.Fields.Count)]), Field(field, value)]
                : [Field(field, value)];
        }

        if (field.FieldType == FieldType.Message)
        {
            return value is IMessage inner ? PartsOf(field, inner) : [];
        }

        var isZero = value is string or ByteString ? BytesOf(value).Length == 0 : Convert.ToInt64(Signed(value), null) == 0;
        List<byte[]> occurrences = IsOdd() ? [Decoy(field), Field(field, value)]
            : !isZero || IsOdd() ? [Field(field, value)]
            : [];
        HasEmptyRangeEnd |= isZero && occurrences.Count > 0 && field.Name == "range_end";
        return occurrences;
    }

    private List<byte[]> PartsOf(FieldDescriptor field, IMessage inner)
    {
        var fields = FieldsOf(inner);
        var cut = prng.Next(fields.Count + 1);
        return IsOdd() || IsOdd()
            ? [Delimited(field.FieldNumber, Join(fields[..cut])), Delimited(field.FieldNumber, Join(fields[cut..]))]
            : [Delimited(field.FieldNumber, Join(fields))];
    }

    private byte[] Field(FieldDescriptor field, object value) => value switch
    {
        IMessage inner => Delimited(field.FieldNumber, Join(FieldsOf(inner))),
        string or ByteString => Delimited(field.FieldNumber, BytesOf(value)),
        _ => [.. Tag(field.FieldNumber, 0), .. Varint(NumberOf(value))],
    };

    // An occurrence that a later one replaces. Every message of a oneof may have a key in field 1, or a number, or none.
    private byte[] Decoy(FieldDescriptor field) => field.FieldType switch
    {
        FieldType.Message => Delimited(
            field.FieldNumber, field.MessageType.FindFieldByNumber(1) is { } first ? Decoy(first) : []),
        FieldType.Bytes or FieldType.String => Delimited(field.FieldNumber, "decoy"u8.ToArray()),
        _ => [.. Tag(field.FieldNumber, 0), .. Varint((ulong)prng.Next(1, 300))],
    };

    private IEnumerable<byte[]> UnknownFields(MessageDescriptor type)
    {
        while (IsOdd())
        {
            var number = UnknownNumbers[prng.Next(UnknownNumbers.Length)];
            if (type.FindFieldByNumber(number) is not null)
            {
                continue;
            }

            _isUnknown = true;
            byte[] field = prng.Next(5) switch
            {
                0 => [.. Tag(number, 0), .. Varint(prng.NextUInt64() >> prng.Next(64))],
                1 => [.. Tag(number, 1), .. new byte[8]],
                2 => Delimited(number, new byte[prng.Next(200)]),
                3 => [.. Tag(number, 3), .. Delimited(1, [7]), .. Tag(number, 4)],
                _ => [.. Tag(number, 5), .. new byte[4]],
            };
            _isUnknown = false;
            yield return field;
        }
    }

    private static byte[] BytesOf(object value) =>
        value is string text ? Encoding.UTF8.GetBytes(text) : ((ByteString)value).ToByteArray();

    private static object Signed(object value) => value is ulong number ? (long)number : value;

    private ulong NumberOf(object value) => value switch
    {
        true when IsOdd() => prng.NextUInt64() | 2,
        Enum when IsOdd() => (prng.NextUInt64() << 32) | (uint)Convert.ToInt32(value, null),
        _ => (ulong)Convert.ToInt64(Signed(value), null),
    };

    private byte[] Delimited(int number, byte[] bytes) => [.. Tag(number, 2), .. Varint((ulong)bytes.Length), .. bytes];

    // Go takes the low 32 bits of the field number.
    private byte[] Tag(int number, int wireType) =>
        Varint((IsOdd() && IsOdd() && !_isUnknown ? 1UL << 40 : 0) | ((ulong)number << 3) | (uint)wireType);

    private byte[] Varint(ulong value)
    {
        var length = IsOdd() && IsOdd() ? prng.Next(2, 10) : 1;
        var bytes = new List<byte>();
        for (; value > 0 || bytes.Count < length; value >>= 7)
        {
            bytes.Add((byte)(value | 0x80));
        }

        // Go drops the bits after the 64th.
        bytes[^1] = (byte)((bytes[^1] & 0x7F) | (bytes.Count == 10 && IsOdd() && !_isUnknown ? 0x7E : 0));
        return [.. bytes];
    }
}
