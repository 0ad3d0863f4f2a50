using System.Buffers.Binary;
using System.Numerics;
using Netcd.Base;
using Netcd.Base.TestBuilds;

namespace Netcd.Store.Indexing;

/// <summary>
/// Pages of the key index, in slabs that the garbage collector neither scans nor moves. Pages have numbers. A freed
/// page is reused; a slab is never released.
/// </summary>
/// <remarks>
/// The writer allocates and frees pages. Readers look at pages at any time: even a stale page number is safe to read if
/// it was ever allocated, and <see cref="TryGet"/> rejects any other.
/// </remarks>
internal sealed class PageArena
{
    private readonly int _slabBits = BitOperations.Log2((uint)Knob.Of(256, least: 1, name: "IndexPagesPerSlab"));

    // The directory is replaced, never changed, when it grows, so that readers keep a consistent one.
    private Slab[] _slabs = [];
    private int _allocatedPages;

    // First page in the list of free ones, which are linked through their first four bytes; -1 at the end.
    private int _freeHead = -1;
    private int _freePages;

    /// <summary>Bytes allocated from the system.</summary>
    public long AllocatedBytes => ((long)_slabs.Length << _slabBits) * KeyPage.SizeBytes;

    /// <summary>Bytes of pages in use.</summary>
    public long UsedBytes => (long)(_allocatedPages - _freePages) * KeyPage.SizeBytes;

    private int SlabMask => (1 << _slabBits) - 1;

    /// <summary>A page in use. Writer only.</summary>
    public KeyPage this[int page] => Slice(_slabs[page >> _slabBits], page);

    /// <summary>Returns any existing page. It may change while the reader looks at it.</summary>
    public bool TryGet(int page, out KeyPage found)
    {
        var slabs = Volatile.Read(ref _slabs);
        var slab = page >> _slabBits;
        if ((uint)slab >= (uint)slabs.Length)
        {
            found = default;
            return false;
        }

        found = Slice(slabs[slab], page);
        return true;
    }

    /// <summary>Counter that is odd while the writer changes the page, and increases with each change.</summary>
    public ref int Version(int page) => ref _slabs[page >> _slabBits].Versions[page & SlabMask];

    public int Allocate()
    {
        if (_freeHead >= 0)
        {
            var page = _freeHead;
            _freeHead = BinaryPrimitives.ReadInt32LittleEndian(this[page].Bytes);
            _freePages--;
            return page;
        }

        if (_allocatedPages >> _slabBits == _slabs.Length)
        {
            Slab[] grown = [.. _slabs, new Slab(1 << _slabBits)];
            Volatile.Write(ref _slabs, grown);
        }

        return _allocatedPages++;
    }

    public void Free(int page)
    {
        Invariant.Check(page != _freeHead);
        BinaryPrimitives.WriteInt32LittleEndian(this[page].Bytes, _freeHead);
        _freeHead = page;
        _freePages++;
    }

    private KeyPage Slice(Slab slab, int page) =>
        new(slab.Bytes.AsSpan((page & SlabMask) * KeyPage.SizeBytes, KeyPage.SizeBytes));

    private sealed class Slab(int pages)
    {
        public readonly byte[] Bytes = GC.AllocateArray<byte>(pages * KeyPage.SizeBytes, pinned: true);

        public readonly int[] Versions = new int[pages];
    }
}
