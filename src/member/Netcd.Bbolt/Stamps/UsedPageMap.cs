using System.Buffers.Binary;
using System.Numerics;
using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Bbolt.Free;
using Netcd.Bbolt.Pages;
using Netcd.Bbolt.Writing;
using Netcd.Disk;

namespace Netcd.Bbolt.Stamps;

/// <summary>
/// A bit for each page, set if the trees use it, stored with every stamped commit. Opening the file then needs no walk
/// to know the free pages. Not thread safe: the write transaction owns it.
/// </summary>
/// <remarks>
/// The map lies in chunks, on pages that no tree reaches, so bbolt takes them for free. A commit copies the chunks that
/// it changes to new pages, as it does with those of a tree. A chunk of 4 KiB covers 128 MiB.
/// <para>
/// The chunks have checksums, and are written in the transaction that they describe. A commit of any other program
/// erases the reference to them.
/// </para>
/// </remarks>
internal sealed class UsedPageMap(int pageSizeBytes)
{
    private readonly List<(int Page, byte[] Bytes)> _unwritten = [];

    // The trees' pages in the committed state. Null if they must be derived from the free pages again.
    private PageSet? _used;

    // Between Prepare and Commit.
    private (MetaStamp? Stamp, PageSet? Used) _prepared;

    /// <summary>The stamp of the committed state if it was loaded or written here. Its chunks are not free.</summary>
    public MetaStamp? Stamp { get; private set; }

    /// <summary>The pages of <see cref="Stamp"/>.</summary>
    public IEnumerable<PageSpan> OwnPages => Stamp?.Chunks.Select(chunk => Stamp.PagesOf(chunk, pageSizeBytes)) ?? [];

    private static int UsedPageChunkBytes => 1 << BitOperations.Log2((uint)Knob.Of(4096, least: sizeof(ulong)));

    private int ChunksMax => Math.Min(MetaStamp.ChunksMax(pageSizeBytes), Knob.Of(512, least: 2, "UsedPageChunks"));

    /// <summary>Returns the pages that are not free in a stamped state; null if the map is damaged.</summary>
    public PageSet? TryLoad(PageSource source, MetaStamp stamp)
    {
        var pages = (int)source.Meta.HighWaterMark;
        foreach (var chunk in stamp.Chunks)
        {
            if (chunk.Page < 2 || chunk.Page > pages - stamp.PagesOf(chunk, pageSizeBytes).Count)
            {
                return null;
            }

            source.ReadAhead((long)chunk.Page * pageSizeBytes, stamp.ChunkBytes);
        }

        ReadOnlySpan<byte> Bytes(MetaStamp.Chunk chunk) =>
            source.Bytes((long)chunk.Page * pageSizeBytes, stamp.ChunkBytes);
        if (Array.Exists(stamp.Chunks, chunk => Crc32C.Update(0, Bytes(chunk)) != chunk.Checksum))
        {
            return null;
        }

        var words = stamp.ChunkBytes / sizeof(ulong);
        var used = PageSet.Of(pages, i => i / words < stamp.Chunks.Length
            ? BinaryPrimitives.ReadUInt64LittleEndian(Bytes(stamp.Chunks[i / words])[(i % words * sizeof(ulong))..])
            : 0);
        var taken = PageSet.Of(pages, used.Word);
        if (!Array.TrueForAll(stamp.Chunks, chunk => TryAdd(taken, stamp.PagesOf(chunk, pageSizeBytes))))
        {
            return null;
        }

        (Stamp, _used) = (stamp, used);
        return taken;
    }

    /// <summary>Returns the trees' pages in the committed state: all that are not free, pending or the map's.</summary>
    public PageSet Derive(int pages, FreePages free, PendingPages pending)
    {
        var others = new PageSet(pages);
        pending.TryAddTo(others);
        foreach (var span in OwnPages)
        {
            TryAdd(others, span);
        }

        return PageSet.Of(pages, i => ~(free.Word(i) | others.Word(i)));
    }

    /// <summary>Allocates and frees the map's pages in a transaction whose trees are complete.</summary>
    /// <returns>The stamp for its meta; null if the tag is zero.</returns>
    public MetaStamp? Prepare(WriteSpace space, UInt128 tag, FreePages free, PendingPages pending)
    {
        // If the transaction fails, the set has changes that were not committed.
        var (used, before) = (_used, _used is null ? null : Stamp);
        (_used, _prepared) = (null, default);
        _unwritten.Clear();
        if (tag != 0)
        {
            var pages = (int)space.HighWaterMark;
            used ??= Derive((int)space.Source.Meta.HighWaterMark, free, pending);
            used = used.Pages < pages ? PageSet.Of(pages + (pages / 8), used.Word) : used;
            _prepared = (Update(space, tag, used, before), used);
        }

        var chunks = _prepared.Stamp?.Chunks ?? [];
        for (var i = 0; i < Stamp?.Chunks.Length; i++)
        {
            if (i >= chunks.Length || chunks[i] != Stamp.Chunks[i])
            {
                space.Free(Stamp.PagesOf(Stamp.Chunks[i], pageSizeBytes));
            }
        }

        return _prepared.Stamp;
    }

    /// <summary>Writes the chunks that <see cref="Prepare"/> has changed.</summary>
    public void Write(IDiskFile file) =>
        _unwritten.ForEach(chunk => file.Write((long)chunk.Page * pageSizeBytes, chunk.Bytes));

    /// <summary>Notes that the prepared transaction is on disk.</summary>
    public void Commit()
    {
        (Stamp, _used) = _prepared;
        _unwritten.Clear();
    }

    private static bool TryAdd(PageSet set, PageSpan span)
    {
        var isNew = true;
        for (var page = span.Start; page < span.Start + span.Count; page++)
        {
            isNew &= set.Add(page);
        }

        return isNew;
    }

    private MetaStamp Update(WriteSpace space, UInt128 tag, PageSet used, MetaStamp? before)
    {
        var chunkBytes = before?.ChunkBytes ?? UsedPageChunkBytes;
        int ChunkOf(long page) => (int)(page / 8 / chunkBytes);
        while (ChunkOf((long)space.HighWaterMark - 1) >= ChunksMax)
        {
            (chunkBytes, before) = (2 * chunkBytes, null);
        }

        var stamp = new MetaStamp(tag, chunkBytes, new MetaStamp.Chunk[ChunkOf((long)space.HighWaterMark - 1) + 1]);
        before?.Chunks.CopyTo(stamp.Chunks, 0);
        foreach (var span in space.Freed)
        {
            for (var page = span.Start; page < span.Start + span.Count; page++)
            {
                used.Remove(page);
                stamp.Chunks[ChunkOf(page)] = default;
            }
        }

        foreach (var span in space.Allocated)
        {
            TryAdd(used, span);
            stamp.Chunks.AsSpan(ChunkOf(span.Start)..(ChunkOf(span.Start + span.Count - 1) + 1)).Clear();
        }

        for (var i = 0; i < stamp.Chunks.Length; i++)
        {
            if (stamp.Chunks[i] == default)
            {
                stamp.Chunks[i] = NewChunk(space, used, i, chunkBytes);
            }
        }

        return stamp;
    }

    // It fills whole pages, because the kernel would read the rest of one from the disk.
    private MetaStamp.Chunk NewChunk(WriteSpace space, PageSet used, int index, int chunkBytes)
    {
        var bytes = new byte[Math.Max(chunkBytes, pageSizeBytes)];
        var words = chunkBytes / sizeof(ulong);
        for (var i = 0; i < words; i++)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(i * sizeof(ulong)), used.Word((index * words) + i));
        }

        var page = space.Allocate(bytes.Length / pageSizeBytes);
        _unwritten.Add((page, bytes));
        return new MetaStamp.Chunk(page, Crc32C.Update(0, bytes.AsSpan(0, chunkBytes)));
    }
}
