namespace Netcd.Simulation.Planted;

/// <summary>
/// The faults that the patches can put back: see <see cref="Plants"/>. Each summary says what goes wrong, and names
/// etcd's report if etcd had the fault. <c>tools/simulate --plants</c> prints the summaries.
/// </summary>
public enum Plant
{
    None,

    // The log and Raft.

    /// <summary>The only voter answers a write before its log is synced. etcd 14370.</summary>
    AnswerBeforeSync,

    /// <summary>The commit index of a change of members is lost in a crash. etcd's raft 300.</summary>
    CommitOfChangeNotSynced,

    /// <summary>A torn write after a leader's snapshot leaves a gap in the log.</summary>
    SnapshotWithoutItsState,

    /// <summary>A new leader confirms reads before it has committed an entry of its term. etcd 21378.</summary>
    ReadIndexBeforeFirstCommit,

    /// <summary>A late read index is taken for the answer to a later round. etcd 20418.</summary>
    OldReadIndexAnswersNewRead,

    /// <summary>A start keeps a snapshot file without its database, so a later start fails.</summary>
    UnconfirmedSnapshotFileKept,

    // Members and their peers.

    /// <summary>A put that its client gave up is proposed seconds later.</summary>
    AbandonedWriteProposed,

    /// <summary>Changes of members that are sent at once are checked against the same members.</summary>
    ChangesEscapeTheCheck,

    /// <summary>The filter for repeated appends drops large forwarded proposals.</summary>
    FilterSwallowsProposals,

    /// <summary>A follower forwards more proposals than its stream holds.</summary>
    FollowerOverfillsItsStream,

    /// <summary>A peer that resets a request's connection ends the member, or a worker of its pipeline.</summary>
    ResetEndsTheMember,

    /// <summary>A second snapshot deletes the database of the first before it is installed. etcd 18055.</summary>
    SecondSnapshotDeletesFirst,

    /// <summary>The only voter reads without waiting for entries that a learner or a removed voter has shown.</summary>
    SoleVoterReadsEarly,

    /// <summary>A former leader goes on revoking leases that its successor has renewed. etcd 15247.</summary>
    OldLeaderRevokes,

    /// <summary>A snapshot is saved before the database has its entries. etcd 14749.</summary>
    SnapshotBeforeCommit,

    // Applying entries, leases and users.

    /// <summary>Only the leader checks the revisions of the reads in a transaction. etcd 18667.</summary>
    MembersJudgeTransactionApart,

    /// <summary>The database still lists a promoted learner as one. etcd 19557.</summary>
    PromotionNotStored,

    /// <summary>The database still lists a removed member. etcd 20967.</summary>
    RemovalNotStored,

    /// <summary>A commit has an entry's index without its effects, so a crash skips the entry. etcd 13766.</summary>
    IndexCommittedBeforeEntry,

    /// <summary>A transaction that fails halfway has its first writes committed. etcd 18679.</summary>
    HalfTransactionCommitted,

    /// <summary>A change of users is committed without its index, so a crash repeats it. etcd 11651.</summary>
    AuthCommittedWithoutIndex,

    /// <summary>After a snapshot, users have the permissions of the old roles. etcd 14571.</summary>
    PermissionsStaleAfterSnapshot,

    /// <summary>A lease with a negative id is lost at a restart or with a snapshot. etcd 14239.</summary>
    NegativeLeaseNotRestored,

    /// <summary>A lease is renewed although its revocation is on its way. etcd 20615.</summary>
    RenewalDuringRevocation,

    /// <summary>A leader whose applier is behind renews a lease that a follower has reported as revoked.</summary>
    RenewalOvertakesRevocation,

    // The store.

    /// <summary>A defragmentation commits entries without their index, so a crash repeats them. etcd 14685.</summary>
    DefragmentationOmitsIndex,

    /// <summary>A defragmentation goes on after a snapshot, and replaces its database. etcd 20271.</summary>
    DefragmentationOverwritesSnapshot,

    /// <summary>A crash during a compaction at a deletion lowers the revision. etcd 17780.</summary>
    RevisionDecreasesAfterRestart,

    /// <summary>After a restart during a compaction, a recreated key has the wrong version.</summary>
    VersionsWrongAfterRestart,

    /// <summary>A list repeats keys if it must search for its position at an empty leaf of the index.</summary>
    ListRepeatsKeys,

    // Watches.

    /// <summary>A progress request is answered before the events of watchers that are behind. etcd 15220.</summary>
    ProgressOvertakesEvents,

    /// <summary>After a snapshot, watchers get their earlier events again. etcd 15271.</summary>
    WatchGoesBackAfterSnapshot,

    /// <summary>A slow watcher skips compacted events instead of being cancelled. etcd 17529.</summary>
    SlowWatcherLosesEvents,

    /// <summary>A watch from the compact revision misses a deletion at it. etcd 18089 and 19179.</summary>
    CompactionDropsItsTombstone,

    /// <summary>After a snapshot, a watch that starts in the future gets earlier events. etcd 20221.</summary>
    FutureWatchGetsOldEvents,

    /// <summary>A watcher is set aside as soon as a queue is full, so a compaction cancels it.</summary>
    WatcherSetAsideEarly,

    /// <summary>A progress request behind a large event gets no answer.</summary>
    ProgressRequestDropped,

    // The API.

    /// <summary>RangeStream with a sort target and no order repeats and loses keys.</summary>
    RangeStreamSortsChunks,

    /// <summary>A request enters the log in the client's encoding, which etcd may read differently.</summary>
    NonCanonicalRequestLogged,

    /// <summary>An odd request that has waited for its token throws where nobody catches it.</summary>
    WaitingCallEndsTheMember,

    // Checkpoints of the index.

    /// <summary>A start uses a checkpoint that a compaction has overtaken, so deleted keys come back.</summary>
    StaleCheckpointUsed,

    /// <summary>The stored map of used pages misses what a commit frees.</summary>
    FreedPagesStayInTheMap,

    // Permissions.

    /// <summary>Methods for members, alarms and leases serve callers that are not logged in. CVE-2026-33413.</summary>
    MethodsServeAnybody,

    /// <summary>A nested transaction needs no permissions. CVE-2026-33343.</summary>
    NestedTransactionNotChecked,

    /// <summary>A put in a transaction needs no permission for its previous value and lease. CVE-2026-44283.</summary>
    PutOptionsNotChecked,

    /// <summary>A watch from a key onwards needs permission only for that key. CVE-2026-73499.</summary>
    OpenWatchChecksOneKey,

    /// <summary>A stream whose token a snapshot has dropped stays open, and refuses all new watchers.</summary>
    LostTokenKeepsItsStream,

    // Space and the access log.

    /// <summary>A member defragments by the rule although another has answered that it does.</summary>
    TwoDefragmentAtOnce,

    /// <summary>A leader defragments although a follower waits for its turn.</summary>
    LeaderDefragmentsFirst,

    /// <summary>The rule leaves no room on the disk for the log.</summary>
    DefragmentationIgnoresLog,

    /// <summary>A deleted segment stays open, so its space never comes back.</summary>
    DeletedSegmentNotFreed,

    /// <summary>A change gets no line in the access log if many requests followed before it was applied.</summary>
    DisplacedAuthorForgotten,

    /// <summary>A compaction queues its deletions without regard to the pages that their commit copies.</summary>
    RewritesUnbounded,

    // Stale members and damaged logs.

    /// <summary>Headers have Raft's term instead of that of the last applied entry.</summary>
    HeaderShowsRaftTerm,

    /// <summary>A member that has lost entries votes as if it had never had them.</summary>
    VotesWithoutLostEntries,

    /// <summary>A member without data believes the first peer that answers, which may have lost its data too.</summary>
    FirstPeerBelieved,

    /// <summary>A member that exits for lack of data forgets that at its next start.</summary>
    ReportedLossForgotten,

    /// <summary>A member whose log has lost entries tells its peers that they can count on it.</summary>
    AbstainerCounts,

    // The log's own loop.

    /// <summary>The log loop sends an acknowledgement before it has synced the entries.</summary>
    AcknowledgementBeforeSync,

    /// <summary>A leader counts its own copy of an entry that it has not synced.</summary>
    LeaderCountsUnsyncedEntry,

    /// <summary>The end of an earlier write makes entries count as durable that have replaced its own.</summary>
    LateCompletionReleasesEntries,

    /// <summary>A candidate goes on while its vote is written, and can win with the votes of others alone.</summary>
    CandidateWinsBeforeSync,

    /// <summary>The answer to one round of reads also serves those that wait for a later one.</summary>
    EarlierRoundAnswersLaterRead,

    /// <summary>A follower accepts a read index from a former leader, which had counted on that follower.</summary>
    FormerLeaderConfirmsRead,

    /// <summary>A leader whose disk hangs keeps the lead.</summary>
    HungLeaderStays,

    /// <summary>A leader repeats its probe with all entries for each answer to a heartbeat.</summary>
    ProbeRepeatsEntries,

    /// <summary>Raft stands still during a long write, so renewals get no answer.</summary>
    StallStopsRenewals,

    /// <summary>The time in which a leader stood still counts against leases.</summary>
    PauseCountsAgainstLeases,

    /// <summary>The time of leases stands still for most of each tick.</summary>
    LeaseClockRunsSlow,

    /// <summary>A member with a slow disk never declines the lead, and no pause follows an attempt.</summary>
    SlowMemberTakesLead,

    // Damaged databases.

    /// <summary>A start does not compare the records with the seal, so it takes damaged ones for sound.</summary>
    SealNotChecked,

    /// <summary>A quarantine is not written to the disk.</summary>
    QuarantineForgotten,

    /// <summary>A record is not compared with its checksum when it is read.</summary>
    RecordNotChecked,

    /// <summary>A member goes on although a majority has another hash.</summary>
    MajorityIgnored,

    /// <summary>A repair deletes the fetched database if a crash has come between its steps.</summary>
    RepairNotResumed,

    /// <summary>A start trusts what a failed sync has left in the page cache, so the log gets a hole.</summary>
    FailedSyncTrusted,

    /// <summary>The scrub reads the database from the page cache, which hides damage to the device.</summary>
    ScrubReadsCache,

    /// <summary>A quarantine goes on although the database is sound again.</summary>
    QuarantineNeverEnds,

    /// <summary>Any majority confirms unchecked data, even against a member whose data is confirmed.</summary>
    UncheckedDataConfirmed,

    // Key limits.

    /// <summary>Puts that are under way take no room, so several get the last key.</summary>
    KeysUnderWayNotCounted,

    /// <summary>A member refuses a put without a read index, so it judges by old keys.</summary>
    KeyLimitWithoutReadIndex,
}
