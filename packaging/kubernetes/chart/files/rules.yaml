# Alerts for Prometheus. Each job is one cluster, or its continuous backup if the name ends with "-backup".
groups:
- name: netcd
  rules:
  - alert: NetcdNoLeader
    expr: etcd_server_has_leader{job=~".*etcd.*"} == 0
    for: 1m
    labels: {severity: critical}
    annotations: {summary: "{{ $labels.instance }} has no leader and cannot write."}
  - alert: NetcdMemberDown
    expr: up{job=~".*etcd.*",job!~".*-backup"} == 0
    for: 10m
    labels: {severity: warning}
    annotations: {summary: "{{ $labels.instance }} does not answer."}
  - alert: NetcdMemberMissing
    expr: count by (job) (up{job=~".*etcd.*",job!~".*-backup"})
      < max by (job) (sum by (job, instance) (etcd_network_known_peers{job=~".*etcd.*"}))
    for: 10m
    labels: {severity: warning}
    annotations: {summary: "{{ $labels.job }} has more members than Prometheus finds."}
  - alert: NetcdNoQuorum
    expr: avg by (job) (up{job=~".*etcd.*",job!~".*-backup"}) <= 0.5
    for: 1m
    labels: {severity: critical}
    annotations: {summary: "Half or more of the members of {{ $labels.job }} do not answer."}
  - alert: NetcdAbsent
    expr: absent(up{job=~".*etcd.*",job!~".*-backup"})
    for: 5m
    labels: {severity: critical}
    annotations: {summary: "Prometheus finds no member."}
  - alert: NetcdDatabaseNearlyFull
    expr: etcd_mvcc_db_total_size_in_bytes{job=~".*etcd.*"} / etcd_server_quota_backend_bytes > 0.95
    for: 10m
    labels: {severity: critical}
    annotations: {summary: "The database of {{ $labels.instance }} has nearly reached its quota."}
  - alert: NetcdSlowDisk
    expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*etcd.*"}[5m])) > 0.5
    for: 10m
    labels: {severity: warning}
    annotations: {summary: "{{ $labels.instance }} syncs its log slowly."}
  - alert: NetcdSlowCommits
    expr: histogram_quantile(0.99, rate(etcd_disk_backend_commit_duration_seconds_bucket{job=~".*etcd.*"}[5m])) > 0.25
    for: 10m
    labels: {severity: warning}
    annotations: {summary: "{{ $labels.instance }} writes its database slowly."}
  - alert: NetcdSlowNetwork
    expr: histogram_quantile(0.99, rate(etcd_network_peer_round_trip_time_seconds_bucket{job=~".*etcd.*"}[5m])) > 0.15
    for: 10m
    labels: {severity: warning}
    annotations: {summary: "{{ $labels.instance }} has a slow link to another member."}
  - alert: NetcdLeaderChanges
    expr: increase(etcd_server_leader_changes_seen_total{job=~".*etcd.*"}[15m]) >= 4
    for: 5m
    labels: {severity: warning}
    annotations: {summary: "The leader of {{ $labels.instance }} keeps changing."}
  - alert: NetcdWritesFail
    expr: rate(etcd_server_proposals_failed_total{job=~".*etcd.*"}[15m]) > 5
    for: 15m
    labels: {severity: warning}
    annotations: {summary: "Writes fail at {{ $labels.instance }}."}
  - alert: NetcdAlarm
    expr: etcd_debugging_server_alarms{job=~".*etcd.*"} == 1
    labels: {severity: critical}
    annotations: {summary: "{{ $labels.instance }} reports the alarm {{ $labels.alarm_type }}."}
  - alert: NetcdDamaged
    expr: netcd_damaged{job=~".*etcd.*"} == 1
    for: 5m
    labels: {severity: critical}
    annotations: {summary: "The {{ $labels.file }} of {{ $labels.instance }} is damaged, and has not been repaired."}
  - alert: NetcdRepaired
    expr: time() - netcd_last_repair_timestamp_seconds{job=~".*etcd.*"} < 86400
    labels: {severity: warning}
    annotations: {summary: "{{ $labels.instance }} has repaired a damaged database. Check its disk."}
  - alert: NetcdKeyLimit
    expr: netcd_key_limit_keys{job=~".*etcd.*"} / ignoring (prefix, action) group_left netcd_key_limit >= 0.8
    for: 5m
    labels: {severity: warning}
    annotations: {summary: "{{ $labels.prefix }} is near its key limit at {{ $labels.instance }}, or has reached it."}
  - alert: NetcdKeyLimitsFileBad
    expr: netcd_key_limits_file_bad{job=~".*etcd.*"} == 1
    for: 5m
    labels: {severity: warning}
    annotations: {summary: "{{ $labels.instance }} cannot use its file of key limits, and would not start with it."}
  - alert: NetcdFewFileDescriptors
    expr: process_open_fds{job=~".*etcd.*"} / process_max_fds > 0.8
    for: 10m
    labels: {severity: warning}
    annotations: {summary: "{{ $labels.instance }} has few file descriptors left."}
  - alert: NetcdCertificateExpires
    expr: netcd_certificate_expiry_timestamp_seconds{job=~".*etcd.*"} - time()
      < clamp_max((netcd_certificate_expiry_timestamp_seconds - netcd_certificate_start_timestamp_seconds) / 5, 30 * 86400)
    for: 10m
    labels: {severity: warning}
    annotations: {summary: "{{ $labels.subject }} in {{ $labels.file }} of {{ $labels.instance }} expires soon, or has expired."}
- name: netcd-backup
  rules:
  - alert: NetcdBackupBehind
    expr: time() - netcd_backup_restorable_timestamp_seconds{job=~".*etcd.*-backup"} > 300
    for: 10m
    labels: {severity: critical}
    annotations: {summary: "The backup {{ $labels.job }} is more than 5 minutes behind."}
  # The pauses between attempts grow to 10 minutes. One failure is usual when a member restarts.
  - alert: NetcdBackupSnapshotsFail
    expr: increase(netcd_backup_failures_total{job=~".*etcd.*-backup",source="snapshot"}[12m]) > 0
    for: 15m
    labels: {severity: warning}
    annotations: {summary: "The backup {{ $labels.job }} cannot take full snapshots, which alone have users and roles."}
  - alert: NetcdBackupDown
    expr: max by (job) (up{job=~".*etcd.*-backup"}) == 0
    for: 10m
    labels: {severity: critical}
    annotations: {summary: "The backup {{ $labels.job }} does not answer."}
  - alert: NetcdBackupAbsent
    expr: count by (job) (last_over_time(up{job=~".*etcd.*-backup"}[1d]))
      unless count by (job) (up{job=~".*etcd.*-backup"})
    for: 10m
    labels: {severity: critical}
    annotations: {summary: "Prometheus does not find the backup {{ $labels.job }}."}
