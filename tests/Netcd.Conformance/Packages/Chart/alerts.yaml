# Input for `promtool test rules`. Each job has one problem, and exactly the listed alerts must fire.
rule_files: [../../../../packaging/kubernetes/chart/files/rules.yaml]
tests:
- interval: 1m
  input_series:
  - {series: 'etcd_server_has_leader{job="etcd-leader"}', values: "0+0x30"}
  - {series: 'up{job="etcd-one-down",instance="0"}', values: "1+0x30"}
  - {series: 'up{job="etcd-one-down",instance="1"}', values: "1+0x30"}
  - {series: 'up{job="etcd-one-down",instance="2"}', values: "0+0x30"}
  - {series: 'up{job="etcd-two-down",instance="0"}', values: "1+0x30"}
  - {series: 'up{job="etcd-two-down",instance="1"}', values: "0+0x30"}
  - {series: 'up{job="etcd-two-down",instance="2"}', values: "0+0x30"}
  - {series: 'up{job="etcd-missing",instance="0"}', values: "1+0x30"}
  - {series: 'up{job="etcd-missing",instance="1"}', values: "1+0x30"}
  - {series: 'etcd_network_known_peers{job="etcd-missing",Remote="0"}', values: "1+0x30"}
  - {series: 'etcd_network_known_peers{job="etcd-missing",Remote="1"}', values: "1+0x30"}
  - {series: 'etcd_network_known_peers{job="etcd-missing",Remote="2"}', values: "1+0x30"}
  - {series: 'netcd_damaged{job="etcd-damaged",file="database"}', values: "1+0x30"}
  - {series: 'netcd_damaged{job="etcd-repaired",file="database"}', values: "1 1 0+0x28"}
  - {series: 'netcd_last_repair_timestamp_seconds{job="etcd-repaired"}', values: "120+0x30"}
  - {series: 'netcd_last_repair_timestamp_seconds{job="etcd-repaired-long-ago"}', values: "-90000+0x30"}
  - {series: 'etcd_mvcc_db_total_size_in_bytes{job="etcd-full"}', values: "96+0x30"}
  - {series: 'etcd_server_quota_backend_bytes{job="etcd-full"}', values: "100+0x30"}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd-disk",le="0.512"}', values: "0+0x30"}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd-disk",le="1.024"}', values: "0+9x30"}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd-disk",le="+Inf"}', values: "0+9x30"}
  - {series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="etcd-commits",le="0.256"}', values: "0+0x30"}
  - {series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="etcd-commits",le="0.512"}', values: "0+9x30"}
  - {series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="etcd-commits",le="+Inf"}', values: "0+9x30"}
  - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{job="etcd-network",le="0.1024"}', values: "0+0x30"}
  - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{job="etcd-network",le="0.2048"}', values: "0+9x30"}
  - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{job="etcd-network",le="+Inf"}', values: "0+9x30"}
  - {series: 'etcd_server_leader_changes_seen_total{job="etcd-elections"}', values: "0+1x30"}
  - {series: 'etcd_server_proposals_failed_total{job="etcd-writes"}', values: "0+600x30"}
  - {series: 'etcd_debugging_server_alarms{job="etcd-alarm"}', values: "1+0x30"}
  - {series: 'netcd_key_limit{job="etcd-keys",rule="/*/",action="refuse"}', values: "100+0x30"}
  - {series: 'netcd_key_limit_keys{job="etcd-keys",rule="/*/",prefix="/a/"}', values: "80+0x30"}
  - {series: 'netcd_key_limit_keys{job="etcd-keys",rule="/*/",prefix="/b/"}', values: "1+0x30"}
  - {series: 'netcd_key_limit{job="etcd-few-keys",rule="/*/",action="refuse"}', values: "100+0x30"}
  - {series: 'netcd_key_limit_keys{job="etcd-few-keys",rule="/*/",prefix="/a/"}', values: "79+0x30"}
  - {series: 'netcd_key_limits_file_bad{job="etcd-limits"}', values: "1+0x30"}
  - {series: 'process_open_fds{job="etcd-files"}', values: "81+0x30"}
  - {series: 'process_max_fds{job="etcd-files"}', values: "100+0x30"}
  # Certificates with 29 and 31 days left of a year, and with 1 and 3 days left of ten.
  - {series: 'netcd_certificate_start_timestamp_seconds{job="etcd-year-ends"}', values: "-29030400+0x30"}
  - {series: 'netcd_certificate_expiry_timestamp_seconds{job="etcd-year-ends"}', values: "2505600+0x30"}
  - {series: 'netcd_certificate_start_timestamp_seconds{job="etcd-year-lasts"}', values: "-28857600+0x30"}
  - {series: 'netcd_certificate_expiry_timestamp_seconds{job="etcd-year-lasts"}', values: "2678400+0x30"}
  - {series: 'netcd_certificate_start_timestamp_seconds{job="etcd-week-ends"}', values: "-777600+0x30"}
  - {series: 'netcd_certificate_expiry_timestamp_seconds{job="etcd-week-ends"}', values: "86400+0x30"}
  - {series: 'netcd_certificate_start_timestamp_seconds{job="etcd-week-lasts"}', values: "-604800+0x30"}
  - {series: 'netcd_certificate_expiry_timestamp_seconds{job="etcd-week-lasts"}', values: "259200+0x30"}
  - {series: 'up{job="etcd-good-backup"}', values: "1+0x30"}
  - {series: 'netcd_backup_restorable_timestamp_seconds{job="etcd-good-backup"}', values: "0+60x30"}
  - {series: 'netcd_backup_restorable_timestamp_seconds{job="etcd-slow-backup"}', values: "0+60x10 600+0x19"}
  - {series: 'netcd_backup_failures_total{job="etcd-good-backup",source="snapshot"}', values: "0+0x9 1+0x20"}
  - {series: 'netcd_backup_failures_total{job="etcd-full-backup",source="snapshot"}', values: "0 5+0x9 6+0x9 7+0x9"}
  - {series: 'up{job="etcd-dead-backup"}', values: "0+0x30"}
  - {series: 'up{job="etcd-gone-backup"}', values: "1+0x10"}
  promql_expr_test:
  - expr: max by (job, alertname) (ALERTS{alertstate="firing"})
    eval_time: 30m
    exp_samples:
    - {labels: '{job="etcd-leader",alertname="NetcdNoLeader"}', value: 1}
    - {labels: '{job="etcd-one-down",alertname="NetcdMemberDown"}', value: 1}
    - {labels: '{job="etcd-two-down",alertname="NetcdMemberDown"}', value: 1}
    - {labels: '{job="etcd-two-down",alertname="NetcdNoQuorum"}', value: 1}
    - {labels: '{job="etcd-missing",alertname="NetcdMemberMissing"}', value: 1}
    - {labels: '{job="etcd-full",alertname="NetcdDatabaseNearlyFull"}', value: 1}
    - {labels: '{job="etcd-disk",alertname="NetcdSlowDisk"}', value: 1}
    - {labels: '{job="etcd-commits",alertname="NetcdSlowCommits"}', value: 1}
    - {labels: '{job="etcd-network",alertname="NetcdSlowNetwork"}', value: 1}
    - {labels: '{job="etcd-elections",alertname="NetcdLeaderChanges"}', value: 1}
    - {labels: '{job="etcd-writes",alertname="NetcdWritesFail"}', value: 1}
    - {labels: '{job="etcd-alarm",alertname="NetcdAlarm"}', value: 1}
    - {labels: '{job="etcd-damaged",alertname="NetcdDamaged"}', value: 1}
    - {labels: '{job="etcd-repaired",alertname="NetcdRepaired"}', value: 1}
    - {labels: '{job="etcd-keys",alertname="NetcdKeyLimit"}', value: 1}
    - {labels: '{job="etcd-limits",alertname="NetcdKeyLimitsFileBad"}', value: 1}
    - {labels: '{job="etcd-files",alertname="NetcdFewFileDescriptors"}', value: 1}
    - {labels: '{job="etcd-year-ends",alertname="NetcdCertificateExpires"}', value: 1}
    - {labels: '{job="etcd-week-ends",alertname="NetcdCertificateExpires"}', value: 1}
    - {labels: '{job="etcd-slow-backup",alertname="NetcdBackupBehind"}', value: 1}
    - {labels: '{job="etcd-full-backup",alertname="NetcdBackupSnapshotsFail"}', value: 1}
    - {labels: '{job="etcd-dead-backup",alertname="NetcdBackupDown"}', value: 1}
    - {labels: '{job="etcd-gone-backup",alertname="NetcdBackupAbsent"}', value: 1}
  # All series have ended by then.
  - expr: max by (job, alertname) (ALERTS{alertstate="firing",job!~".*-backup"})
    eval_time: 1h
    exp_samples:
    - {labels: '{alertname="NetcdAbsent"}', value: 1}
