using Netcd.Base;
using Netcd.Bbolt.Free;
using Netcd.Bbolt.Pages;
using Netcd.Bbolt.Reading;
using Netcd.Bbolt.Walking;

namespace Netcd.Bbolt;

/// <summary>
/// One committed state of the database, which stays unchanged until this is disposed. Any number of threads may read it
/// at once. Spans of keys and values point into the mapped file and are valid until <see cref="Dispose"/>, which must
/// not run during a read. Pages of this state are not reused while the transaction is open, so a long one makes the
/// file grow.
/// </summary>
public sealed class BboltReadTransaction : IDisposable
{
    private readonly BboltDatabase _database;
    private int _disposed;

    // Only known once a copy has met a bad sector.
    private volatile PageSet? _used;

    internal BboltReadTransaction(BboltDatabase database, PageSource source)
    {
        _database = database;
        Source = source;
    }

    /// <summary>Number of the write transaction that committed this state.</summary>
    public TxId TxId => new(Source.Meta.TxId);

    /// <summary>Logical size in bytes: high water mark times page size (etcd's "db size").</summary>
    public long SizeBytes => Source.Meta.SizeBytes;

    public int PageSizeBytes => Source.Meta.PageSizeBytes;

    /// <summary>First page number that was never allocated.</summary>
    public PageId HighWaterMark => new(Source.Meta.HighWaterMark);

    /// <summary>
    /// Whether the database was closed, so that its file and map are kept for read transactions only.
    /// </summary>
    public bool IsLeftOver => _database.IsClosed;

    internal PageSource Source { get; }

    /// <summary>Finds a top-level bucket; false if none has this name.</summary>
    /// <exception cref="CorruptionException">A page on the way is damaged.</exception>
    public bool TryGetBucket(ReadOnlySpan<byte> name, out BboltBucket bucket)
    {
        var page = TreeSearch.Leaf(Source, RootBucket, name);
        var index = page.LowerBound(name, out var exact);
        if (!exact || !page.IsBucket(index))
        {
            bucket = default;
            return false;
        }

        var location = page.EntryLocation(index, out var keySize, out _) + keySize;
        bucket = new BboltBucket(Source, BucketHeader.Read(page.Value(index), location, Source.Path, page.Id));
        return true;
    }

    /// <summary>Finds a top-level bucket that must exist, such as one of <see cref="BucketNames"/>.</summary>
    /// <exception cref="CorruptionException">It is missing, or damage to a name misleads the search.</exception>
    public BboltBucket Bucket(ReadOnlySpan<byte> name) =>
        TryGetBucket(name, out var bucket) ? bucket : throw new CorruptionException(Source.Path, "a bucket is missing");

    /// <summary>Names of the top-level buckets, ascending.</summary>
    public IReadOnlyList<byte[]> BucketNames()
    {
        List<byte[]> names = [];
        var cursor = new BboltCursor(Source, RootBucket);
        for (var found = cursor.First(); found; found = cursor.Next())
        {
            if (cursor.IsBucket)
            {
                names.Add(cursor.Key.ToArray());
            }
        }

        return names;
    }

    /// <summary>Returns a walk through this state that has read nothing yet.</summary>
    public PageWalk BeginWalk(WalkOptions options) => new(Source, options);

    /// <summary>
    /// Returns bytes of the file at an offset from <see cref="BboltCursor.ValueOffset"/>. The offset may come from this
    /// transaction, or from an earlier state if the value is known to be still there.
    /// </summary>
    public ReadOnlySpan<byte> Slice(long offset, int length) => Source.Bytes(offset, length);

    /// <summary>Prefetches bytes that <see cref="Slice"/> will soon return. A hint that only affects speed.</summary>
    public void Prefetch(long offset, int length) => Source.Prefetch(offset, length);

    /// <summary>Takes the pages that were read out of the process's resident memory. Spans stay valid.</summary>
    public void ReleasePages() => Source.ReleasePages();

    /// <summary>
    /// Copies a part of this state as a database file of <see cref="SizeBytes"/> bytes, in which both metas point to
    /// the state (etcd's snapshot body without its hash). Returns the number of bytes copied, 0 at the end.
    /// </summary>
    /// <param name="offset">Position in that file, from 0.</param>
    /// <param name="destination">Filled as far as the file reaches. An unreadable free page gives zeros.</param>
    /// <exception cref="CorruptionException">The disk cannot read a page that is in use.</exception>
    public int CopyImage(long offset, Span<byte> destination)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        var copied = 0;
        while (copied < destination.Length && offset + copied < SizeBytes)
        {
            copied += CopyImagePart(offset + copied, destination[copied..]);
        }

        return copied;
    }

    /// <summary>Ends the transaction, so that its pages can be reused. A second call does nothing.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 0)
        {
            Source.Close();
            _database.EndRead(this);
        }
    }

    private BucketHeader RootBucket => new(Source.Meta.Root, Source.Meta.RootSequence, 0, 0);

    private int CopyImagePart(long offset, Span<byte> destination)
    {
        var meta = Source.Meta;
        var dataOffset = 2L * meta.PageSizeBytes;
        if (offset >= dataOffset)
        {
            var length = (int)Math.Min(destination.Length, SizeBytes - offset);
            try
            {
                Source.Bytes(offset, length).CopyTo(destination);
            }
            catch (CorruptionException)
            {
                CopyAroundBadSectors(offset, destination[..length]);
            }

            return length;
        }

        // Page 1 has the same state with a lower transaction number, so that page 0 is the active meta.
        var pageId = (ulong)(offset / meta.PageSizeBytes);
        var page = new byte[meta.PageSizeBytes];
        (meta with { TxId = meta.TxId - pageId }).Write(page, pageId);
        var part = page.AsSpan((int)(offset % meta.PageSizeBytes));
        part = part[..Math.Min(part.Length, destination.Length)];
        part.CopyTo(destination);
        return part.Length;
    }

    private void CopyAroundBadSectors(long offset, Span<byte> destination)
    {
        while (!destination.IsEmpty)
        {
            var part = destination[..Math.Min(destination.Length, PageSizeBytes - (int)(offset % PageSizeBytes))];
            try
            {
                Source.Bytes(offset, part.Length).CopyTo(part);
            }
            catch (CorruptionException)
            {
                if ((_used ??= FindUsedPages()).Contains((int)(offset / PageSizeBytes)))
                {
                    throw;
                }

                part.Clear();
            }

            offset += part.Length;
            destination = destination[part.Length..];
        }
    }

    private PageSet FindUsedPages()
    {
        var walk = BeginWalk(new WalkOptions());
        walk.Continue(long.MaxValue);
        return walk.Used;
    }
}
