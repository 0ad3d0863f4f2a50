using System.Buffers;
using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Base.TestBuilds;

namespace Netcd.State.Machine.KeyValues;

/// <summary>The puts and deletions of one entry that have changed something, without values. Applier only.</summary>
public sealed class WrittenKeys
{
    /// <summary>Longer keys are cut.</summary>
    public const int KeyBytesMax = 4096;

    // A revocation is a short request, and must not cost the applier much more than a long one.
    private const int ListedLeaseBytesMax = 256 * 1024;

    private readonly ArrayBufferWriter<byte> _bytes = new();
    private readonly List<Place> _items = [];

    public int Count => _items.Count;

    /// <summary>The keys of a revoked lease that are not listed.</summary>
    public long MoreKeys { get; private set; }

    // A lease may have millions of keys. Kubernetes gives one at most 1000.
    private static int ListedLeaseKeysMax => Knob.Of(1000, least: 1);

    public Change this[int index] => new(_items[index], _bytes.WrittenSpan);

    internal void Clear()
    {
        _bytes.ResetWrittenCount();
        _items.Clear();
        MoreKeys = 0;
    }

    internal void AddPut(ReadOnlySpan<byte> key, LeaseId lease) => Add(key, [], lease, deleted: 0);

    internal void AddDeletion(ReadOnlySpan<byte> key, ReadOnlySpan<byte> rangeEnd, long deleted)
    {
        if (deleted > 0)
        {
            Add(key, rangeEnd, LeaseId.None, deleted);
        }
    }

    internal void AddRevoked(ReadOnlySpan<byte> key, LeaseId lease)
    {
        if (_items.Count < ListedLeaseKeysMax && _bytes.WrittenCount < ListedLeaseBytesMax)
        {
            Add(key, [], lease, deleted: 1);
        }
        else
        {
            MoreKeys++;
        }
    }

    private void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> rangeEnd, LeaseId lease, long deleted)
    {
        _items.Add(new Place(_bytes.WrittenCount, key.Length, rangeEnd.Length, lease, deleted));
        _bytes.Write(key[..Math.Min(key.Length, KeyBytesMax)]);
        if (!rangeEnd.IsEmpty)
        {
            _bytes.Write(rangeEnd[..Math.Min(rangeEnd.Length, KeyBytesMax)]);
        }
    }

    /// <summary>A put, or a deletion of a key or a range.</summary>
    [StructLayout(LayoutKind.Auto)]
    public readonly ref struct Change
    {
        internal Change(Place item, ReadOnlySpan<byte> bytes)
        {
            Key = bytes.Slice(item.Offset, Math.Min(item.KeyBytes, KeyBytesMax));
            RangeEnd = bytes.Slice(item.Offset + Key.Length, Math.Min(item.RangeEndBytes, KeyBytesMax));
            (KeyBytes, RangeEndBytes, Lease, Deleted) = (item.KeyBytes, item.RangeEndBytes, item.Lease, item.Deleted);
        }

        public ReadOnlySpan<byte> Key { get; }

        public ReadOnlySpan<byte> RangeEnd { get; }

        /// <summary>The length before the cut.</summary>
        public int KeyBytes { get; }

        /// <inheritdoc cref="KeyBytes"/>
        public int RangeEndBytes { get; }

        public LeaseId Lease { get; }

        /// <summary>The number of deleted keys; 0 for a put.</summary>
        public long Deleted { get; }
    }

    [StructLayout(LayoutKind.Auto)]
    internal readonly record struct Place(int Offset, int KeyBytes, int RangeEndBytes, LeaseId Lease, long Deleted);
}
