# Unit tests of alerts.yaml: promtool test rules alerts-test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: a dead server fires, and a dead target of another kind does not
    interval: 1m
    input_series:
      - { series: 'up{job="meta", instance="a"}', values: "1 1 0x10" }
      - { series: 'nokv_ready{job="meta", instance="a"}', values: "1 1 stale" }
      - { series: 'up{job="nokv", instance="never-started"}', values: "0x12" }
      - { series: 'up{job="web", instance="b"}', values: "0x12" }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="NokvDown", instance="a"}', value: 1 }
          - { labels: '{alertname="NokvDown", instance="never-started"}', value: 1 }

  - name: a job whose targets have disappeared fires
    interval: 1m
    input_series:
      - { series: 'up{job="meta", instance="a"}', values: "1 1 stale" }
      - { series: 'nokv_ready{job="meta", instance="a"}', values: "1 1 stale" }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples: [{ labels: '{alertname="NokvNoTargets"}', value: 1 }]

  - name: a standby fires only when no server of its job is ready
    interval: 1m
    input_series:
      - { series: 'nokv_ready{job="j", instance="active"}', values: "1x10 stale" }
      - { series: 'nokv_ready{job="j", instance="standby"}', values: "0x20" }
      - { series: 'nokv_standby{job="j", instance="standby"}', values: "1x20" }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="NokvNotReady"}', eval_time: 9m, exp_samples: [] }
      - expr: count by (instance) (ALERTS{alertname="NokvNotReady", alertstate="firing"})
        eval_time: 15m
        exp_samples: [{ labels: '{instance="standby"}', value: 1 }]

  - name: the first internal error fires, as do later ones and the first after a restart
    interval: 1m
    input_series:
      - { series: 'nokv_sql_statements_total{job="j", instance="first", outcome="CORRUPTION"}', values: "_x20 1x20" }
      - { series: 'nokv_rpc_requests_total{job="j", instance="rpc", rpc="Lookup", outcome="IO_ERROR"}', values: "1x40" }
      - { series: 'nokv_rpc_requests_total{job="j", instance="rpc", rpc="Create", outcome="IO_ERROR"}', values: "_x20 1x20" }
      - { series: 'nokv_sql_statements_total{job="j", instance="restart", outcome="INTERNAL"}', values: "1x40" }
      - { series: 'process_uptime_seconds{job="j", instance="restart"}', values: "0+60x19 30+60x20" }
      - { series: 'nokv_sql_statements_total{job="j", instance="typo", outcome="UNDEFINED_COLUMN"}', values: "_x20 1+1x20" }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="NokvInternalErrors", alertstate="firing"})
        eval_time: 21m
        exp_samples:
          - { labels: '{instance="first"}', value: 1 }
          - { labels: '{instance="rpc"}', value: 1 }
          - { labels: '{instance="restart"}', value: 1 }
      - { expr: ALERTS, eval_time: 30m, exp_samples: [] }

  - name: a healthy cluster does not hide a broken one
    interval: 1m
    input_series:
      - { series: 'nokv_region_serving{job="good", instance="a", region="1"}', values: "1x10" }
      - { series: 'nokv_region_serving{job="bad", instance="b", region="1"}', values: "0x10" }
      - { series: 'nokv_cluster_silent_seconds{job="good", instance="a", node="2"}', values: "0x10" }
      - { series: 'nokv_cluster_silent_seconds{job="bad", instance="b", node="2"}', values: "100x10" }
      - { series: 'nokv_cluster_behind_entries{job="good", instance="a", node="2"}', values: "0x10" }
      - { series: 'nokv_cluster_behind_entries{job="bad", instance="b", node="2"}', values: "20000x10" }
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: [{ labels: '{job="bad"}', value: 3 }]

  - name: a slow disk fires after a long fast history, and resolves
    interval: 1m
    input_series:
      - { series: 'nokv_store_sync_duration_seconds_count{job="j", instance="a"}', values: "1000000000+100x40" }
      - { series: 'nokv_store_sync_duration_seconds_sum{job="j", instance="a"}', values: "1000000+10x15 1000150+0.1x24" }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{alertname="NokvSlowDisk"}', value: 1 }]
      - { expr: ALERTS, eval_time: 25m, exp_samples: [] }

  - name: a certificate that expires within two weeks, and a rejected renewal
    interval: 1m
    input_series:
      - { series: 'nokv_tls_expiry_timestamp_seconds{job="j", instance="soon", file="certificate"}', values: "1000000x10" }
      - { series: 'nokv_tls_expiry_timestamp_seconds{job="j", instance="later", file="certificate"}', values: "2000000x10" }
      - { series: 'nokv_tls_reload_failed{job="j", instance="soon"}', values: "1x10" }
      - { series: 'nokv_tls_reload_failed{job="j", instance="later"}', values: "1 1 0x8" }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="NokvCertificateExpiresSoon", instance="soon"}', value: 1 }
          - { labels: '{alertname="NokvCertificateRejected", instance="soon"}', value: 1 }

  - name: backups that have stopped or never succeeded fire, and regular ones do not
    interval: 1m
    input_series:
      - { series: 'nokv_backup_age_seconds{job="stopped", instance="a"}', values: "0+60x90" }
      - { series: 'nokv_backup_age_seconds{job="never", instance="a"}', values: "Inf+0x90" }
      - { series: 'nokv_backup_age_seconds{job="regular", instance="a"}', values: "0+60x29 0+60x29 0+60x30" }
      - { series: 'nokv_backup_age_seconds{job="regular", instance="cut-off"}', values: "Inf+0x90" }
      - { series: 'nokv_backup_interval_seconds{job="stopped", instance="a"}', values: "1800x90" }
      - { series: 'nokv_backup_interval_seconds{job="never", instance="a"}', values: "1800x90" }
      - { series: 'nokv_backup_interval_seconds{job="regular", instance="a"}', values: "1800x90" }
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="NokvBackupTooOld", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{ labels: '{job="never"}', value: 1 }]
      - expr: count by (job) (ALERTS{alertname="NokvBackupTooOld", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{ labels: '{job="never"}', value: 1 }, { labels: '{job="stopped"}', value: 1 }]

  - name: a backup without a hold, damage and a late verification fire on the leader's values
    interval: 1m
    input_series:
      - { series: 'nokv_backup_unheld{job="bad", instance="leader"}', values: "1x20" }
      - { series: 'nokv_backup_unheld{job="bad", instance="other"}', values: "0x20" }
      - { series: 'nokv_backup_unheld{job="good", instance="leader"}', values: "0x20" }
      - { series: 'nokv_backup_damaged_files{job="bad", instance="leader"}', values: "0x20" }
      - { series: 'nokv_backup_missing_blobs{job="bad", instance="leader"}', values: "2x20" }
      - { series: 'nokv_backup_verification_overdue_seconds{job="bad", instance="leader"}', values: "90000+60x20" }
      - { series: 'nokv_backup_verification_overdue_seconds{job="good", instance="leader"}', values: "0+60x20" }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertname=~"NokvBackup.*", alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="NokvBackupNotHeld", job="bad"}', value: 1 }
          - { labels: '{alertname="NokvBackupDamaged", job="bad"}', value: 1 }
          - { labels: '{alertname="NokvBackupNotVerified", job="bad"}', value: 1 }

  - name: a source that falls behind fires across a change of the leader, and a short outage does not
    interval: 1m
    input_series:
      - { series: 'nokv_source_lag_seconds{job="j", instance="a", mount="1", directory="stopped"}', values: "0+60x18 stale" }
      - { series: 'nokv_source_lag_seconds{job="j", instance="b", mount="1", directory="stopped"}', values: "_x19 1140+60x10" }
      - { series: 'nokv_source_active{job="j", instance="a", mount="1", directory="stopped"}', values: "0x30" }
      - { series: 'nokv_source_problem{job="j", instance="a", mount="1", directory="unreadable"}', values: "1x30" }
      - { series: 'nokv_source_rejected_events_total{job="j", instance="a", mount="1", directory="secret"}', values: "0+5x30" }
      - { series: 'nokv_source_rejected_events_total{job="j", instance="a", mount="1", directory="restarted"}', values: "0 1x30" }
      - { series: 'nokv_source_lag_seconds{job="j", instance="a", mount="1", directory="restarted"}', values: "0x17 60 120 180 240 0x8" }
      - { series: 'nokv_source_active{job="j", instance="a", mount="1", directory="restarted"}', values: "1x17 0x3 1x8" }
      - { series: 'nokv_source_problem{job="j", instance="a", mount="1", directory="restarted"}', values: "0x17 1x3 0x8" }
    promql_expr_test:
      - expr: count by (alertname, directory) (ALERTS{alertstate="firing"})
        eval_time: 21m
        exp_samples:
          - { labels: '{alertname="NokvSourceBehind", directory="stopped"}', value: 1 }
          - { labels: '{alertname="NokvSourceNotFollowed", directory="stopped"}', value: 1 }
          - { labels: '{alertname="NokvSourceProblem", directory="unreadable"}', value: 1 }
          - { labels: '{alertname="NokvSourceRejectsEvents", directory="secret"}', value: 1 }

  - name: a snapshot schedule fires when it stays paused
    interval: 1m
    input_series:
      - { series: 'nokv_snapshot_schedule_paused{job="j", instance="a", mount="1", directory="paused"}', values: "1x20" }
      - { series: 'nokv_snapshot_schedule_paused{job="j", instance="a", mount="1", directory="resumed"}', values: "1x10 0x10" }
    promql_expr_test:
      - expr: count by (alertname, directory) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples: [{ labels: '{alertname="NokvSnapshotSchedulePaused", directory="paused"}', value: 1 }]

  - name: a replaced directory fires unless its object is set again
    interval: 1m
    input_series:
      - { series: 'nokv_replaced_directories{job="j", instance="a", mount="1", kind="quota"}', values: "2x20" }
      - { series: 'nokv_replaced_directories{job="j", instance="a", mount="1", kind="grant"}', values: "1x10 0x10" }
    promql_expr_test:
      - expr: count by (alertname, kind) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples: [{ labels: '{alertname="NokvDirectoryReplaced", kind="quota"}', value: 1 }]

  - name: a consumer that falls behind fires until it has caught up, and an expired one fires at once
    interval: 1m
    input_series:
      - { series: 'nokv_consumer_lag_seconds{job="j", instance="a", mount="1", consumer="slow"}', values: "0+60x25 0x5" }
      - { series: 'nokv_consumer_lag_seconds{job="j", instance="a", mount="1", consumer="busy"}', values: "600x30" }
      - { series: 'nokv_consumer_expired{job="j", instance="a", mount="1", consumer="busy"}', values: "0x30" }
      - { series: 'nokv_consumer_expired{job="j", instance="a", mount="1", consumer="lost"}', values: "0x27 1x2" }
    promql_expr_test:
      - expr: count by (alertname, consumer) (ALERTS{alertstate="firing"})
        eval_time: 22m
        exp_samples: [{ labels: '{alertname="NokvConsumerBehind", consumer="slow"}', value: 1 }]
      - expr: count by (alertname, consumer) (ALERTS{alertstate="firing"})
        eval_time: 28m
        exp_samples: [{ labels: '{alertname="NokvConsumerExpired", consumer="lost"}', value: 1 }]

  - name: a set-aside change fires at once, and a failure or a missing directory only if it lasts
    interval: 1m
    input_series:
      - { series: 'nokv_consumer_set_aside{job="j", instance="a", mount="1", consumer="picky"}', values: "0x16 2x3" }
      - { series: 'nokv_consumer_failing{job="j", instance="a", mount="1", consumer="stuck"}', values: "1x20" }
      - { series: 'nokv_consumer_failing{job="j", instance="a", mount="1", consumer="retried"}', values: "1x5 0x15" }
      - { series: 'nokv_consumer_directory_gone{job="j", instance="a", mount="1", consumer="orphan"}', values: "1x20" }
      - { series: 'nokv_consumer_directory_gone{job="j", instance="a", mount="1", consumer="replaced"}', values: "0x15 1x5" }
    promql_expr_test:
      - expr: count by (alertname, consumer) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples:
          - { labels: '{alertname="NokvConsumerSetAside", consumer="picky"}', value: 1 }
          - { labels: '{alertname="NokvConsumerFailing", consumer="stuck"}', value: 1 }
          - { labels: '{alertname="NokvConsumerDirectoryGone", consumer="orphan"}', value: 1 }
