namespace Netcd.Backup.Format;

/// <summary>The part of a segment that is never encrypted, because a writer has no key to decrypt with.</summary>
public sealed record SegmentHeader
{
    /// <summary>The name under which the segment was written.</summary>
    public required string Name { get; init; }

    /// <summary>The checksum of the segment before it, in hex; empty for the first of a timeline.</summary>
    public required string Previous { get; init; }

    public required bool IsEncrypted { get; init; }

    /// <summary>The length of the stored body.</summary>
    public required long PackedBytes { get; init; }

    /// <summary>The length of the records.</summary>
    public required long RecordBytes { get; init; }

    /// <summary>The length of all records of the timeline, up to the end of this segment.</summary>
    public required long TimelineBytes { get; init; }

    /// <summary>The position after the segment.</summary>
    public required ClusterPosition Position { get; init; }
}
