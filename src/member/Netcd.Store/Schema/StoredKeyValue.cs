using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Base.Protobuf;

namespace Netcd.Store.Schema;

/// <summary>
/// A decoded view of one record of bucket <c>key</c> (mvccpb.KeyValue). The spans are slices of the stored bytes and
/// valid as long as those are.
/// </summary>
[StructLayout(LayoutKind.Auto)]
public readonly ref struct StoredKeyValue
{
    private const int KeyField = 1;
    private const int CreateRevisionField = 2;
    private const int ModRevisionField = 3;
    private const int VersionField = 4;
    private const int ValueField = 5;
    private const int LeaseField = 6;

    private StoredKeyValue(
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> value,
        long createRevision,
        long modRevision,
        long version,
        long lease)
    {
        Key = key;
        Value = value;
        CreateRevision = createRevision;
        ModRevision = modRevision;
        Version = version;
        Lease = new LeaseId(lease);
    }

    public ReadOnlySpan<byte> Key { get; }

    public ReadOnlySpan<byte> Value { get; }

    public long CreateRevision { get; }

    public long ModRevision { get; }

    public long Version { get; }

    public LeaseId Lease { get; }

    /// <summary>Decodes stored bytes.</summary>
    /// <exception cref="CorruptionException">The bytes are not a KeyValue message.</exception>
    public static StoredKeyValue Parse(ReadOnlySpan<byte> stored) =>
        TryParseInOrder(stored, out var record) ? record : ParseAnyOrder(stored);

    /// <summary>Does the same, but returns an empty record if the bytes are malformed.</summary>
    internal static StoredKeyValue ParseOrEmpty(ReadOnlySpan<byte> stored)
    {
        try
        {
            return Parse(stored);
        }
        catch (CorruptionException)
        {
            return default;
        }
    }

    /// <summary>Does the same for the usual encoding. Returns false for any other, and for a negative lease.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static bool TryParseInOrder(ReadOnlySpan<byte> stored, out StoredKeyValue record)
    {
        // etcd and netcd write the fields in ascending order. Expecting that avoids a mispredicted jump for each.
        var rest = stored;
        var key = TakeBytes(ref rest, KeyField);
        var create = TakeNumber(ref rest, CreateRevisionField, WireType.Varint);
        var mod = TakeNumber(ref rest, ModRevisionField, WireType.Varint);
        var version = TakeNumber(ref rest, VersionField, WireType.Varint);
        var value = TakeBytes(ref rest, ValueField);
        var lease = TakeNumber(ref rest, LeaseField, WireType.Varint);
        record = new StoredKeyValue(key, value, create, mod, version, lease);
        return rest.IsEmpty;
    }

    /// <summary>Finds the bytes before and after the value. Returns false unless a value follows the version.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static bool TrySplitAtValue(
        ReadOnlySpan<byte> stored, out ReadOnlySpan<byte> before, out ReadOnlySpan<byte> after)
    {
        var rest = stored;
        TakeBytes(ref rest, KeyField);
        TakeNumber(ref rest, CreateRevisionField, WireType.Varint);
        TakeNumber(ref rest, ModRevisionField, WireType.Varint);
        TakeNumber(ref rest, VersionField, WireType.Varint);
        before = stored[..^rest.Length];
        var hasValue = !TakeBytes(ref rest, ValueField).IsEmpty;
        after = rest;
        return hasValue;
    }

    /// <summary>Encoded size of a put in canonical proto3: ascending fields, zeros omitted.</summary>
    public static int SizeOf(int keyLength, int valueLength, in KeyVersion version, LeaseId lease) =>
        ProtoSize.Delimited(KeyField, keyLength)
        + ProtoSize.Int64(CreateRevisionField, version.CreateRevision)
        + ProtoSize.Int64(ModRevisionField, version.ModRevision)
        + ProtoSize.Int64(VersionField, version.Version)
        + ProtoSize.Bytes(ValueField, valueLength)
        + ProtoSize.Int64(LeaseField, lease.Value);

    /// <summary>
    /// Writes a put; <paramref name="destination"/> must have exactly the size that <see cref="SizeOf"/> returns.
    /// </summary>
    /// <remarks>Hashes are compared with those of Go members, so these bytes must be the same as Go's.</remarks>
    public static void Write(
        Span<byte> destination,
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> value,
        in KeyVersion version,
        LeaseId lease)
    {
        var writer = new ProtoWriter(destination);
        writer.Bytes(KeyField, key);
        writer.Int64(CreateRevisionField, version.CreateRevision);
        writer.Int64(ModRevisionField, version.ModRevision);
        writer.Int64(VersionField, version.Version);
        writer.Bytes(ValueField, value);
        writer.Int64(LeaseField, lease.Value);
        Invariant.Check(writer.Position == destination.Length);
    }

    /// <summary>Encoded size of a tombstone, which only has the key.</summary>
    public static int SizeOfTombstone(int keyLength) => ProtoSize.Delimited(KeyField, keyLength);

    public static void WriteTombstone(Span<byte> destination, ReadOnlySpan<byte> key)
    {
        var writer = new ProtoWriter(destination);
        writer.Bytes(KeyField, key);
        Invariant.Check(writer.Position == destination.Length);
    }

    // Consumes the field if it comes next and has at most 63 bits; otherwise consumes nothing and returns zero.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static long TakeNumber(scoped ref ReadOnlySpan<byte> rest, int field, WireType wireType)
    {
        if (rest.IsEmpty || rest[0] != ((field << 3) | (int)wireType))
        {
            return 0;
        }

        long number = 0;
        for (var at = 1; at < rest.Length && at <= 9; at++)
        {
            number |= (long)(rest[at] & 0x7F) << (7 * (at - 1));
            if (rest[at] < 0x80)
            {
                rest = rest[(at + 1)..];
                return number;
            }
        }

        return 0;
    }

    // Consumes the field if it comes next and is complete; otherwise consumes nothing.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ReadOnlySpan<byte> TakeBytes(scoped ref ReadOnlySpan<byte> rest, int field)
    {
        var after = rest;
        var length = TakeNumber(ref after, field, WireType.Bytes);
        if (length > after.Length)
        {
            return default;
        }

        rest = after[(int)length..];
        return after[..(int)length];
    }

    private static StoredKeyValue ParseAnyOrder(ReadOnlySpan<byte> stored)
    {
        ReadOnlySpan<byte> key = default;
        ReadOnlySpan<byte> value = default;
        long create = 0, mod = 0, version = 0, lease = 0;
        try
        {
            var reader = new ProtoReader(stored);
            while (reader.TryReadTag(out var field, out var wireType))
            {
                switch (field)
                {
                    case KeyField: key = reader.ReadBytes(wireType); break;
                    case CreateRevisionField: create = reader.ReadInt64(wireType); break;
                    case ModRevisionField: mod = reader.ReadInt64(wireType); break;
                    case VersionField: version = reader.ReadInt64(wireType); break;
                    case ValueField: value = reader.ReadBytes(wireType); break;
                    case LeaseField: lease = reader.ReadInt64(wireType); break;
                    default: reader.Skip(wireType); break;
                }
            }
        }
        catch (ProtoException problem)
        {
            throw new CorruptionException("bucket key", $"value is not a KeyValue: {problem.Message}", problem);
        }

        return new StoredKeyValue(key, value, create, mod, version, lease);
    }
}
