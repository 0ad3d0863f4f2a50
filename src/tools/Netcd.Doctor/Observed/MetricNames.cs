namespace Netcd.Doctor.Observed;

/// <summary>The metrics that are kept of a page.</summary>
public static class MetricNames
{
    public const string ServerId = "etcd_server_id";
    public const string Version = "etcd_server_version";
    public const string Runtime = "etcd_server_go_version";
    public const string Build = "netcd_build_info";
    public const string HasLeader = "etcd_server_has_leader";
    public const string IsLeader = "etcd_server_is_leader";
    public const string IsLearner = "etcd_server_is_learner";
    public const string Committed = "etcd_server_proposals_committed_total";
    public const string Applied = "etcd_server_proposals_applied_total";
    public const string LeaderChanges = "etcd_server_leader_changes_seen_total";
    public const string Quota = "etcd_server_quota_backend_bytes";
    public const string Size = "etcd_mvcc_db_total_size_in_bytes";
    public const string InUse = "etcd_mvcc_db_total_size_in_use_in_bytes";
    public const string Keys = "etcd_debugging_mvcc_keys_total";
    public const string Revision = "etcd_debugging_mvcc_current_revision";
    public const string CompactRevision = "etcd_debugging_mvcc_compact_revision";
    public const string LastCompaction = "etcd_debugging_mvcc_db_compaction_last";
    public const string Puts = "etcd_mvcc_put_total";
    public const string Deletes = "etcd_mvcc_delete_total";
    public const string Ranges = "etcd_mvcc_range_total";
    public const string SlowWatchers = "etcd_debugging_mvcc_slow_watcher_total";
    public const string Watchers = "etcd_debugging_mvcc_watcher_total";
    public const string AuthRevision = "etcd_debugging_auth_revision";
    public const string Syncs = "etcd_disk_wal_fsync_duration_seconds";
    public const string Commits = "etcd_disk_backend_commit_duration_seconds";
    public const string Defragmenting = "etcd_disk_defrag_inflight";
    public const string RoundTrips = "etcd_network_peer_round_trip_time_seconds";
    public const string PeerBytes = "etcd_network_peer_received_bytes_total";
    public const string ActivePeers = "etcd_network_active_peers";
    public const string LoopSteps = "netcd_loop_longest_step_seconds";
    public const string LastIndex = "netcd_log_last_index";
    public const string LastTerm = "netcd_log_last_term";
    public const string ProcessStart = "process_start_time_seconds";
    public const string OpenFiles = "process_open_fds";
    public const string OpenFilesMax = "process_max_fds";
    public const string CertificateExpiry = "netcd_certificate_expiry_timestamp_seconds";
    public const string CertificateStart = "netcd_certificate_start_timestamp_seconds";
    public const string Damaged = "netcd_damaged";
    public const string Quarantined = "netcd_quarantined";
    public const string RepairDelayed = "netcd_repair_delayed";
    public const string LastRepair = "netcd_last_repair_timestamp_seconds";
    public const string KeyLimit = "netcd_key_limit";
    public const string LimitedKeys = "netcd_key_limit_keys";
    public const string KeyLimitsFileBad = "netcd_key_limits_file_bad";

    private static readonly string[] Kept =
    [
        ServerId, Version, HasLeader, IsLeader, IsLearner, Committed, Applied, LeaderChanges, Quota, Size, InUse,
        Keys, Revision, CompactRevision, LastCompaction, SlowWatchers, Watchers, Syncs, Commits, Defragmenting,
        RoundTrips, PeerBytes, ProcessStart, OpenFiles, OpenFilesMax, CertificateExpiry, CertificateStart, AuthRevision,
        ActivePeers, LoopSteps, Puts, Deletes, Ranges, LastIndex, LastTerm, Runtime, Build, Damaged, Quarantined,
        RepairDelayed, LastRepair, KeyLimit, LimitedKeys, KeyLimitsFileBad,
    ];

    /// <summary>The names of a histogram's series begin with the metric's name.</summary>
    internal static bool IsKept(ReadOnlySpan<char> name)
    {
        foreach (var kept in Kept)
        {
            if (name.StartsWith(kept, StringComparison.Ordinal))
            {
                return true;
            }
        }

        return false;
    }
}
