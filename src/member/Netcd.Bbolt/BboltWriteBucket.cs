using Netcd.Bbolt.Pages;
using Netcd.Bbolt.Writing;

namespace Netcd.Bbolt;

/// <summary>
/// A bucket in the write transaction, used by the thread that runs the transaction. Keys and values passed in are
/// copied, so the caller may reuse its buffers at once. Returned spans are valid until the transaction ends.
/// </summary>
public sealed class BboltWriteBucket
{
    private readonly WriteSpace _space;
    private readonly Func<bool> _isOpen;

    internal BboltWriteBucket(WriteSpace space, in BucketHeader header, byte[] name, Func<bool> isOpen)
    {
        _space = space;
        _isOpen = isOpen;
        Name = name;
        Tree = new WriteTree(space, header);
    }

    /// <summary>
    /// How full a page is after a split, from 0.1 to 1.0 (other values are clamped); the default is 0.5. Use 0.9 for
    /// keys that are only added at the end. The setting lasts as long as this object.
    /// </summary>
    public double FillPercent
    {
        set => Tree.FillPercent = Math.Clamp(value, PageFormat.MinFillPercent, PageFormat.MaxFillPercent);
    }

    internal byte[] Name { get; }

    internal WriteTree Tree { get; }

    /// <summary>Stores a value under a key, replacing an earlier one. Keys in ascending order are fastest.</summary>
    /// <exception cref="ArgumentException">
    /// The key is empty, or key or value is longer than the format allows.
    /// </exception>
    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        CheckEntry(key, value);
        Tree.Put(key, value, flags: 0);
    }

    /// <summary>
    /// Like <see cref="Put"/>, for a copy that adds keys in ascending order in many transactions. It does not rewrite a
    /// last page with large values, whose old place later pages would fill only in part.
    /// </summary>
    public void Append(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        CheckEntry(key, value);
        if (!Tree.TryPutAfterLargeLeaf(key, value))
        {
            Tree.Put(key, value, flags: 0);
        }
    }

    /// <summary>Removes a key; false if it does not exist.</summary>
    public bool Delete(ReadOnlySpan<byte> key)
    {
        CheckOpen();
        return Tree.Delete(key, flags: 0, out _);
    }

    /// <summary>
    /// Removes those of the keys that exist. Any order is correct. In ascending order, a page that loses all its keys
    /// is freed without being copied to memory first.
    /// </summary>
    public void Delete(IKeyList keys)
    {
        CheckOpen();
        for (var index = 0; index < keys.Count;)
        {
            var deleted = Tree.TryDeleteLeaf(keys, index);
            if (deleted == 0 && Tree.Delete(keys.KeyAt(index), flags: 0, out var slot))
            {
                keys.Deleted(index, _space.Value(slot));
            }

            index += Math.Max(1, deleted);
        }
    }

    /// <summary>Finds a value, including the transaction's own changes.</summary>
    public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        CheckOpen();
        var found = Tree.TryFind(key, out var slot);
        value = found ? _space.Value(slot) : default;
        return found;
    }

    /// <summary>
    /// Finds the first entry whose key is not less than <paramref name="key"/>; an empty key finds the first entry of
    /// all. A range may be changed while it is walked, because nothing is remembered between calls.
    /// </summary>
    public bool TrySeek(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> foundKey, out ReadOnlySpan<byte> foundValue) =>
        Seek(key, inclusive: true, out foundKey, out foundValue);

    /// <summary>Finds the first entry whose key is greater than <paramref name="key"/>.</summary>
    public bool TrySeekAfter(
        ReadOnlySpan<byte> key, out ReadOnlySpan<byte> foundKey, out ReadOnlySpan<byte> foundValue) =>
        Seek(key, inclusive: false, out foundKey, out foundValue);

    private bool Seek(
        ReadOnlySpan<byte> key, bool inclusive, out ReadOnlySpan<byte> foundKey, out ReadOnlySpan<byte> foundValue)
    {
        CheckOpen();
        var found = Tree.Seek(key, inclusive, out var slot);
        foundKey = found ? _space.Key(slot) : default;
        foundValue = found ? _space.Value(slot) : default;
        return found;
    }

    private void CheckEntry(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        CheckOpen();
        if (key.IsEmpty || key.Length > BboltLimits.KeyBytesMax)
        {
            throw new ArgumentException(
                $"A key has 1 to {BboltLimits.KeyBytesMax} bytes, not {key.Length}.", nameof(key));
        }

        if (value.Length > BboltLimits.ValueBytesMax - BboltLimits.KeyBytesMax)
        {
            throw new ArgumentException($"A value of {value.Length} bytes is too long.", nameof(value));
        }
    }

    private void CheckOpen()
    {
        if (!_isOpen())
        {
            throw new ObjectDisposedException(nameof(BboltWriteTransaction), "The write transaction has ended.");
        }
    }
}
