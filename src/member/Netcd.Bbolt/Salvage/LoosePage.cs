using System.Buffers.Binary;
using Netcd.Bbolt.Pages;

namespace Netcd.Bbolt.Salvage;

/// <summary>
/// A branch or a leaf of which any part may be damaged or missing. Unlike <see cref="PageView"/>, it never throws. All
/// writers put each entry right behind the one before, so a wrong position or length shows.
/// </summary>
internal readonly ref struct LoosePage(ReadOnlySpan<byte> bytes)
{
    private readonly ReadOnlySpan<byte> _bytes = bytes;

    public bool IsLeaf => Flags == PageFormat.LeafFlag;

    public bool IsBranch => Flags == PageFormat.BranchFlag;

    public int Count => PageFormat.ReadCount(_bytes);

    /// <summary>Whether the first entry begins where the elements end.</summary>
    public bool HasRightCount => Count == 0 || (Has(0) && Start(0) == ElementAt(Count));

    /// <summary>The length that the page needs, as far as these bytes tell.</summary>
    public long NeededBytes
    {
        get
        {
            long needed = ElementAt(Count);
            for (var index = 0; index < Count && Has(index); index++)
            {
                needed = Math.Max(needed, End(index));
            }

            return needed;
        }
    }

    private ushort Flags => _bytes.Length < PageFormat.HeaderBytes ? (ushort)0 : PageFormat.ReadFlags(_bytes);

    public bool IsWhole(int index) => Has(index) && KeyBytes(index) is > 0 and <= BboltLimits.KeyBytesMax
        && End(index) <= _bytes.Length
        && (index + 1 == Count || (Has(index + 1) && Start(index + 1) == End(index)));

    /// <summary>Like the other parts of an entry, this needs <see cref="IsWhole"/>.</summary>
    public ReadOnlySpan<byte> Key(int index) => _bytes.Slice((int)Start(index), (int)KeyBytes(index));

    public int ValueStart(int index) => (int)(Start(index) + KeyBytes(index));

    public ReadOnlySpan<byte> Value(int index) => _bytes[ValueStart(index)..(int)End(index)];

    public bool IsBucket(int index) => (Field(index, 0) & PageFormat.BucketElementFlag) != 0;

    public ulong Child(int index) => Field(index, 2) | ((ulong)Field(index, 3) << 32);

    private static int ElementAt(int index) => PageFormat.HeaderBytes + (index * PageFormat.ElementBytes);

    private bool Has(int index) => ElementAt(index + 1) <= _bytes.Length;

    private uint Field(int index, int field) =>
        BinaryPrimitives.ReadUInt32LittleEndian(_bytes[(ElementAt(index) + (field * sizeof(uint)))..]);

    private long Start(int index) => (long)ElementAt(index) + Field(index, IsLeaf ? 1 : 0);

    private uint KeyBytes(int index) => Field(index, IsLeaf ? 2 : 1);

    private long End(int index) => Start(index) + KeyBytes(index) + (IsLeaf ? Field(index, 3) : 0);
}
