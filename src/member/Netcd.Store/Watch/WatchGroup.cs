namespace Netcd.Store.Watch;

/// <summary>
/// All watchers of one key or range. Their events in a revision or a piece of history are found and encoded once for
/// all of them.
/// </summary>
/// <param name="key">First key.</param>
/// <param name="end">Exclusive end; empty for a single key; null if there is no upper bound.</param>
internal sealed class WatchGroup(byte[] key, byte[]? end)
{
    private WatcherList _synced = new();
    private WatcherList _unsynced = new();

    public byte[] Key { get; } = key;

    public byte[]? End { get; } = end;

    public bool IsSingle => End is { Length: 0 };

    public ref WatcherList Synced => ref _synced;

    public ref WatcherList Unsynced => ref _unsynced;

    /// <summary>Indexes of this group's events in the current set.</summary>
    public List<int> Events { get; } = [];

    /// <summary>Number of the last catch-up in which a watcher of the group took part.</summary>
    public long Cohort { get; set; }

    /// <summary>Links and priority in the <see cref="WatchRangeTree"/>.</summary>
    public WatchGroup? Left { get; set; }

    /// <inheritdoc cref="Left"/>
    public WatchGroup? Right { get; set; }

    /// <inheritdoc cref="Left"/>
    public ulong Priority { get; set; }

    /// <summary>Highest end in the subtree; null if there is no upper bound.</summary>
    public byte[]? MaxEnd { get; set; }
}
