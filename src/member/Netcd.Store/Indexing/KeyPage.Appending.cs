using System.Buffers.Binary;
using Netcd.Base;

namespace Netcd.Store.Indexing;

/// <content>Adding keys behind the last one: keys that arrive in order, and those of split or merged pages.</content>
internal readonly ref partial struct KeyPage
{
    /// <summary>
    /// Appends a key to a leaf if it has the leaf's prefix, is greater than the last key and fits. Returns false
    /// otherwise, and if the leaf is empty or long keys are involved.
    /// </summary>
    public bool TryAppend(ReadOnlySpan<byte> key, in KeyState state)
    {
        int count = U16(0);
        int prefixLength = U16(6);
        var length = key.Length - prefixLength;
        var heap = U16(2) - StateBytes - length;
        var slot = LeafSlotsStart + (count * LeafSlotBytes);
        if (count == 0 || count == IndexLeafSlots || length is < 0 or > InlineSuffixMaxBytes
            || heap < slot + LeafSlotBytes || HasLong)
        {
            return false;
        }

        var suffix = key[prefixLength..];
        var last = Bytes.Slice((U16(slot - LeafSlotBytes) & OffsetMask) + StateBytes, U16(slot - 2));
        if (suffix.SequenceCompareTo(last) <= 0 || (prefixLength > 0 && !key.StartsWith(Prefix)))
        {
            return false;
        }

        BinaryPrimitives.WriteUInt32LittleEndian(Bytes[(HeaderBytes + (count * HeadBytes))..], HeadOf(suffix));
        SetU16(slot, heap | (state.IsTombstone ? Flag : 0));
        SetU16(slot + 2, length);
        WriteState(Bytes.Slice(heap, StateBytes), state);
        suffix.CopyTo(Bytes[(heap + StateBytes)..]);
        SetU16(0, count + 1);
        SetU16(2, heap);
        AppendRun++;
        return true;
    }

    /// <summary>
    /// Appends slot <paramref name="index"/> of another page with everything except its child. The key must be
    /// complete.
    /// </summary>
    public void AppendFrom(in KeyPage source, int index, ReadOnlySpan<byte> key, LongKeys longKeys)
    {
        var count = Count;
        if (source.IsLong(index))
        {
            var entry = AddSlot(count, HeadOf(key[PrefixLength..]), Flag, HandleBytes);
            BinaryPrimitives.WriteInt32LittleEndian(entry, source.Handle(index));
        }
        else
        {
            Insert(count, key, longKeys);
        }

        if (IsLeaf)
        {
            WriteState(count, source.ReadState(index));
        }
        else
        {
            SetChild(count, source.Child(index));
            SetLive(count, source.Live(index));
        }
    }

    /// <summary>
    /// Appends slots from <paramref name="from"/> up to <paramref name="to"/> of another leaf without putting their
    /// keys together. Stops at a key that is long in either page, and returns the first slot that was not appended.
    /// </summary>
    public int AppendShortKeys(in KeyPage source, int from, int to)
    {
        var shared = Math.Min(PrefixLength, source.PrefixLength);
        Invariant.Check(source.Prefix.StartsWith(Prefix[..shared]));
        var added = source.Prefix[shared..];
        var removed = Prefix[shared..];
        var count = Count;
        int heap = U16(2);
        var first = count;
        var lastStart = 0;
        for (; from < to; from++, count++)
        {
            int offsetField = source.U16(LeafSlotsStart + (from * LeafSlotBytes));
            int oldLength = source.U16(LeafSlotsStart + (from * LeafSlotBytes) + 2);
            var length = oldLength + added.Length - removed.Length;
            if (oldLength >= Flag || length > InlineSuffixMaxBytes)
            {
                break;
            }

            var old = source.Bytes.Slice(offsetField & OffsetMask, StateBytes + oldLength);
            lastStart = (offsetField & OffsetMask) + StateBytes;
            Invariant.Check(count > first || old[StateBytes..].StartsWith(removed));
            heap -= StateBytes + length;
            var suffix = Bytes.Slice(heap + StateBytes, length);
            old[..StateBytes].CopyTo(Bytes.Slice(heap, StateBytes));
            if (!added.IsEmpty)
            {
                added.CopyTo(suffix);
            }

            old[(StateBytes + removed.Length)..].CopyTo(suffix[added.Length..]);
            BinaryPrimitives.WriteUInt32LittleEndian(Bytes[(HeaderBytes + (count * HeadBytes))..], HeadOf(suffix));
            SetU16(LeafSlotsStart + (count * LeafSlotBytes), heap | (offsetField & Flag));
            SetU16(LeafSlotsStart + (count * LeafSlotBytes) + 2, length);
        }

        // The keys are sorted: if the first and the last one have the new prefix, all have it.
        Invariant.Check(count == first || source.Bytes[lastStart..].StartsWith(removed));
        SetU16(0, count);
        SetU16(2, heap);
        Invariant.Check(count <= LeafSlotsMax && FreeBytes >= 0);
        return from;
    }
}
