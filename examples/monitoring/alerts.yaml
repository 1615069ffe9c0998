# Alert rules for Prometheus: name this file under rule_files. Scrape each cluster as a job of its own.
groups:
  - name: nokv
    rules:
      - alert: NokvDown
        # A target counts as NoKV if its job is named so, or if it has exported NoKV's metrics within a week.
        expr: >-
          up{job=~"(?i).*nokv.*"} == 0
          or (up == 0 and on (job, instance) last_over_time(nokv_ready[7d]))
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} is down or unreachable" }
      - alert: NokvNoTargets
        # Service discovery removes dead targets, and their "up" series with them.
        expr: count by (job) (last_over_time(nokv_ready[1d])) unless count by (job) (up)
        for: 2m
        labels: { severity: critical }
        annotations: { summary: "Job {{ $labels.job }} has no servers left" }
      - alert: NokvNotReady
        # A standby is never ready; it counts only when no server of its job is.
        expr: nokv_ready == 0 unless (nokv_standby == 1 and on (job) nokv_ready == 1)
        for: 2m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} is not ready", description: "/readyz returns the reason." }
      - alert: NokvReadOnly
        expr: nokv_store_read_only == 1
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} rejects writes", description: "The disk is full or has failed. Run nokv doctor." }
      - record: instance_outcome:nokv_internal_errors:sum
        expr: >-
          sum by (job, instance, outcome)
          ({__name__=~"nokv_sql_statements_total|nokv_rpc_requests_total", outcome=~"INTERNAL|IO_ERROR|CORRUPTION"})
      - alert: NokvInternalErrors
        # A series starts at 1 with its first error, which increase() does not count. The second and third terms match a
        # series that is new, and one whose server has just restarted.
        expr: >-
          increase(instance_outcome:nokv_internal_errors:sum[5m]) > 0
          or (instance_outcome:nokv_internal_errors:sum unless instance_outcome:nokv_internal_errors:sum offset 5m)
          or (instance_outcome:nokv_internal_errors:sum and on (job, instance) process_uptime_seconds < 300)
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} has failed requests with {{ $labels.outcome }}", description: "Its log has the stack trace of each incident." }
      - alert: NokvDiskNearlyFull
        expr: nokv_disk_free_bytes / nokv_disk_size_bytes < 0.1
        for: 10m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left" }
      - alert: NokvSlowDisk
        expr: rate(nokv_store_sync_duration_seconds_sum[5m]) / rate(nokv_store_sync_duration_seconds_count[5m]) > 0.02
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "Syncs take {{ $value | humanizeDuration }} on {{ $labels.instance }}, and every commit waits for a sync" }
      - alert: NokvQuotaNearlyUsed
        expr: >-
          nokv_mount_used_bytes / nokv_mount_limit_bytes > 0.9
          or nokv_mount_used_inodes / nokv_mount_limit_inodes > 0.9
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "Mount {{ $labels.mount }} uses {{ $value | humanizePercentage }} of its quota" }
      - alert: NokvCertificateExpiresSoon
        expr: nokv_tls_expiry_timestamp_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations: { summary: "tls.{{ $labels.file }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}", description: "Replace the file; no restart is needed." }
      - alert: NokvCertificateRejected
        expr: nokv_tls_reload_failed == 1
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} rejects its changed TLS files and uses the previous ones", description: "Its log has the reason." }
      - alert: NokvReplicaBehind
        expr: max by (job, node) (nokv_cluster_behind_entries) > 10000
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "Node {{ $labels.node }} of {{ $labels.job }} is {{ $value }} log entries behind" }
      - alert: NokvNodeSilent
        expr: min by (job, node) (nokv_cluster_silent_seconds) > 60
        labels: { severity: warning }
        annotations: { summary: "Node {{ $labels.node }} of {{ $labels.job }} has sent no heartbeat for {{ $value | humanizeDuration }}" }
      - alert: NokvRegionWithoutLeader
        expr: max by (job, region) (nokv_region_serving) == 0
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "Region {{ $labels.region }} of {{ $labels.job }} has no leader", description: "Run nokv cluster status and nokv cluster events." }
      - alert: NokvBackupTooOld
        # The age is +Inf until the first backup succeeds. Every server of a database reports it, and one that is cut off reports it too high.
        expr: min by (job) (nokv_backup_age_seconds) > 2 * max by (job) (nokv_backup_interval_seconds)
        for: 15m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.job }} has no recent backup", description: "The log of the leader has the reason." }
      - alert: NokvBackupNotHeld
        expr: max by (job) (nokv_backup_unheld) == 1
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "The last backup of {{ $labels.job }} does not protect its blobs", description: "The log of the leader has the reason." }
      - alert: NokvBackupDamaged
        expr: max by (job) (nokv_backup_damaged_files + nokv_backup_missing_blobs) > 0
        for: 15m
        labels: { severity: critical }
        annotations: { summary: "A backup of {{ $labels.job }} is damaged or lacks blobs", description: "Run nokv backup --verify." }
      - alert: NokvBackupNotVerified
        expr: max by (job) (nokv_backup_verification_overdue_seconds) > 86400
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "The verification of the backups of {{ $labels.job }} is a day late", description: "The log of the leader has the reason." }
      - alert: NokvSourceNotFollowed
        expr: max by (job, mount, directory) (nokv_source_active) == 0
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "Directory {{ $labels.directory }} of mount {{ $labels.mount }} has no active follower", description: "Start nokv import --follow, or call drop_source." }
      - alert: NokvSourceProblem
        expr: max by (job, mount, directory) (nokv_source_problem) == 1
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "The follower of directory {{ $labels.directory }} of mount {{ $labels.mount }} reports a problem", description: "Run SELECT path, problems FROM sources." }
      - alert: NokvSourceRejectsEvents
        expr: max by (job, mount, directory) (increase(nokv_source_rejected_events_total[10m])) > 0
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "The follower of directory {{ $labels.directory }} of mount {{ $labels.mount }} keeps rejecting events", description: "Check the sender's secret and format." }
      - alert: NokvSourceBehind
        expr: max by (job, mount, directory) (nokv_source_lag_seconds) > 900
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "Directory {{ $labels.directory }} of mount {{ $labels.mount }} is {{ $value | humanizeDuration }} behind its source" }
      - alert: NokvSnapshotSchedulePaused
        expr: max by (job, mount, directory) (nokv_snapshot_schedule_paused) == 1
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "The snapshot schedule of directory {{ $labels.directory }} of mount {{ $labels.mount }} is paused", description: "nokv snapshot schedule prints the reason." }
      - alert: NokvDirectoryReplaced
        expr: max by (job, mount, kind) (nokv_replaced_directories) > 0
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "A directory of mount {{ $labels.mount }} was created again without its {{ $labels.kind }}", description: "SELECT * FROM DETACHED() lists the paths." }
      - alert: NokvConsumerBehind
        expr: max by (job, mount, consumer) (nokv_consumer_lag_seconds) > 900
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "Consumer {{ $labels.consumer }} of mount {{ $labels.mount }} is {{ $value | humanizeDuration }} behind", description: "Its workers have stopped or are too slow." }
      - alert: NokvConsumerExpired
        expr: max by (job, mount, consumer) (nokv_consumer_expired) == 1
        labels: { severity: critical }
        annotations: { summary: "Consumer {{ $labels.consumer }} of mount {{ $labels.mount }} has missed changes", description: "The journal has deleted changes that the consumer had not finished." }
      - alert: NokvConsumerFailing
        expr: max by (job, mount, consumer) (nokv_consumer_failing) == 1
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "Consumer {{ $labels.consumer }} of mount {{ $labels.mount }} keeps failing", description: "The column last_error of the table consumers has the reason." }
      - alert: NokvConsumerSetAside
        expr: max by (job, mount, consumer) (nokv_consumer_set_aside) > 0
        labels: { severity: warning }
        annotations: { summary: "Consumer {{ $labels.consumer }} of mount {{ $labels.mount }} has set {{ $value }} changes aside", description: "Requeue or delete them in the table set_aside_changes." }
      - alert: NokvConsumerDirectoryGone
        expr: max by (job, mount, consumer) (nokv_consumer_directory_gone) == 1
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "The directory of consumer {{ $labels.consumer }} of mount {{ $labels.mount }} is gone", description: "It receives no new changes." }
