namespace Netcd.Backup.Format;

/// <summary>The end of a chain of segments.</summary>
/// <param name="Name">The last segment.</param>
/// <param name="Checksum">Its checksum, which the next segment repeats.</param>
/// <param name="TimelineBytes">The length of all records of the timeline so far.</param>
public sealed record SegmentLink(ChangesName Name, string Checksum, long TimelineBytes);
