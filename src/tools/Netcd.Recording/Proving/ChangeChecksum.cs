using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Proto.Mvcc;

namespace Netcd.Recording.Proving;

/// <summary>A running checksum of the changes after a revision.</summary>
/// <param name="after">That revision.</param>
internal sealed class ChangeChecksum(long after)
{
    // Go etcd sends 1,000 past revisions at a time, and reads all later ones for that.
    private const int RevisionCostBytes = 2048;
    private const int Numbers = 6;

    public long After => after;

    public uint Value { get; private set; }

    /// <summary>What it costs to read the changes again, in bytes.</summary>
    public long CostBytes { get; private set; }

    /// <summary>Adds all changes of the next revision.</summary>
    public void Add(IReadOnlyList<Event> changes)
    {
        Span<byte> bytes = stackalloc byte[Numbers * sizeof(long)];
        CostBytes += RevisionCostBytes;
        for (var i = 0; i < changes.Count; i++)
        {
            var key = changes[i].Kv;
            ReadOnlySpan<long> numbers =
                [key.ModRevision, key.CreateRevision, key.Version, key.Lease, key.Key.Length, key.Value.Length];
            for (var n = 0; n < Numbers; n++)
            {
                BinaryPrimitives.WriteInt64BigEndian(bytes[(n * sizeof(long))..], numbers[n]);
            }

            Value = Crc32C.Update(Crc32C.Update(Crc32C.Update(Value, bytes), key.Key.Span), key.Value.Span);
            CostBytes += key.Key.Length + key.Value.Length;
        }
    }
}
