using Netcd.Base;
using Netcd.Bbolt.Free;
using Netcd.Bbolt.Pages;

namespace Netcd.Bbolt.Walking;

/// <summary>Brings the pages that a walk reads next into the page cache, in the order of the file if it can.</summary>
/// <remarks>
/// A front sweeps through the file, so that the kernel's own read-ahead sees one long run. That fills the cache in
/// large units: 8 GB take 0.6 s of CPU, and with advice or with jumps 5 s. Pages far from the front are requested by
/// advice, so that many reads are under way at once.
/// </remarks>
/// <param name="source">The file.</param>
/// <param name="blockBytes">The unit of reading.</param>
/// <param name="gapBytesMax">How far the front moves for one page.</param>
internal sealed class ReadAhead(PageSource source, int blockBytes, int gapBytesMax)
{
    /// <summary>The kernel may ignore what one advice has beyond this.</summary>
    public const int LargeBlockBytes = 128 << 10;

    // After so many neighbouring blocks, the front moves to them.
    private const int RunBlocks = 8;

    /// <summary>The length of a page is unknown before it is read. Most are shorter than this.</summary>
    public const int LeafBytes = 16 << 10;

    // If memory is short, older blocks have left the cache.
    private const int RememberedBytesMax = 256 << 20;

    private readonly int _blocks = (int)((source.Meta.SizeBytes - 1) / blockBytes) + 1;
    private PageSet? _requested;
    private int _front;
    private int _remembered;

    // The bytes that RequestOnly has asked for last.
    private (long Start, long End) _last;

    public long RequestedBytes { get; private set; }

    // Keeps the compiler from dropping the sweep's reads.
    private byte Touched { get; set; }

    public void Request(ulong page)
    {
        if (page < source.Meta.HighWaterMark && _blocks > RunBlocks)
        {
            var offset = (long)page * source.Meta.PageSizeBytes;
            RequestBlock((int)(offset / blockBytes));
            RequestBlock(Math.Min(_blocks - 1, (int)((offset + LeafBytes) / blockBytes)));
        }
    }

    /// <summary>Asks for the beginning of a page, without its block and without moving the front.</summary>
    public void RequestOnly(ulong page, int bytes)
    {
        if (page >= source.Meta.HighWaterMark)
        {
            return;
        }

        var offset = (long)page * source.Meta.PageSizeBytes;
        var (start, end) = (offset >= _last.Start ? Math.Max(offset, _last.End) : offset, offset + bytes);
        if (start < end && !(IsRequested(start) && IsRequested(end - 1)))
        {
            source.ReadAhead(start, (int)(end - start));
            RequestedBytes += end - start;
            _last = (offset, end);
        }
    }

    private bool IsRequested(long offset) =>
        _requested?.Contains(Math.Min(_blocks - 1, (int)(offset / blockBytes))) == true;

    private void RequestBlock(int block)
    {
        if (_requested?.Contains(block) == true)
        {
            return;
        }

        if (block < _front || block - _front >= gapBytesMax / blockBytes)
        {
            source.ReadAhead((long)block * blockBytes, blockBytes);
            _front = EndsRun(block) ? block + 1 : _front;
            Remember(block);
            return;
        }

        for (; _front <= block; _front++)
        {
            Touch(_front);
            Remember(_front);
        }
    }

    private void Touch(int block)
    {
        try
        {
            Touched |= source.Bytes((long)block * blockBytes, 1)[0];
        }
        catch (CorruptionException)
        {
            // The page may be free. If it is not, the walk gets there.
        }
    }

    private bool EndsRun(int block)
    {
        var run = 0;
        while (run < RunBlocks && run < block && _requested?.Contains(block - run - 1) == true)
        {
            run++;
        }

        return run == RunBlocks;
    }

    private void Remember(int block)
    {
        RequestedBytes += blockBytes;
        if (_requested is null || ++_remembered == RememberedBytesMax / blockBytes)
        {
            (_requested, _remembered) = (new PageSet(_blocks), 0);
        }

        _requested.Add(block);
    }
}
