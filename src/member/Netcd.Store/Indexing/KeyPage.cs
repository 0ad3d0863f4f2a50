using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using Netcd.Base;
using Netcd.Base.TestBuilds;

namespace Netcd.Store.Indexing;

/// <summary>
/// A view of one page of the key index: sorted slots, a heap of entries that grows down towards them, and at the end
/// the prefix that all keys of the page share, which the entries leave out.
/// </summary>
/// <remarks>
/// <code>
/// offset  0 count u16 | 2 heap start u16 | 4 dead heap bytes u16 | 6 prefix length u16 | 8 right neighbour i32
///        12 level u8 (0: leaf) | 13 run of inserts at the end u8 | 14 has long keys u8
///        16 heads u32 each, room for LeafSlotsMax or InnerSlotsMax
///           slots, leaf:   entry offset u16 (bit 15: tombstone) | suffix length u16 (bit 15: long key)
///           slots, inner:  the same | child page i32 | live keys below u32
///           ... free ...
///  heap start  entries:    [leaf: main i64 | create i64 | version i64 | older u48 | sub i32 | checksum u32]
///                          suffix or long key's handle
///  size - prefix length    prefix
/// </code>
/// The head is the suffix's first four bytes as a big-endian number. A search counts the smaller heads with vector
/// instructions. There are no mispredicted branches, and the loads do not wait for each other, which otherwise takes
/// most of the time on a page outside of the caches. Slot i of an inner page holds the lowest key that may be below its
/// child; slot 0's key is empty and stands for the page's own lower bound. All reads are clamped to the page, because a
/// reader may see a page that is half changed. It finds out afterwards from version numbers (<see cref="KeyTree"/>),
/// and until then must neither fail nor loop forever.
/// </remarks>
internal readonly ref partial struct KeyPage(Span<byte> bytes)
{
    public const int SizeBytes = 4096;
    public const int HeaderBytes = 16;
    public const int StateBytes = 38;

    /// <summary>Multiples of eight, for the vectors. Only the shortest suffixes could fill more slots.</summary>
    public const int LeafSlotsMax = 88;

    /// <inheritdoc cref="LeafSlotsMax"/>
    public const int InnerSlotsMax = 160;

    /// <summary>
    /// Keys with longer suffixes are stored in <see cref="LongKeys"/>, so a page has room for six entries or more.
    /// </summary>
    public const int InlineSuffixMaxBytes = 512;

    /// <summary>Shared bytes beyond this stay in the suffixes.</summary>
    public const int PrefixMaxBytes = 512;

    private const int HeadBytes = 4;
    private const int LeafSlotBytes = 4;
    private const int InnerSlotBytes = 12;
    private const int LeafSlotsStart = HeaderBytes + (LeafSlotsMax * HeadBytes);
    private const int InnerSlotsStart = HeaderBytes + (InnerSlotsMax * HeadBytes);
    private const int Flag = 0x8000;
    private const int OffsetMask = SizeBytes - 1;
    private const int HandleBytes = 4;

    // Positions begin anew with each start. A million writes a second would reach this after eight years.
    private const long OlderMask = (1L << 48) - 1;

    public Span<byte> Bytes { get; } = bytes;

    /// <summary>Height above the leaves.</summary>
    public int Level => Bytes[12];

    public bool IsLeaf => Bytes[12] == 0;

    public int Count => Math.Min((int)U16(0), IsLeaf ? LeafSlotsMax : InnerSlotsMax);

    public int PrefixLength => Math.Min((int)U16(6), PrefixMaxBytes);

    public ReadOnlySpan<byte> Prefix => Bytes[(SizeBytes - PrefixLength)..];

    public int Next
    {
        get => BinaryPrimitives.ReadInt32LittleEndian(Bytes[8..]);
        set => BinaryPrimitives.WriteInt32LittleEndian(Bytes[8..], value);
    }

    /// <summary>Number of consecutive inserts at the page's end. A long run means that keys arrive in order.</summary>
    public int AppendRun
    {
        get => Bytes[13];
        set => Bytes[13] = (byte)Math.Min(value, byte.MaxValue);
    }

    /// <summary>Whether a key of the page may be in <see cref="LongKeys"/>.</summary>
    public bool HasLong => Bytes[14] != 0;

    /// <summary>Free bytes between slots and heap.</summary>
    public int FreeBytes => U16(2) - SlotsStart - (U16(0) * SlotBytes);

    /// <summary>Heap bytes that a rebuild would free.</summary>
    public int DeadBytes => U16(4);

    /// <summary>Bytes of slots and live entries.</summary>
    public int UsedBytes => SizeBytes - SlotsStart - PrefixLength - FreeBytes - DeadBytes;

    /// <summary>Maximum of <see cref="UsedBytes"/> in a page without prefix.</summary>
    public int CapacityBytes => SizeBytes - SlotsStart;

    /// <summary>Maximum number of slots in the page.</summary>
    public int SlotsMax => IsLeaf ? IndexLeafSlots : IndexBranchSlots;

    // The slots that a page may use, of those that it has room for.
    private static int IndexLeafSlots => Knob.Of(LeafSlotsMax, least: 4);

    private static int IndexBranchSlots => Knob.Of(InnerSlotsMax, least: 4);

    private int SlotsStart => IsLeaf ? LeafSlotsStart : InnerSlotsStart;

    private int SlotBytes => IsLeaf ? LeafSlotBytes : InnerSlotBytes;

    /// <summary>Heap bytes for a suffix, or for the handle of a long key.</summary>
    public static int StoredLength(int suffixLength) =>
        suffixLength > InlineSuffixMaxBytes ? HandleBytes : suffixLength;

    /// <summary>Makes this an empty page whose keys all begin with <paramref name="prefix"/>.</summary>
    public void Initialize(int level, ReadOnlySpan<byte> prefix, int next)
    {
        Bytes[..HeaderBytes].Clear();
        Bytes[12] = (byte)level;
        Next = next;
        SetU16(6, prefix.Length);
        SetU16(2, SizeBytes - prefix.Length);
        prefix.CopyTo(Bytes[(SizeBytes - prefix.Length)..]);
    }

    /// <summary>Whether a key fits without a rebuild.</summary>
    public bool HasRoom(int keyLength) => Count < SlotsMax && FreeBytes >= RequiredBytes(keyLength);

    /// <summary>Whether a key fits after a rebuild has freed the dead bytes.</summary>
    public bool HasRoomAfterRebuild(int keyLength) =>
        Count < SlotsMax && FreeBytes + DeadBytes >= RequiredBytes(keyLength);

    /// <summary>Heap and slot bytes that a slot takes.</summary>
    public int EntryBytes(int index)
    {
        int length = BinaryPrimitives.ReadUInt16LittleEndian(Slot(index)[2..]);
        return SlotBytes + (IsLeaf ? StateBytes : 0) + (length < Flag ? length : HandleBytes);
    }

    /// <summary>
    /// Index of the first key that is not less than <paramref name="key"/>, which need not belong to this page;
    /// <see cref="Count"/> if there is none.
    /// </summary>
    public int LowerBound(ReadOnlySpan<byte> key, LongKeys longKeys, out bool exact)
    {
        exact = false;
        var prefix = Prefix;
        var order = key[..Math.Min(key.Length, prefix.Length)].SequenceCompareTo(prefix);
        if (order != 0)
        {
            return order < 0 ? 0 : Count;
        }

        return Search(key[prefix.Length..], 0, longKeys, out exact);
    }

    /// <summary>
    /// In a leaf, does the same for a key that belongs to this page and therefore begins with the prefix.
    /// </summary>
    public int Find(ReadOnlySpan<byte> key, LongKeys longKeys, out bool exact) =>
        Search(key[Math.Min(PrefixLength, key.Length)..], 0, longKeys, out exact);

    /// <summary>In an inner page, returns the index of the child for a key that belongs to this page.</summary>
    public int ChildIndex(ReadOnlySpan<byte> key, LongKeys longKeys)
    {
        var index = Search(key[Math.Min(PrefixLength, key.Length)..], 1, longKeys, out var exact);
        return exact ? index : Math.Max(0, index - 1);
    }

    /// <summary>The key's bytes after the page's prefix.</summary>
    public ReadOnlySpan<byte> Suffix(int index, LongKeys longKeys)
    {
        if (!IsLong(index))
        {
            return InlineSuffix(index);
        }

        var key = longKeys.Get(Handle(index));
        return key[Math.Min(PrefixLength, key.Length)..];
    }

    /// <summary>Does the same for a key that is not long.</summary>
    public ReadOnlySpan<byte> InlineSuffix(int index)
    {
        var slot = Slot(index);
        var start = (BinaryPrimitives.ReadUInt16LittleEndian(slot) & OffsetMask) + (IsLeaf ? StateBytes : 0);
        start = Math.Min(start, SizeBytes);
        return Bytes.Slice(start, Math.Min(BinaryPrimitives.ReadUInt16LittleEndian(slot[2..]), SizeBytes - start));
    }

    /// <summary>Whether the key is in <see cref="LongKeys"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool IsLong(int index) => (BinaryPrimitives.ReadUInt16LittleEndian(Slot(index)[2..]) & Flag) != 0;

    public bool IsTombstone(int index) => (BinaryPrimitives.ReadUInt16LittleEndian(Slot(index)) & Flag) != 0;

    public int Child(int index) => BinaryPrimitives.ReadInt32LittleEndian(Slot(index)[4..]);

    public uint Live(int index) => BinaryPrimitives.ReadUInt32LittleEndian(Slot(index)[8..]);

    public void SetLive(int index, uint live) => BinaryPrimitives.WriteUInt32LittleEndian(Slot(index)[8..], live);

    /// <summary>Changes the number of live keys below a slot of an inner page.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void AddLive(int index, int delta)
    {
        var live = Bytes.Slice(InnerSlotsStart + (index * InnerSlotBytes) + 8, sizeof(uint));
        BinaryPrimitives.WriteUInt32LittleEndian(live, (uint)(BinaryPrimitives.ReadUInt32LittleEndian(live) + delta));
    }

    public void SetChild(int index, int child) => BinaryPrimitives.WriteInt32LittleEndian(Slot(index)[4..], child);

    /// <summary>Live keys in or below the slots before <paramref name="index"/>.</summary>
    public long LiveBefore(int index)
    {
        long live = 0;
        if (IsLeaf)
        {
            for (var i = 0; i < index; i++)
            {
                live += IsTombstone(i) ? 0 : 1;
            }

            return live;
        }

        var slots = Bytes[InnerSlotsStart..];
        index = Math.Min(index, InnerSlotsMax);
        for (var at = 8; at < index * InnerSlotBytes; at += InnerSlotBytes)
        {
            live += BinaryPrimitives.ReadUInt32LittleEndian(slots[at..]);
        }

        return live;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public KeyState ReadState(int index)
    {
        int field = BinaryPrimitives.ReadUInt16LittleEndian(Slot(index));
        var at = Math.Min(field & OffsetMask, SizeBytes - StateBytes);
        var state = Bytes.Slice(at, StateBytes);
        return new KeyState(
            BinaryPrimitives.ReadInt64LittleEndian(state),
            BinaryPrimitives.ReadInt64LittleEndian(state[8..]),
            BinaryPrimitives.ReadInt64LittleEndian(state[16..]),
            BinaryPrimitives.ReadInt64LittleEndian(state[24..]) & OlderMask,
            BinaryPrimitives.ReadInt32LittleEndian(state[30..]),
            (field & Flag) != 0,
            BinaryPrimitives.ReadUInt32LittleEndian(state[34..]));
    }

    public void WriteState(int index, in KeyState value)
    {
        var slot = Slot(index);
        var at = BinaryPrimitives.ReadUInt16LittleEndian(slot) & OffsetMask;
        BinaryPrimitives.WriteUInt16LittleEndian(slot, (ushort)(at | (value.IsTombstone ? Flag : 0)));
        WriteState(Bytes.Slice(at, StateBytes), value);
    }

    /// <summary>
    /// Inserts a slot for a key that begins with the page's prefix. The caller has checked that there is room.
    /// </summary>
    public void Insert(int index, ReadOnlySpan<byte> key, LongKeys longKeys)
    {
        Invariant.Check(key.StartsWith(Prefix));
        var suffix = key[PrefixLength..];
        var isLong = suffix.Length > InlineSuffixMaxBytes;
        var entry = AddSlot(index, HeadOf(suffix), isLong ? Flag : suffix.Length, StoredLength(suffix.Length));
        if (isLong)
        {
            BinaryPrimitives.WriteInt32LittleEndian(entry, longKeys.Add(key));
        }
        else
        {
            suffix.CopyTo(entry);
        }
    }

    /// <summary>Handle of a long key.</summary>
    public int Handle(int index)
    {
        var at = (BinaryPrimitives.ReadUInt16LittleEndian(Slot(index)) & OffsetMask) + (IsLeaf ? StateBytes : 0);
        return BinaryPrimitives.ReadInt32LittleEndian(Bytes[Math.Min(at, SizeBytes - HandleBytes)..]);
    }

    /// <summary>Removes a slot. The caller must free a long key.</summary>
    public void Remove(int index)
    {
        var entryBytes = EntryBytes(index) - SlotBytes;
        var count = Count;
        Close(HeaderBytes, HeadBytes, index, count);
        Close(SlotsStart, SlotBytes, index, count);
        SetU16(0, count - 1);
        SetU16(4, U16(4) + entryBytes);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void WriteState(Span<byte> state, in KeyState value)
    {
        BinaryPrimitives.WriteInt64LittleEndian(state, value.Main);
        BinaryPrimitives.WriteInt64LittleEndian(state[8..], value.CreateRevision);
        BinaryPrimitives.WriteInt64LittleEndian(state[16..], value.Version);
        Invariant.Check(value.Older <= OlderMask);
        BinaryPrimitives.WriteInt64LittleEndian(state[24..], value.Older);
        BinaryPrimitives.WriteInt32LittleEndian(state[30..], value.Sub);
        BinaryPrimitives.WriteUInt32LittleEndian(state[34..], value.Checksum);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static uint HeadOf(ReadOnlySpan<byte> suffix) =>
        suffix.Length >= 4
            ? BinaryPrimitives.ReadUInt32BigEndian(suffix)
            : (suffix.Length > 0 ? (uint)suffix[0] << 24 : 0)
                | (suffix.Length > 1 ? (uint)suffix[1] << 16 : 0)
                | (suffix.Length > 2 ? (uint)suffix[2] << 8 : 0);

    /// <summary>First slot from <paramref name="low"/> on whose suffix is not less than the given one.</summary>
    private int Search(ReadOnlySpan<byte> suffix, int low, LongKeys longKeys, out bool exact)
    {
        var head = HeadOf(suffix);
        var count = Count;
        low = Math.Max(low, CountHeadsBelow(head, count));
        exact = false;
        if (low >= count || Head(low) != head)
        {
            return low;
        }

        var order = suffix.SequenceCompareTo(Suffix(low, longKeys));
        if (order <= 0)
        {
            exact = order == 0;
            return low;
        }

        return SearchRun(suffix, head, low + 1, count, longKeys, out exact);
    }

    private int CountHeadsBelow(uint head, int count)
    {
        var below = 0;
        var bound = Vector256.Create(head);
        var heads = Bytes[HeaderBytes..];
        for (var i = 0; i < count; i += Vector256<uint>.Count)
        {
            var eight = Vector256.Create<byte>(heads.Slice(i * HeadBytes, Vector256<byte>.Count)).AsUInt32();
            var mask = Vector256.LessThan(eight, bound).ExtractMostSignificantBits();
            mask &= (uint)((1UL << Math.Min(count - i, Vector256<uint>.Count)) - 1);
            below += BitOperations.PopCount(mask);
        }

        return below;
    }

    /// <summary>Completes a search in [low, high), where several heads are equal.</summary>
    private int SearchRun(ReadOnlySpan<byte> suffix, uint head, int low, int high, LongKeys longKeys, out bool exact)
    {
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            var middleHead = Head(middle);
            var order = middleHead == head
                ? suffix.SequenceCompareTo(Suffix(middle, longKeys))
                : head.CompareTo(middleHead);
            if (order == 0)
            {
                exact = true;
                return middle;
            }

            if (order < 0)
            {
                high = middle;
            }
            else
            {
                low = middle + 1;
            }
        }

        exact = false;
        return low;
    }

    private Span<byte> AddSlot(int index, uint head, int lengthField, int storedBytes)
    {
        var stateBytes = IsLeaf ? StateBytes : 0;
        var count = Count;
        var slotBytes = SlotBytes;
        var heapStart = U16(2) - storedBytes - stateBytes;
        if (index < count)
        {
            Open(HeaderBytes, HeadBytes, index, count);
            Open(SlotsStart, slotBytes, index, count);
        }

        BinaryPrimitives.WriteUInt32LittleEndian(Bytes[(HeaderBytes + (index * HeadBytes))..], head);
        var slot = Slot(index);
        BinaryPrimitives.WriteUInt16LittleEndian(slot, (ushort)heapStart);
        BinaryPrimitives.WriteUInt16LittleEndian(slot[2..], (ushort)lengthField);
        Bytes[14] |= (byte)(lengthField >> 15);
        SetU16(0, count + 1);
        SetU16(2, heapStart);
        return Bytes[(heapStart + stateBytes)..];
    }

    /// <summary>Makes room for an item in an array of the page.</summary>
    private void Open(int start, int itemBytes, int index, int count)
    {
        var from = start + (index * itemBytes);
        Bytes[from..(start + (count * itemBytes))].CopyTo(Bytes[(from + itemBytes)..]);
    }

    /// <summary>Removes an item from an array of the page.</summary>
    private void Close(int start, int itemBytes, int index, int count)
    {
        var from = start + ((index + 1) * itemBytes);
        Bytes[from..(start + (count * itemBytes))].CopyTo(Bytes[(from - itemBytes)..]);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private uint Head(int index) =>
        BinaryPrimitives.ReadUInt32LittleEndian(Bytes[(HeaderBytes + (index * HeadBytes))..]);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Span<byte> Slot(int index) =>
        Bytes[Math.Min(SlotsStart + (index * SlotBytes), SizeBytes - InnerSlotBytes)..];

    private int RequiredBytes(int keyLength) =>
        SlotBytes + (IsLeaf ? StateBytes : 0) + StoredLength(keyLength - PrefixLength);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ushort U16(int offset) => BinaryPrimitives.ReadUInt16LittleEndian(Bytes[offset..]);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void SetU16(int offset, int value) =>
        BinaryPrimitives.WriteUInt16LittleEndian(Bytes[offset..], (ushort)value);
}
