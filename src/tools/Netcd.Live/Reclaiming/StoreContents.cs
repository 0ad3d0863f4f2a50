namespace Netcd.Live.Reclaiming;

/// <summary>What fills a store, as far as a short scan has found out.</summary>
public sealed record StoreContents
{
    // What a stored revision takes beside its key and value: its revision, its fields, and its entry in a page.
    private const int RecordOverheadBytes = 64;

    /// <summary>The oldest revision that can be read; 0 if the store was never compacted, or it is unknown.</summary>
    public long CompactRevision { get; init; }

    /// <summary>Whether all live keys were read. Otherwise their sums are lower bounds.</summary>
    public bool HasAllKeys { get; init; }

    public long Keys { get; init; }

    /// <summary>The size of the live keys and their values.</summary>
    public long LiveBytes { get; init; }

    /// <summary>The number of replaced values and of deletions; null if the history was not read.</summary>
    public long? OldRevisions { get; init; }

    /// <summary>Their size; null if the history was not read.</summary>
    public long? OldBytes { get; init; }

    /// <summary>The largest folders, largest first.</summary>
    public IReadOnlyList<FolderSpace> Folders { get; init; } = [];

    /// <summary>Of the keys that were written since the last compaction, those with the most writes.</summary>
    public IReadOnlyList<RewrittenKey> Rewritten { get; init; } = [];

    /// <summary>A sentence that says what was not read, and why; null if everything was read.</summary>
    public string? Gap { get; init; }

    /// <summary>About what the live keys take in the file.</summary>
    public long StoredLiveBytes => LiveBytes + (Keys * RecordOverheadBytes);

    /// <summary>About what the old revisions take in the file; null if the history was not read.</summary>
    public long? StoredOldBytes => OldBytes + (OldRevisions * RecordOverheadBytes);
}
