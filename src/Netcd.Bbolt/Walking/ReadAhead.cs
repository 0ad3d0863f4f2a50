using Netcd.Bbolt.Free;
using Netcd.Bbolt.Pages;

namespace Netcd.Bbolt.Walking;

/// <summary>Asks the disk for the pages that a walk reads next, so that many reads are under way at once.</summary>
/// <remarks>
/// Long ascending runs are left to the kernel. Its own read-ahead fills the cache in larger units: 0.8 GB take 0.05 s
/// of CPU, and with advice 0.3 s.
/// </remarks>
internal sealed class ReadAhead(PageSource source)
{
    // The kernel may ignore what one request has beyond this.
    private const int BlockBytes = 128 << 10;
    private const int RunBlocks = 8;

    // The length of a page is unknown before it is read. Most are shorter than this.
    private const int LeafBytes = 16 << 10;

    // If memory is short, older blocks have left the cache.
    private const int RememberedBytesMax = 256 << 20;

    private readonly int _blocks = (int)((source.Meta.SizeBytes + LeafBytes) / BlockBytes) + 1;
    private PageSet? _requested;

    public long RequestedBytes { get; private set; }

    public void Request(ulong page)
    {
        if (page < source.Meta.HighWaterMark && _blocks > RunBlocks)
        {
            var offset = (long)page * source.Meta.PageSizeBytes;
            RequestBlock((int)(offset / BlockBytes));
            RequestBlock((int)((offset + LeafBytes) / BlockBytes));
        }
    }

    private void RequestBlock(int block)
    {
        _requested ??= new PageSet(_blocks);
        if (!_requested.Add(block))
        {
            return;
        }

        var run = 0;
        while (run < RunBlocks && run < block && _requested.Contains(block - run - 1))
        {
            run++;
        }

        if (run < RunBlocks)
        {
            source.ReadAhead((long)block * BlockBytes, BlockBytes);
        }

        RequestedBytes += BlockBytes;
        _requested = RequestedBytes % RememberedBytesMax == 0 ? null : _requested;
    }
}
