using Netcd.Store.Mvcc;

namespace Netcd.Server.Jobs.KeyLimits;

/// <summary>
/// What the member knows of one limited prefix: an upper bound of its keys, and how many more are in proposals that it
/// has not applied yet. Thread safe.
/// </summary>
/// <remarks>
/// The bound is the last count plus all keys that the store has created since, also those of a snapshot. Near the
/// limit, the prefix is counted again.
/// </remarks>
internal sealed class PrefixAccount(byte[] prefix)
{
    private const long NotCounted = long.MaxValue / 2;
    private const long Closed = long.MinValue / 2;

    private readonly byte[] _end = PrefixPattern.EndOf(prefix);
    private readonly Lock _gate = new();

    // The last count minus the store's CreatedKeys before it. Invariant: this plus CreatedKeys >= the prefix's keys.
    private long _offset = NotCounted;

    // Invariant: _doubtful <= _reserved until it is closed. Doubtful keys belong to proposals whose result is unknown.
    private long _reserved;
    private long _doubtful;
    private long _lastDoubt;

    public ReadOnlySpan<byte> Prefix => prefix;

    public long Reserved => Volatile.Read(ref _reserved);

    /// <summary>Returns the reserved keys, including these; a negative number if the account is closed.</summary>
    public long Reserve(long keys) => Interlocked.Add(ref _reserved, keys);

    /// <summary>Closes the account for good, unless a proposal under the prefix waits for its result.</summary>
    public bool TryClose()
    {
        lock (_gate)
        {
            return Interlocked.CompareExchange(ref _reserved, Closed, _doubtful) == _doubtful;
        }
    }

    public void Release(long keys) => Interlocked.Add(ref _reserved, -keys);

    /// <summary>Keeps keys reserved until a later linearizable read, because they may have been written.</summary>
    public void Doubt(long keys, long number)
    {
        lock (_gate)
        {
            (_doubtful, _lastDoubt) = (_doubtful + keys, Math.Max(_lastDoubt, number));
        }
    }

    /// <summary>Releases the doubtful keys, if a linearizable read has begun after the last doubt.</summary>
    public void Settle(long doubtsBeforeRead)
    {
        lock (_gate)
        {
            if (_lastDoubt <= doubtsBeforeRead)
            {
                Release(_doubtful);
                _doubtful = 0;
            }
        }
    }

    /// <summary>Assumes that each key that was created since the last count is under this prefix.</summary>
    public long KeysAtMost(MvccStore store) => Volatile.Read(ref _offset) + store.CreatedKeys;

    public long Count(MvccStore store)
    {
        var created = store.CreatedKeys;
        var keys = store.CountLive(prefix, _end);
        Volatile.Write(ref _offset, keys - created);
        return keys;
    }
}
