# Alert rules for Prometheus: name this file under rule_files.
groups:
  - name: nokv
    rules:
      - alert: NokvNotReady
        expr: nokv_ready == 0
        for: 2m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} takes no requests", description: "/readyz says why." }
      - alert: NokvReadOnly
        expr: nokv_store_read_only == 1
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} takes no writes", description: "The disk is full or has failed; nokv doctor tells." }
      - alert: NokvInternalErrors
        expr: >-
          sum by (instance) (increase(nokv_sql_statements_total{outcome=~"INTERNAL|IO_ERROR|CORRUPTION"}[5m])) > 0
          or sum by (instance) (increase(nokv_rpc_requests_total{outcome=~"INTERNAL|IO_ERROR|CORRUPTION"}[5m])) > 0
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} fails inside", description: "Its log has the stacks under the incidents that clients were told." }
      - alert: NokvDiskNearlyFull
        expr: nokv_disk_free_bytes / nokv_disk_size_bytes < 0.1
        for: 10m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left" }
      - alert: NokvSlowDisk
        expr: nokv_store_sync_duration_seconds{quantile="0.99"} > 0.05
        for: 10m
        labels: { severity: warning }
        annotations: { summary: "Syncs take {{ $value | humanizeDuration }} on {{ $labels.instance }}, and every change waits for one" }
      - alert: NokvQuotaNearlyUsed
        expr: >-
          nokv_mount_used_bytes / nokv_mount_limit_bytes > 0.9
          or nokv_mount_used_inodes / nokv_mount_limit_inodes > 0.9
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "Mount {{ $labels.mount }} uses {{ $value | humanizePercentage }} of its quota" }
      - alert: NokvReplicaBehind
        expr: max by (node) (nokv_cluster_behind_entries) > 10000
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "Node {{ $labels.node }} is {{ $value }} entries behind" }
      - alert: NokvNodeSilent
        expr: min by (node) (nokv_cluster_silent_seconds) > 60
        labels: { severity: warning }
        annotations: { summary: "Nobody has heard of node {{ $labels.node }} for {{ $value | humanizeDuration }}" }
      - alert: NokvRegionWithoutLeader
        expr: max by (region) (nokv_region_serving) == 0
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "No node leads region {{ $labels.region }}", description: "nokv cluster status and nokv cluster events tell." }
