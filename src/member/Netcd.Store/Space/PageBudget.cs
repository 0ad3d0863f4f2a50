using Netcd.Base.TestBuilds;
using Netcd.Store.Storage;

namespace Netcd.Store.Space;

/// <summary>
/// Decides how much of the quota background work may use. The file never shrinks, and it grows in two ways without any
/// new data: a reader keeps old pages from being reused, and a deletion copies the live records of its leaf. The two
/// multiply, because a reader keeps the old page of each copy. Thread safe.
/// </summary>
internal sealed class PageBudget(Backend backend)
{
    // Readers may keep this fraction of the quota.
    private const int QuotaShare = 16;

    // The quota is near when this fraction of it is left.
    private const int LastShare = 8;

    // The deletions of one commit may add this fraction to the file, but take only this fraction of the room left.
    private const int FileShare = 64;
    private const int RoomShare = 4;

    private volatile bool _isAlarmRaised;

    /// <summary>Whether the NOSPACE alarm is raised, which may be so while some room is left.</summary>
    public bool IsAlarmRaised
    {
        get => _isAlarmRaised;
        set => _isAlarmRaised = value;
    }

    /// <summary>
    /// Whether the file would grow to the quota because of pages that readers keep. They may keep a fraction of the
    /// quota, and no more than half of what is left of it.
    /// </summary>
    public bool AreReadersInTheWay =>
        backend.HeldBytes > Math.Max(HeldBytesMin, Math.Min(QuotaBytes / QuotaShare, RoomBytes / 2));

    /// <summary>
    /// Whether a reader of the whole database must release its pages now. Copying a whole database is so much work for
    /// the disk that it is postponed until it is necessary. It needs time, in which the writes continue, so it begins
    /// when readers keep as much as is left.
    /// </summary>
    public bool MustReadersYield =>
        backend.Options.QuotaBytes >= 0 && AreReadersInTheWay
        && RoomBytes < Math.Max(QuotaBytes / LastShare, backend.HeldBytes);

    /// <summary>
    /// The allowance of the next commit. Its new records get the free pages first. It rises with those records, so that
    /// a compaction outruns the writers. While readers must yield, it allows nothing.
    /// </summary>
    public RewriteAllowance Rewrites
    {
        get
        {
            if (MustReadersYield)
            {
                return default;
            }

            var written = backend.DirtyRecordBytes;
            var growth = Math.Max(RewriteBytesMin, backend.SizeBytes / FileShare) + written;

            // Once writes are refused, there is no room left to protect, and the operator waits for the compaction.
            if (RoomBytes > 0 && !IsAlarmRaised)
            {
                growth = Math.Min(growth, Math.Max(RoomBytes / RoomShare, RewriteBytesMin / 16));
            }

            var (free, run) = backend.FreeSpace;
            return new RewriteAllowance(growth, Math.Max(0, free - written) / 2, Math.Max(0, run - written) / 2);
        }
    }

    /// <summary>Whether further deletions must wait for a commit or, if none is queued, for readers.</summary>
    public bool AreRewritesSpent => Rewrites.IsSpentBy(backend.DirtyRewrites);

    private static long HeldBytesMin => Knob.Of(4 << 20, least: 0);

    // With less, the two syncs of a commit would take longer than its pages.
    private static long RewriteBytesMin => Knob.Of(1 << 20, least: 16);

    private long QuotaBytes => backend.Options.QuotaBytes < 0 ? long.MaxValue : backend.Options.QuotaBytes;

    private long RoomBytes => QuotaBytes - backend.SizeBytes;
}
