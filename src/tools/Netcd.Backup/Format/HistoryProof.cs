namespace Netcd.Backup.Format;

/// <summary>A member's answer to <c>HashKV</c>: evidence of what the cluster held at a revision.</summary>
/// <param name="Revision">The last revision that was hashed.</param>
/// <param name="CompactRevision">The compaction on which the hash depends; 0 if there was none.</param>
/// <param name="Time">When the writer asked.</param>
/// <param name="Seal">The hash, as a <see cref="ChecksumSeal"/>.</param>
public sealed record HistoryProof(long Revision, long CompactRevision, DateTimeOffset Time, string Seal)
{
    /// <summary>
    /// Whether the compaction is known to have been the cluster's latest. If the cluster has compacted exactly at the
    /// revision, it may answer from a cache, with the compaction before that.
    /// </summary>
    public bool IsLatestCompaction { get; init; }
}
