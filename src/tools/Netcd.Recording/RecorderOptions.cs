using Netcd.Backup.Age;

namespace Netcd.Recording;

/// <summary>The settings of <c>backup run</c>.</summary>
public sealed record RecorderOptions
{
    /// <summary>Whether to end when the backup has caught up with the cluster.</summary>
    public bool IsOnce { get; init; }

    /// <summary>How long a change may take to reach the store.</summary>
    public TimeSpan DelayMax { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan SnapshotInterval { get; init; } = TimeSpan.FromHours(6);

    /// <summary>How often to ask the cluster for a hash of its keys; zero for never.</summary>
    public TimeSpan HashInterval { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>Up to this many bytes of changes after the last hash are read again, to compare them.</summary>
    public long RereadBytesMax { get; init; } = 64 << 20;

    /// <summary>How far back moments stay restorable; zero for ever, and null for what the place remembers.</summary>
    public TimeSpan? Keep { get; init; }

    public IReadOnlyList<AgeRecipient> Recipients { get; init; } = [];

    /// <summary>A segment is cut when its records reach this size.</summary>
    public int SegmentBytes { get; init; } = 8 << 20;

    /// <summary>If more than this waits for the store, the watch waits too.</summary>
    public long QueuedBytesMax { get; init; } = 256 << 20;

    /// <summary>A snapshot is due when the changes since the last one exceed both this and the database.</summary>
    public long ChangeBytesMin { get; init; } = 256 << 20;

    /// <summary>How long changes are collected. The rest of the delay is for the upload.</summary>
    public TimeSpan CutInterval => DelayMax * 0.7;
}
