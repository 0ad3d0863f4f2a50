using Netcd.Base;

namespace Netcd.Store.Storage;

/// <summary>
/// Uncommitted changes of one small bucket (any except <c>key</c>). A null value is a deletion. Thread safe; the lock
/// is held for one lookup or for copying the few changes.
/// </summary>
internal sealed class BucketOverlay
{
    private readonly Lock _lock = new();
    private readonly Dictionary<byte[], byte[]?> _changes = new(KeyComparer.Instance);

    /// <summary>
    /// Records a value, or a deletion if it is null. Returns the number of bytes by which memory has grown at most.
    /// </summary>
    public long Set(ReadOnlySpan<byte> key, byte[]? value)
    {
        lock (_lock)
        {
            _changes.GetAlternateLookup<ReadOnlySpan<byte>>()[key] = value;
        }

        return key.Length + (value?.Length ?? 0) + 64;
    }

    /// <summary>Whether this overlay has a change for the key. The value is null if the key is deleted.</summary>
    public bool TryGet(ReadOnlySpan<byte> key, out byte[]? value)
    {
        lock (_lock)
        {
            return _changes.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out value);
        }
    }

    /// <summary>Returns the current changes in ascending key order.</summary>
    public KeyValuePair<byte[], byte[]?>[] Sorted()
    {
        KeyValuePair<byte[], byte[]?>[] copy;
        lock (_lock)
        {
            copy = [.. _changes];
        }

        Array.Sort(copy, static (left, right) => KeyComparer.Instance.Compare(left.Key, right.Key));
        return copy;
    }
}
