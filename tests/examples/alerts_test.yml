# Prometheus itself tries the alerts: promtool test rules tests/examples/alerts_test.yml
# promtool is in Debian's package prometheus.
rule_files:
  - ../../examples/prometheus/alerts.yml
tests:
  - name: a healthy cluster fires nothing, also after a rolling restart
    interval: 1m
    input_series:
      - {series: 'up{job="nameraft"}', values: 1x30}
      - {series: 'jfs_serving', values: 1x30}
      - {series: 'jfs_raft_recovering', values: 0x30}
      - {series: 'jfs_state_damaged', values: 0x30}
      - {series: 'jfs_raft_follower_behind', values: 50x30}
      - {series: 'jfs_peer_connected', values: 1x30}
      - {series: 'jfs_raft_term', values: 1x20 2 3 4x10}
      - {series: 'jfs_turn_seconds_count', values: 0+1000x30}
      - {series: 'jfs_turn_seconds_bucket{le="0.3"}', values: 0+1000x30}
      - {series: 'jfs_write_seconds_bucket{le="0.512"}', values: 0+999x30}
      - {series: 'jfs_write_seconds_bucket{le="2.048"}', values: 0+1000x30}
      - {series: 'jfs_write_seconds_bucket{le="+Inf"}', values: 0+1000x30}
      - {series: 'jfs_disk_low', values: 0x30}
      - {series: 'jfs_fs_snapshot_schedule_overdue_seconds', values: 1x30}
      - {series: 'jfs_fs_snapshot_unstored_files', values: 0x20 3 0x9}
      - {series: 'jfs_pending_objects_overdue', values: 0x20 3 0x9}
      - {series: 'jfs_data_servers_known', values: 1x30}
      - {series: 'jfs_data_servers_live', values: 2x30}
      - {series: 'jfs_data_servers_dead', values: 0x30}
      - {series: 'jfs_data_servers_capacity_bytes', values: 100x30}
      - {series: 'jfs_data_servers_remaining_bytes', values: 50x30}
      - {series: 'jfs_data_servers_unhealthy', values: 0x30}
      - {series: 'jfs_data_servers_lost_and_found', values: 0x30}
      - {series: 'jfs_missing_blocks', values: 0x30}
      - {series: 'jfs_corrupt_blocks', values: 0x30}
      - {series: 'jfs_incomplete_blocks', values: 0x30}
      - {series: 'jfs_store_readable{volume="1"}', values: 1x30}
      - {series: 'jfs_store_writable{volume="1"}', values: 1x30}
      - {series: 'jfs_store_role{volume="1"}', values: 1x30}
      - {series: 'jfs_mirror_lag_mutations', values: 5x30}
      - {series: 'jfs_mirror_appends', values: 0+9x30}
      - {series: 'jfs_mirror_stale', values: 0x30}
      - {series: 'jfs_mirror_stopped', values: 0x30}
      - {series: 'jfs_rehearsal_success_timestamp_seconds', values: 0x30}
      - {series: 'jfs_recovery_state', values: 2x30}
      - {series: 'jfs_audit_dropped_lines', values: 0x30}
    promql_expr_test:
      - expr: ALERTS
        eval_time: 30m
        exp_samples: []
  - name: a sick cluster with a leader fires all other alerts
    interval: 1m
    input_series:
      - {series: 'up{job="nameraft"}', values: 0x30}
      - {series: 'jfs_serving', values: 1x30}
      - {series: 'jfs_raft_recovering', values: 1x30}
      - {series: 'jfs_state_damaged', values: 1x30}
      - {series: 'jfs_raft_follower_behind', values: 20000x30}
      - {series: 'jfs_peer_connected', values: 0x30}
      - {series: 'jfs_raft_term', values: 1+1x30}
      - {series: 'jfs_turn_seconds_count', values: 0+1000x30}
      - {series: 'jfs_turn_seconds_bucket{le="0.3"}', values: 0+990x30}
      - {series: 'jfs_write_seconds_bucket{le="0.512"}', values: 0+900x30}
      - {series: 'jfs_write_seconds_bucket{le="2.048"}', values: 0+1000x30}
      - {series: 'jfs_write_seconds_bucket{le="+Inf"}', values: 0+1000x30}
      - {series: 'jfs_disk_low', values: 1x30}
      - {series: 'jfs_fs_snapshot_schedule_overdue_seconds', values: 0+60x30}
      - {series: 'jfs_fs_snapshot_unstored_files', values: 1x30}
      - {series: 'jfs_pending_objects_overdue', values: 1x30}
      - {series: 'jfs_data_servers_known', values: 1x30}
      - {series: 'jfs_data_servers_live', values: 0x30}
      - {series: 'jfs_data_servers_dead', values: 1x30}
      - {series: 'jfs_data_servers_capacity_bytes', values: 100x30}
      - {series: 'jfs_data_servers_remaining_bytes', values: 5x30}
      - {series: 'jfs_data_servers_unhealthy', values: 1x30}
      - {series: 'jfs_data_servers_lost_and_found', values: 1x30}
      - {series: 'jfs_missing_blocks', values: 0x30}
      - {series: 'jfs_corrupt_blocks', values: 1x30}
      - {series: 'jfs_incomplete_blocks', values: 1x30}
      - {series: 'jfs_store_readable{volume="1"}', values: 0x30}
      - {series: 'jfs_store_writable{volume="1"}', values: 0x30}
      - {series: 'jfs_store_role{volume="1"}', values: 2x30}
      - {series: 'jfs_store_readable{volume="2"}', values: 1x30}
      - {series: 'jfs_store_writable{volume="2"}', values: 0x30}
      - {series: 'jfs_store_role{volume="2"}', values: 3x30}
      - {series: 'jfs_mirror_lag_mutations', values: 5+5x30}
      - {series: 'jfs_mirror_appends', values: 7x30}
      - {series: 'jfs_mirror_stale', values: 1x30}
      - {series: 'jfs_mirror_stopped', values: 1x30}
      - {series: 'jfs_rehearsal_success_timestamp_seconds', values: -100000x30}
      - {series: 'jfs_recovery_state', values: 3x30}
      - {series: 'jfs_audit_dropped_lines', values: 0+1x30}
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{value: 30}]
  - name: no leader
    interval: 1m
    input_series:
      - {series: 'jfs_serving', values: 0x30}
    promql_expr_test:
      - expr: count(ALERTS{alertname="NoLeaderServes", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{value: 1}]
