namespace Netcd.Inspect.Reading;

/// <summary>The revisions and the size of a store.</summary>
/// <param name="Revision">The latest revision.</param>
/// <param name="CompactRevision">The oldest revision that can be read; 0 if the store was never compacted.</param>
/// <param name="DatabaseBytes">The size of the database file; 0 if it is unknown.</param>
public sealed record StoreSummary(long Revision, long CompactRevision, long DatabaseBytes)
{
    /// <summary>Whether it is a running cluster. A file may be from before a restore.</summary>
    public bool IsRunning { get; init; }
}
