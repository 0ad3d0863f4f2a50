using Netcd.Bbolt.Pages;
using Netcd.Bbolt.Reading;

namespace Netcd.Bbolt;

/// <summary>
/// A bucket in a read transaction: ordered keys with values. It may be copied, and used by any thread while the
/// transaction is open. A default value must not be used.
/// </summary>
public readonly struct BboltBucket
{
    private readonly PageSource _source;
    private readonly BucketHeader _header;

    internal BboltBucket(PageSource source, in BucketHeader header)
    {
        _source = source;
        _header = header;
    }

    /// <summary>Finds the value of a key. Nested buckets are not visible here.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">A span of the mapped file, valid until the transaction ends.</param>
    /// <exception cref="Netcd.Base.CorruptionException">A page on the way is damaged.</exception>
    public bool TryGet(scoped ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        var page = TreeSearch.Leaf(_source, _header, key);
        var index = page.LowerBound(key, out var exact);
        if (!exact || page.IsBucket(index))
        {
            value = default;
            return false;
        }

        value = page.Value(index);
        return true;
    }

    /// <summary>Finds the place of a key's value in the file, without reading the value's pages.</summary>
    public bool TryLocate(scoped ReadOnlySpan<byte> key, out long offset, out int valueBytes)
    {
        var page = TreeSearch.Leaf(_source, _header, key);
        var index = page.LowerBound(key, out var exact);
        (offset, valueBytes) = (0, 0);
        if (exact)
        {
            offset = page.EntryLocation(index, out var keySize, out valueBytes) + keySize;
        }

        return exact;
    }

    /// <summary>Returns a cursor without a position: call First, Last or Seek on it.</summary>
    public BboltCursor Cursor() => new(_source, _header);
}
