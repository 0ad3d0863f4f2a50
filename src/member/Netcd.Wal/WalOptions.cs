namespace Netcd.Wal;

/// <summary>Sizes of a log. The defaults are etcd's; tests make them small.</summary>
public sealed record WalOptions
{
    public static readonly WalOptions Default = new();

    /// <summary>A segment that has reached this size is closed (64 MB, not MiB).</summary>
    public long SegmentSizeBytes { get; init; } = 64_000_000;

    /// <summary>
    /// How far ahead of the write position blocks are zeroed. Four MiB are enough for hundreds of batches, and a member
    /// that writes little does not have to zero 64 MB at every start.
    /// </summary>
    public long ZeroAheadBytes { get; init; } = 4 * 1024 * 1024;

    /// <summary>Zeroing of the next segment begins when this many bytes are left in the current one.</summary>
    public long ZeroNextBytes { get; init; } = 16 * 1024 * 1024;

    /// <summary>The clock that measures syncs for <see cref="Observer"/>.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Is notified of syncs and writes, for metrics. The appending thread makes the calls.</summary>
    public IWalObserver? Observer { get; init; }
}
