using Netcd.Base.TestBuilds;

namespace Netcd.Server.Loops;

/// <summary>The limits of a member. The values are etcd's, unless a comment says otherwise.</summary>
internal static class MemberLimits
{
    /// <summary>A sync of the log that takes longer is logged, as in etcd (warnSyncDuration of server/wal).</summary>
    internal static readonly TimeSpan SlowSync = TimeSpan.FromSeconds(1);

    /// <summary>Maximum number of committed but unapplied entries; above it, requests are refused.</summary>
    internal static ulong UnappliedEntriesMax => (ulong)Knob.Of(5_000, least: 16);

    /// <summary>The same for revocations of leases, with the gate PriorityRequest. Upstream: maxPriorityGap.</summary>
    internal static ulong UnappliedEntriesForPriorityMax => 2 * UnappliedEntriesMax;

    /// <summary>
    /// If at least this many reads are waiting at once, a round is delayed so that more can join it. With fewer, the
    /// delay gains nothing.
    /// </summary>
    internal static int ReadersGatheredMin => Knob.Of(48, least: 2);

    /// <summary>Length of that delay: the shortest time for which a thread can sleep.</summary>
    internal const int ReadGatheringMilliseconds = 1;

    /// <summary>
    /// Number of such delays. Other work also ends a delay, for example, on a leader, the second follower's answer to
    /// the previous round.
    /// </summary>
    internal const int ReadGatheringRests = 3;

    /// <summary>
    /// Maximum number of proposals that wait for their result. etcd has no such limit; 100 000 of the smallest take
    /// about 40 MB here.
    /// </summary>
    internal static int PendingRequestsMax => Knob.Of(100_000, least: 16);

    /// <summary>
    /// Maximum size of those proposals, which stay in memory until they are applied. This is a second's work for the
    /// disk, or more.
    /// </summary>
    internal static long PendingBytesMax => Knob.Of(256L * 1024 * 1024, least: 1024 * 1024);

    /// <summary>
    /// Maximum size of the proposals that a leader takes in one round, so that other inputs get their turn. A single
    /// proposal always fits.
    /// </summary>
    internal static long RoundBytesMax => Knob.Of(8L * 1024 * 1024, least: 4096);

    /// <summary>
    /// With this many bytes waiting for the log loop, the raft loop takes no inputs. It is twice what a leader of netcd
    /// sends without an acknowledgement.
    /// </summary>
    internal static long UnwrittenBytesMax => Knob.Of(64L * 1024 * 1024, least: 4096);

    /// <summary>Reads wait after so many election timeouts without a finished write, or without a commit.</summary>
    internal const int OverdueWriteTimeouts = 3;

    /// <summary>A leader stops taking proposals much sooner, so that its heartbeats and reads go on.</summary>
    internal static long UnwrittenProposalBytesMax => UnwrittenBytesMax / 4;

    /// <summary>
    /// During a write, proposals are passed on once in this time, on average. Each batch costs messages to all members,
    /// and their disks are likely to be busy too.
    /// </summary>
    internal static readonly TimeSpan ProposalSpacing = TimeSpan.FromMilliseconds(1);

    /// <summary>After a quiet time so many more batches may pass at once, so that a light load never waits.</summary>
    internal static int ProposalBurst => Knob.Of(4, least: 0);

    /// <summary>The least time between two rounds of reads, if the first has no answer yet.</summary>
    internal static readonly TimeSpan ReadRoundSpacing = TimeSpan.FromMilliseconds(1);

    /// <summary>
    /// That time is at least the age of the oldest unanswered round divided by this. So there are few rounds in flight
    /// at any distance, and about 60 if none is ever answered.
    /// </summary>
    internal const int ReadRoundSpacingDivisor = 8;

    /// <summary>
    /// Stack of the applier's thread. Only the part in use takes memory, but all of it takes address space. An etcd
    /// member with a large --max-txn-ops accepts transactions that are nested about 10,000 deep, and every member has
    /// to apply them.
    /// </summary>
    internal const int ApplierStackBytes = 64 * 1024 * 1024;

    /// <summary>Entries between two raft snapshots in memory.</summary>
    internal static ulong MemorySnapshotEntries => (ulong)Knob.Of(100, least: 1);

    /// <summary>
    /// Maximum number of unfinished revocations of expired leases, checked at each tick. etcd revokes a thousand per
    /// second. This many take a few milliseconds, so requests from clients hardly wait in the meantime.
    /// </summary>
    internal static int RevocationsPendingMax => Knob.Of(1_500, least: 1);

    /// <summary>
    /// Ticks between checks for timeouts, repeated requests for read indexes, and writes of a commit index that changed
    /// alone: 500 ms at the usual tick.
    /// </summary>
    internal const ulong UpkeepRoundTicks = 5;

    /// <summary>Ticks between checks of cluster and storage version: 4 s at the usual tick.</summary>
    internal const ulong VersionRoundTicks = 40;

    /// <summary>Ticks between purges: 30 s at the usual tick.</summary>
    internal static ulong PurgeRoundTicks => (ulong)Knob.Of(300, least: 3);

    /// <summary>
    /// Maximum number of messages from other members that wait for the raft loop, as in etcd's stream reader.
    /// </summary>
    internal static int PeerMessagesMax => Knob.Of(4096, least: 8);

    /// <summary>Maximum size of their entries: 64 full appends.</summary>
    internal static long PeerMessageBytesMax => Knob.Of(64L * 1024 * 1024, least: 1024 * 1024);

    /// <summary>
    /// Maximum number of messages with proposals from other members that wait for the raft loop or for a leader. etcd
    /// allows 4096 for each peer.
    /// </summary>
    internal static int PeerProposalsMax => Knob.Of(16 * 1024, least: 8);

    /// <summary>Maximum size of those proposals, as for this member's own. An etcd follower has no limit.</summary>
    internal static long PeerProposalBytesMax => PendingBytesMax;

    /// <summary>
    /// A follower forwards no more while this many of its messages with proposals are unanswered: a quarter of what its
    /// stream holds. The rest waits, and is forwarded in larger messages.
    /// </summary>
    internal static int ForwardWindowMessages => Knob.Of(1024, least: 2);

    /// <summary>The same for the size of those proposals.</summary>
    internal static long ForwardWindowBytes => Knob.Of(16L * 1024 * 1024, least: 1024);

    /// <summary>Maximum number of followers that wait for a snapshot; etcd's maxInFlightMsgSnap.</summary>
    internal static int SnapshotRequestsMax => Knob.Of(16, least: 1);

    /// <summary>Maximum number of snapshots being received at once: one is in use, and leaders change.</summary>
    internal const int IncomingSnapshotsMax = 4;

    /// <summary>
    /// Maximum number of log segments kept on disk for followers that receive a snapshot or catch up: 8 GB. A follower
    /// that needs more gets another snapshot. A database of 8 GB takes ten minutes at 20 MB/s, with 7 MB/s of writes in
    /// the meantime.
    /// </summary>
    internal static int SegmentsForFollowersMax => Knob.Of(128, least: 2);

    /// <summary>
    /// Number of segments kept for followers that are away, with at most the usual number of entries. Five files remain
    /// in any case.
    /// </summary>
    internal const int SegmentsKept = 4;

    /// <summary>
    /// Number of segments after which the next snapshot is written to disk, however few entries they have: 256 MB. etcd
    /// only counts entries.
    /// </summary>
    internal static int SegmentsReplayedMax => Knob.Of(4, least: 1);

    /// <summary>
    /// Size of the entries that are read back from the log at once. Several pieces of this size are in memory.
    /// </summary>
    internal static long FetchedBytesMax => Knob.Of(4 * 1024 * 1024, least: 256);

    /// <summary>
    /// Maximum size of unacknowledged entries for one follower: half of what its stream holds before it drops messages.
    /// </summary>
    internal static ulong InflightBytesMax => (ulong)Knob.Of(32 * 1024 * 1024, least: 4096);

    /// <summary>Maximum size of the entries in one append, and in one batch for the applier.</summary>
    internal static ulong AppendBytesMax => (ulong)Knob.Of(1024 * 1024, least: 64);

    /// <summary>Maximum number of unacknowledged appends for one follower.</summary>
    internal static int InflightMessagesMax => Knob.Of(512, least: 1);

    /// <summary>
    /// How long the log is kept for a follower that was sent a snapshot and accepts no entries, because it has yet to
    /// install the snapshot or lost its connection. Source: releaseDelayAfterSnapshot of etcd's server.go.
    /// </summary>
    internal static TimeSpan SnapshotReleaseDelay => TimeSpan.FromMilliseconds(Knob.Of(30_000, least: 200));

    /// <summary>
    /// Maximum size of the proposals that a follower forwards in one message, equal to etcd's limit for an append. A
    /// single proposal always fits.
    /// </summary>
    internal static int ForwardedBytesMax => Knob.Of(1024 * 1024, least: 128);

    /// <summary>How long after its start a member checks whether the others are connected.</summary>
    internal static readonly TimeSpan TickAdvanceWait = TimeSpan.FromSeconds(5);
}
