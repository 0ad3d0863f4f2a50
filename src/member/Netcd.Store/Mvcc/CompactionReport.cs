namespace Netcd.Store.Mvcc;

/// <summary>A finished compaction.</summary>
/// <param name="Revision">Main revision. Records that only reads at older revisions could see are gone.</param>
/// <param name="Hash">Hash of the records before it; null if it was not wanted or could not be computed.</param>
/// <param name="Took">Duration of the compaction.</param>
public sealed record CompactionReport(long Revision, KeyValueHash? Hash, TimeSpan Took);
