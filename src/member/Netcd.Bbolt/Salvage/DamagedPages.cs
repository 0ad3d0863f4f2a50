using Netcd.Bbolt.Pages;
using Netcd.Bbolt.Stamps;
using Netcd.Disk;

namespace Netcd.Bbolt.Salvage;

/// <summary>
/// Reads the pages of a file that may not open any more. It does not map the file, so that the caller's file can
/// leave out bad sectors. Not thread safe.
/// </summary>
public sealed class DamagedPages
{
    // Pages that are looked at to find their size without a meta page.
    private const int Samples = 512;

    // A leaf has at least two entries, and a request may have more than the usual 1.5 MB.
    private const int PageBytesMax = 1 << 30;

    public DamagedPages(IDiskFile file)
    {
        File = file;
        var length = file.Length;
        PageBytes = MetaReader.FindPageSize(file, length) is > 0 and var stated ? stated : GuessPageBytes(length);
        Count = (int)Math.Min((length + PageBytes - 1) / PageBytes, int.MaxValue);
        List<(ulong TxId, FoundRoot Root)> metas = [];
        for (var id = 1; id >= 0; id--)
        {
            var page = new byte[PageBytes];
            file.Read((long)id * PageBytes, page);
            if (Meta.TryRead(page, out _) is { } meta && meta.PageSizeBytes == PageBytes)
            {
                metas.Add((meta.TxId, new FoundRoot(meta.Root, MetaStamp.TryRead(page)?.Note ?? default)));
            }
        }

        Roots = [.. metas.OrderByDescending(static one => one.TxId).Select(static one => one.Root)];
    }

    public IDiskFile File { get; }

    public int PageBytes { get; }

    /// <summary>Number of pages in the file.</summary>
    public int Count { get; }

    /// <summary>The roots that valid meta pages name, newest first.</summary>
    public IReadOnlyList<FoundRoot> Roots { get; }

    /// <summary>Passes on the buckets of a root as entries.</summary>
    public void WalkBuckets(FoundRoot root, ISalvageVisitor visitor) => new TreeSalvage(this, visitor).Walk(root.Page);

    /// <summary>Passes on the entries of a bucket.</summary>
    /// <param name="bucket">The value of its entry in the root.</param>
    /// <param name="visitor">Gets them.</param>
    public void Walk(ReadOnlySpan<byte> bucket, ISalvageVisitor visitor) =>
        new TreeSalvage(this, visitor).WalkBucket(bucket);

    /// <summary>
    /// Passes on the entries of the leaf at a place, whether it is in use or free. Does nothing if there is no leaf. A
    /// leaf that has changed places with another page counts too.
    /// </summary>
    public void ReadLeaf(int place, ISalvageVisitor visitor, ref byte[] buffer)
    {
        var bytes = Read((ulong)place, ref buffer, mayBeSwapped: true);
        if (!new LoosePage(bytes).IsLeaf)
        {
            return;
        }

        // A free leaf ends where a later commit has put a page into its overflow.
        var own = 1;
        while (own * PageBytes < bytes.Length && !IsHead(bytes[(own * PageBytes)..], (ulong)(place + own)))
        {
            own++;
        }

        TreeSalvage.VisitLeaf(
            this, (ulong)place, bytes[..(int)Math.Min((long)own * PageBytes, bytes.Length)], default, default, visitor);
    }

    /// <summary>Returns as much of a branch or a leaf as its entries need; nothing if it is neither.</summary>
    internal ReadOnlySpan<byte> Read(ulong id, ref byte[] buffer, bool mayBeSwapped = false)
    {
        if (id < 2 || id >= (ulong)Count)
        {
            return [];
        }

        var (offset, wanted, length) = ((long)id * PageBytes, PageBytes, 0);
        while (true)
        {
            if (buffer.Length < wanted)
            {
                Array.Resize(ref buffer, wanted);
            }

            length += File.Read(offset + length, buffer.AsSpan(length, wanted - length));
            var bytes = buffer.AsSpan(0, length);
            var page = new LoosePage(bytes);
            if (!(page.IsLeaf || page.IsBranch) || (PageFormat.ReadId(bytes) is var stated && stated != id
                && !(mayBeSwapped && stated < (ulong)Count && IdAt((long)stated * PageBytes) == id)))
            {
                return [];
            }

            var pages = Math.Min(PageFormat.ReadOverflow(bytes) + 1L, Count - (long)id);
            var needed = Math.Min((page.NeededBytes + PageBytes - 1) / PageBytes, pages) * PageBytes;
            if (length < wanted || needed <= length || needed > PageBytesMax)
            {
                return bytes;
            }

            wanted = (int)needed;
        }
    }

    /// <summary>Whether a part of a page reaches into an overflow page that looks lost.</summary>
    internal bool HasOddPage(ReadOnlySpan<byte> page, int start, int length)
    {
        for (var at = Math.Max(PageBytes, start / PageBytes * PageBytes); at < start + length; at += PageBytes)
        {
            var one = page.Slice(at, Math.Min(PageBytes, page.Length - at));
            if (!one.ContainsAnyExcept((byte)0)
                || (one.Length >= PageFormat.HeaderBytes && PageFormat.ReadId(one) is >= 2 and var id
                    && id < (ulong)Count && IsHead(one, id)))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsHead(ReadOnlySpan<byte> bytes, ulong id) =>
        bytes.Length >= PageFormat.HeaderBytes && PageFormat.ReadId(bytes) == id
        && PageFormat.ReadFlags(bytes) is PageFormat.LeafFlag or PageFormat.BranchFlag or PageFormat.FreelistFlag;

    private ulong IdAt(long offset)
    {
        Span<byte> id = stackalloc byte[sizeof(ulong)];
        return File.Read(offset, id) == id.Length ? PageFormat.ReadId(id) : 0;
    }

    // Each page states its id, which is its offset divided by the size.
    private int GuessPageBytes(long length)
    {
        var (best, bestHits) = (BboltOptions.UsualPageSizeBytes, 0);
        for (var size = BboltLimits.PageSizeBytesMin; size <= BboltLimits.PageSizeBytesMax && size < length; size *= 2)
        {
            var (pages, hits) = (length / size, 0);
            for (var id = 2L; id < pages; id += 1 + (pages / Samples))
            {
                hits += IdAt(id * size) == (ulong)id ? 1 : 0;
            }

            (best, bestHits) = hits > bestHits ? (size, hits) : (best, bestHits);
        }

        return best;
    }
}
