using Netcd.Base.TestBuilds;

namespace Netcd.Disk.Background;

/// <summary>
/// Decides when a member's background work pauses and when it hurries. Every put waits for a sync of the log, and that
/// sync waits behind whatever else the disk has been given. So background work goes in small steps, and rests when
/// the syncs get slower. It hurries if somebody waits for it, if it falls behind, or if the disk is short of space.
/// See docs/adr/0023-background-disk-work-yields-to-the-log.md.
/// </summary>
public static class DiskPolicy
{
    /// <summary>A checkpoint gives up with less free space, so that the log can still begin a segment.</summary>
    public const long CheckpointReserveBytes = 128 << 20;

    /// <summary>A long new file goes to the disk in pieces of this size. A sync may wait for one.</summary>
    public const int StreamPieceBytes = 256 << 10;

    /// <summary>This much of such a file may be in flight, so that its writer goes on during another sync.</summary>
    public const int StreamAheadBytes = 6 << 20;

    /// <summary>
    /// The pause between steps that free the old file of an automatic defragmentation, which makes 10 MB a second.
    /// Freeing has costs that no sync waits for: a virtual machine returns the cached pages to its host seconds later.
    /// On one such machine, the disk stood still for 120 ms after three files of 300 MB were freed without pauses.
    /// </summary>
    public static readonly TimeSpan FreeingPause = TimeSpan.FromMilliseconds(400);

    /// <summary>After this time without a sync of the log, nobody writes, and jobs may use the whole disk.</summary>
    internal static readonly TimeSpan LogIdleAfter = TimeSpan.FromSeconds(1);

    /// <summary>A job that yields stands still for a trial, to see how quick the syncs are without it.</summary>
    internal static readonly TimeSpan TrialRest = TimeSpan.FromMilliseconds(100);

    // A job takes this many times a sync's delay for each MiB. With 4, a join takes as long as Go's.
    private const int TimePerDelay = 3;

    // But it may move 131 MB a second, so that it ends in time. Go's etcd sends 55 to 200 MB a second.
    private static readonly TimeSpan PieceTimeMax = TimeSpan.FromMilliseconds(8);

    // A job that is slower than that by itself can still delay the log, by taking the processors. It takes up to this
    // share longer than its work.
    private const double RestPerWorkMax = 0.25;

    // The disk is short of space with less than this free, because the log and the database must be able to grow.
    private const long ReserveBytes = 1L << 30;

    // With more old segments waiting, the log may be growing faster than a purge that pauses can delete it.
    private const int WaitingSegmentsMax = 3;

    private static readonly TimeSpan ScanPauseMin = TimeSpan.FromMilliseconds(10);

    /// <summary>A step that frees this much of a deleted file delays another file's sync by 1 to 5 ms.</summary>
    public static long OrphanStepBytes => Knob.Of(4 << 20, least: 4096);

    /// <summary>
    /// The size of one transaction of a defragmentation. With twice the size, or without a sync for each, the copy is
    /// a sixth shorter, but the p99 of puts is a quarter to a half longer.
    /// </summary>
    public static int DefragmentPieceBytes => Knob.Of(4 << 20, least: 64);

    /// <summary>The scan that checks a checkpoint reads this much between two pauses.</summary>
    public static int ScrubStepBytes => Knob.Of(1 << 20, least: 1, "DeferredScanStepBytes");

    /// <summary>A job makes a trial each time that it has rested for this long.</summary>
    internal static TimeSpan TrialInterval => TimeSpan.FromMilliseconds(Knob.Of(1000, least: 100));

    private static int PacedPieceBytes => Knob.Of(1 << 20, least: 16 << 10);

    /// <summary>
    /// A compaction changes thousands of pages all over the file. After this many writes, a backend commit waits until
    /// the device has taken them.
    /// </summary>
    public static int WritesBetweenWaits => Knob.Of(128, least: 1);

    /// <summary>
    /// The same limit in bytes, because a commit that deletes small records next to large values can write 150 MB.
    /// With 4 MB, three members on one disk had syncs of 100 ms, so a commit takes smaller steps while it has time.
    /// </summary>
    public static int BytesBetweenWaits(bool hasTime) =>
        hasTime ? Knob.Of(256 << 10, least: 4096, "UnhurriedBytes") : Knob.Of(4 << 20, least: 32 << 10);

    /// <summary>A backend commit hurries if it is awaited, or if writers have half filled the next buffer.</summary>
    public static bool CommitHasTime(bool isAwaited, long dirtyBytes, long dirtyBytesMax) =>
        !isAwaited && dirtyBytes < dirtyBytesMax / 2;

    /// <summary>Whether a deleted segment of the log may be freed with one step in each tick.</summary>
    public static bool PurgeHasTime(IDisk disk, string directory, int waitingSegments) =>
        waitingSegments <= WaitingSegmentsMax && HasFree(disk, directory, ReserveBytes);

    /// <summary>
    /// Whether the old file of a defragmentation may keep its space for now. A slow reader and an arriving snapshot may
    /// each need room for a copy of the database.
    /// </summary>
    public static bool MayKeepOldDatabase(IDisk disk, string directory, long databaseBytes) =>
        HasFree(disk, directory, ReserveBytes + (2 * databaseBytes));

    /// <summary>Whether a scratch file may be written, if this many bytes are still to come.</summary>
    public static bool HasRoomForScratch(IDisk disk, string directory, long bytes) =>
        HasFree(disk, directory, bytes + Knob.Of(ReserveBytes, least: 0, "ScratchReserveBytes"));

    /// <summary>The pause between two blocks of a checkpoint, which limits it to 130 MB/s beside the log.</summary>
    public static TimeSpan CheckpointBlockPause(LogSyncs syncs) =>
        syncs.Read(syncs.Time.GetTimestamp()).IsInUse ? TimeSpan.FromMilliseconds(1) : TimeSpan.Zero;

    /// <summary>The rest after a checkpoint, so that checkpoints take at most a hundredth of a processor.</summary>
    public static TimeSpan CheckpointRest(TimeSpan work) => TimeSpan.FromTicks(100 * work.Ticks);

    /// <summary>
    /// The pause after a step of a scrub, which so takes at most a quarter of the time, and reads at most 100 MB/s.
    /// </summary>
    public static TimeSpan ScanPause(TimeSpan work) => TimeSpan.FromTicks(Math.Max(ScanPauseMin.Ticks, 3 * work.Ticks));

    /// <summary>
    /// The least time that a job takes for these bytes and its work on them, from how much slower than usual the log's
    /// syncs are. Syncs vary by a quarter without any job.
    /// </summary>
    internal static TimeSpan TimeFor(long bytes, TimeSpan work, TimeSpan recentSync, TimeSpan usualSync)
    {
        var strength = Math.Clamp(TimePerDelay * (recentSync - (1.25 * usualSync)) / PieceTimeMax, 0, 1);

        // After a long wait for the receiver, a long rest would let its time limit expire.
        work = work < TrialRest ? work : TrialRest;
        var (ofBytes, ofWork) = (PieceTimeMax * bytes / PacedPieceBytes, work * (1 + (strength * RestPerWorkMax)));
        return strength * ofBytes > ofWork ? strength * ofBytes : ofWork;
    }

    // A disk that cannot report its free space counts as full.
    private static bool HasFree(IDisk disk, string directory, long bytes)
    {
        try
        {
            return disk.FreeBytes(directory) >= bytes;
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
