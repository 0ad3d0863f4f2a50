using System.Buffers.Binary;
using System.Numerics;
using Google.Protobuf;
using Netcd.Proto.Mvcc;

namespace Netcd.Simulation.Model;

/// <summary>The hash of HashKV: CRC-32C over the records in the bucket <c>key</c>. Source: server/storage/mvcc/hash.go.</summary>
internal static class ModelHash
{
    public static uint Of(ModelKeys keys, long compactRevision, long revision, bool isOfCompaction = false)
    {
        // Of the compacted records, those count that are still current. If no key is, those that the compaction has left.
        // But the hash of a compaction keeps the deletion at its revision, so something is always current.
        var current = keys.Read(ModelRange.All, revision);
        var kept = new HashSet<KeyValue>(current.Count > 0 || isOfCompaction ? current : keys.Read(ModelRange.All, compactRevision), ReferenceEqualityComparer.Instance);
        var crc = Add(uint.MaxValue, "key"u8);
        Span<byte> name = [.. new byte[8], (byte)'_', .. new byte[8], (byte)'t'];
        for (var main = 2L; main <= revision; main++)
        {
            var events = keys.EventsAt(main);
            for (var sub = 0; sub < events.Count; sub++)
            {
                var record = events[sub].Kv;
                if (main > compactRevision || kept.Contains(record))
                {
                    BinaryPrimitives.WriteInt64BigEndian(name, main);
                    BinaryPrimitives.WriteInt64BigEndian(name[9..], sub);
                    crc = record.Version == 0
                        ? Add(Add(crc, name), new KeyValue { Key = record.Key }.ToByteArray())
                        : Add(Add(crc, name[..^1]), record.ToByteArray());
                }
            }
        }

        return ~crc;
    }

    private static uint Add(uint crc, ReadOnlySpan<byte> bytes)
    {
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
        {
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        }

        foreach (var one in bytes)
        {
            crc = BitOperations.Crc32C(crc, one);
        }

        return crc;
    }
}
