# Tests alerts.yml: promtool test rules alerts-test.yml
# Each series has one value a minute. "5+2x30" begins with 5, and grows by 2 for 30 minutes.
# Each test lists all alerts that have fired in its 30 minutes, so any other alert fails the test.
rule_files:
  - alerts.yml

evaluation_interval: 1m

tests:
  - name: a shop whose handler takes a second and rejects some orders fires no alert
    interval: 1m
    input_series:
      - series: raft_ingress_requests_seconds_count{status="200", waited_for="handler"}
        values: 0+900x30
      - series: raft_ingress_requests_seconds_sum{status="200", waited_for="handler"}
        values: 0+900x30
      - series: raft_ingress_requests_seconds_count{status="500", waited_for="handler"}
        values: 0+50x30
      - series: raft_ingress_requests_seconds_sum{status="500", waited_for="handler"}
        values: 0+50x30
      - series: raft_ingress_requests_seconds_count{status="429", waited_for="handler"}
        values: 0+50x30
      - series: raft_ingress_requests_seconds_sum{status="429", waited_for="handler"}
        values: 0+50x30
      - series: raft_ingress_acceptance_seconds_count
        values: 0+1000x30
      - series: raft_ingress_acceptance_seconds_sum
        values: 0+5x30
      - series: raft_ingress_requests_seconds_count{status="202", waited_for="cluster"}
        values: 0+100x30
      - series: raft_ingress_requests_seconds_sum{status="202", waited_for="cluster"}
        values: 0+1x30
    promql_expr_test:
      - expr: &fired group by (alertname) (count_over_time(ALERTS{alertstate="firing"}[30m]))
        eval_time: 30m
        exp_samples: []

  - name: callers that wait an hour for a workflow, or leave, fire no alert
    interval: 1m
    input_series:
      - series: raft_ingress_requests_seconds_count{status="200", waited_for="handler"}
        values: 0+1x30
      - series: raft_ingress_requests_seconds_sum{status="200", waited_for="handler"}
        values: 0+3600x30
      - series: raft_ingress_requests_seconds_count{status="499", waited_for="handler"}
        values: 0+1x30
      - series: raft_ingress_requests_seconds_sum{status="499", waited_for="handler"}
        values: 0+600x30
      - series: raft_ingress_acceptance_seconds_count
        values: 0+2x30
      - series: raft_ingress_acceptance_seconds_sum
        values: 0+0.01x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples: []

  - name: a healthy node at 79 % of each limit fires no alert
    interval: 1m
    input_series:
      - series: up{job="raft", instance="raft-1"}
        values: 1x30
      - series: raft_leader_known
        values: 1x30
      - series: raft_partition_leader
        values: 1x30
      - series: raft_term
        values: 7x30
      - series: raft_problems
        values: 0x30
      - series: raft_service_failing_calls
        values: 0x30
      - series: raft_service_paused_calls
        values: 0x30
      - series: raft_service_operator_paused_calls
        values: 3x30
      - series: raft_blocked_calls
        values: 0x30
      - series: raft_object_state_used_bytes
        values: 79x30
      - series: raft_object_state_limit_bytes
        values: 100x30
      - series: raft_workflows_full_ratio
        values: 0.79x30
      - series: raft_finished_workflows_full_ratio
        values: 0.79x30
      - series: raft_journals_used_bytes
        values: 79x30
      - series: raft_journals_limit_bytes
        values: 100x30
      - series: raft_journals_stalled
        values: 0x30
      - series: raft_full_ratio
        values: 0.79x30
      - series: raft_idempotency_keys_full_ratio
        values: 0.79x30
      - series: raft_snapshot_archive_up
        values: 1x30
      - series: raft_snapshot_archive_pruned
        values: 1x30
      - series: raft_snapshot_archive_lag_seconds
        values: 60x30
      - series: raft_snapshot_archive_lag_limit_seconds
        values: 120x30
      - series: raft_disk_sync_pending_seconds
        values: 0.01x30
      - series: raft_disk_free_bytes
        values: 21x30
      - series: raft_disk_total_bytes
        values: 100x30
      - series: process_files_open_files{job="raft"}
        values: 79x30
      - series: process_files_max_files{job="raft"}
        values: 100x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples: []

  - name: busy nodes that are scraped ten seconds apart fire no alert
    interval: 1m
    input_series:
      - series: raft_partition_applied_lsn{partition="0", node_name="node-1"}
        values: 0+120000x30
      - series: raft_partition_applied_lsn{partition="0", node_name="node-2"}
        values: 20000+120000x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples: []

  - name: two rolling restarts that stop the leader each time fire no alert
    interval: 1m
    input_series:
      - series: up{job="raft", instance="raft-1"}
        values: 1x1 0 1x4 0 1x21
      - series: up{job="raft", instance="raft-2"}
        values: 1x3 0 1x4 0 1x19
      - series: up{job="raft", instance="raft-3"}
        values: 1x5 0 1x4 0 1x17
      - series: process_start_time_seconds{node_name="node-1"}
        values: 0x1 stale 150x4 stale 510x21
      - series: process_start_time_seconds{node_name="node-2"}
        values: 0x3 stale 270x4 stale 630x19
      - series: process_start_time_seconds{node_name="node-3"}
        values: 0x5 stale 390x4 stale 750x17
      - series: raft_term{node_name="node-1"}
        values: 1 1 stale 2 3 3 4 4 stale 5 6 6 7x18
      - series: raft_term{node_name="node-2"}
        values: 1 1 2 2 stale 3 4 4 5 5 stale 6 7x18
      - series: raft_leader_known{node_name="node-1"}
        values: 1x1 stale 0 1x3 stale 1x21
      - series: raft_leader_known{node_name="node-2"}
        values: 1x3 stale 1x4 stale 1x19
      - series: raft_problems{node_name="node-1"}
        values: 0x1 stale 1 0x3 stale 1 0x20
      - series: raft_ingress_requests_seconds_count{status="200", waited_for="handler"}
        values: 0+100x30
      - series: raft_ingress_requests_seconds_count{status="503", waited_for="handler"}
        values: 0+20x12 240x17
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples: []

  - name: a new node, and a removed node whose target is deleted, fire no alert
    interval: 1m
    input_series:
      - series: up{job="raft", instance="raft-1"}
        values: 1x15 stale
      - series: up{job="raft", instance="raft-2"}
        values: 1x30
      - series: up{job="raft", instance="raft-3"}
        values: 1x30
      - series: up{job="raft", instance="raft-4"}
        values: _x5 1x25
      - series: raft_term{node_name="node-1"}
        values: 40x15 stale
      - series: raft_term{node_name="node-2"}
        values: 40x30
      - series: raft_term{node_name="node-3"}
        values: 40x30
      - series: raft_term{node_name="node-4"}
        values: _x5 0 40x24
      - series: raft_leader_known{node_name="node-1"}
        values: 1x15 stale
      - series: raft_leader_known{node_name="node-2"}
        values: 1x30
      - series: raft_leader_known{node_name="node-3"}
        values: 1x30
      - series: raft_leader_known{node_name="node-4"}
        values: _x5 0 1x24
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples: []

  - name: one node is down
    interval: 1m
    input_series:
      - series: up{job="raft", instance="raft-1"}
        values: 0x30
      - series: up{job="raft", instance="raft-2"}
        values: 1x30
      - series: up{job="raft", instance="raft-3"}
        values: 1x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftNodeDown"}', value: 1}

  - name: two of three nodes are down
    interval: 1m
    input_series:
      - series: up{job="raft", instance="raft-1"}
        values: 0x30
      - series: up{job="raft", instance="raft-2"}
        values: 0x30
      - series: up{job="raft", instance="raft-3"}
        values: 1x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftNodeDown"}', value: 1}
          - {labels: '{alertname="RaftMajorityDown"}', value: 1}

  - name: no node knows a leader
    interval: 1m
    input_series:
      - series: raft_leader_known{node_name="node-1"}
        values: 0x30
      - series: raft_leader_known{node_name="node-2"}
        values: 0x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftNoLeader"}', value: 1}

  - name: one node knows no leader
    interval: 1m
    input_series:
      - series: raft_leader_known{node_name="node-1"}
        values: 0x30
      - series: raft_leader_known{node_name="node-2"}
        values: 1x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftNodeIsolated"}', value: 1}

  - name: one partition has no leader
    interval: 1m
    input_series:
      - series: raft_partition_leader{partition="0"}
        values: 0x30
      - series: raft_partition_leader{partition="1"}
        values: 1x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftPartitionWithoutLeader"}', value: 1}

  - name: a node reports a problem
    interval: 1m
    input_series:
      - series: raft_problems
        values: 1x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftNodeReportsProblem"}', value: 1}

  - name: six elections happen without a restart
    interval: 1m
    input_series:
      - series: raft_term
        values: 1+1x6 7x23
      - series: process_start_time_seconds
        values: 0x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftLeaderChangesOften"}', value: 1}

  - name: a node that keeps crashing causes elections
    interval: 1m
    input_series:
      - series: raft_term
        values: 1+1x30
      - series: process_start_time_seconds
        values: 0+60x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftLeaderChangesOften"}', value: 1}

  - name: the cluster fails 2 % of the requests
    interval: 1m
    input_series:
      - series: raft_ingress_requests_seconds_count{status="200", waited_for="handler"}
        values: 0+98x30
      - series: raft_ingress_requests_seconds_count{status="503", waited_for="cluster"}
        values: 0+2x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftRequestsFail"}', value: 1}

  - name: a node refuses requests
    interval: 1m
    input_series:
      - series: raft_ingress_requests_seconds_count{status="429", waited_for="cluster"}
        values: 0+1x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftOverloaded"}', value: 1}

  - name: the built-in services are slow
    interval: 1m
    input_series:
      - series: raft_ingress_requests_seconds_count{status="200", waited_for="cluster"}
        values: 0+100x30
      - series: raft_ingress_requests_seconds_sum{status="200", waited_for="cluster"}
        values: 0+60x30
      - series: raft_ingress_acceptance_seconds_count
        values: 0+0x30
      - series: raft_ingress_acceptance_seconds_sum
        values: 0+0x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftRequestsSlow"}', value: 1}

  - name: the cluster accepts the calls of handlers slowly
    interval: 1m
    input_series:
      - series: raft_ingress_requests_seconds_count{status="200", waited_for="handler"}
        values: 0+100x30
      - series: raft_ingress_requests_seconds_sum{status="200", waited_for="handler"}
        values: 0+200x30
      - series: raft_ingress_acceptance_seconds_count
        values: 0+100x30
      - series: raft_ingress_acceptance_seconds_sum
        values: 0+60x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftRequestsSlow"}', value: 1}

  - name: calls keep failing
    interval: 1m
    input_series:
      - series: raft_service_failing_calls
        values: 1x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftCallsKeepFailing"}', value: 1}

  - name: calls are paused after failures
    interval: 1m
    input_series:
      - series: raft_service_paused_calls
        values: 1x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftCallsPaused"}', value: 1}

  - name: calls wait at a limit
    interval: 1m
    input_series:
      - series: raft_blocked_calls
        values: 1x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftCallsBlocked"}', value: 1}

  - name: the state of all objects is 80 % full
    interval: 1m
    input_series:
      - series: raft_object_state_used_bytes
        values: 80x30
      - series: raft_object_state_limit_bytes
        values: 100x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftObjectStateNearlyFull"}', value: 1}

  - name: the room for workflows is 80 % full
    interval: 1m
    input_series:
      - series: raft_workflows_full_ratio
        values: 0.8x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftWorkflowsNearlyFull"}', value: 1}

  - name: finished workflows fill 80 % of their part
    interval: 1m
    input_series:
      - series: raft_finished_workflows_full_ratio
        values: 0.8x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftWorkflowsNearlyFull"}', value: 1}

  - name: the journals are 80 % full
    interval: 1m
    input_series:
      - series: raft_journals_used_bytes
        values: 80x30
      - series: raft_journals_limit_bytes
        values: 100x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftJournalsNearlyFull"}', value: 1}

  - name: the journals are stalled
    interval: 1m
    input_series:
      - series: raft_journals_stalled
        values: 1x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftJournalsStalled"}', value: 1}

  - name: a node applies no records of a partition
    interval: 1m
    input_series:
      - series: raft_partition_applied_lsn{partition="0", node_name="node-1"}
        values: 0+1000x30
      - series: raft_partition_applied_lsn{partition="0", node_name="node-2"}
        values: 0x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftNodeFallsBehind"}', value: 1}

  - name: a node applies no entries of the Raft log
    interval: 1m
    input_series:
      - series: raft_commit_index{node_name="node-1"}
        values: 0+1000x30
      - series: raft_applied_index{node_name="node-1"}
        values: 0+1000x30
      - series: raft_applied_index{node_name="node-2"}
        values: 0x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftNodeFallsBehind"}', value: 1}

  - name: uploads fail
    interval: 1m
    input_series:
      - series: raft_snapshot_archive_up
        values: 0x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftSnapshotsNotCopied"}', value: 1}

  - name: uploads lag
    interval: 1m
    input_series:
      - series: raft_snapshot_archive_lag_seconds
        values: 121x30
      - series: raft_snapshot_archive_lag_limit_seconds
        values: 120x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftBackupBehind"}', value: 1}

  - name: old snapshots cannot be deleted
    interval: 1m
    input_series:
      - series: raft_snapshot_archive_pruned
        values: 0x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftSnapshotsNotPruned"}', value: 1}

  - name: a sync does not end
    interval: 1m
    input_series:
      - series: raft_disk_sync_pending_seconds
        values: 11x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftDiskHangs"}', value: 1}

  - name: a disk is 81 % full
    interval: 1m
    input_series:
      - series: raft_disk_free_bytes
        values: 19x30
      - series: raft_disk_total_bytes
        values: 100x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftDiskSpaceLow"}', value: 1}

  - name: a disk is 91 % full
    interval: 1m
    input_series:
      - series: raft_disk_free_bytes
        values: 9x30
      - series: raft_disk_total_bytes
        values: 100x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftDiskSpaceLow"}', value: 1}
          - {labels: '{alertname="RaftDiskNearlyFull"}', value: 1}

  - name: the room for data is 81 % full
    interval: 1m
    input_series:
      - series: raft_full_ratio
        values: 0.81x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftMemoryLow"}', value: 1}

  - name: the room for idempotency keys is 80 % full
    interval: 1m
    input_series:
      - series: raft_idempotency_keys_full_ratio
        values: 0.8x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftIdempotencyKeysNearlyFull"}', value: 1}

  - name: a node uses 81 % of its file descriptors
    interval: 1m
    input_series:
      - series: process_files_open_files{job="raft"}
        values: 81x30
      - series: process_files_max_files{job="raft"}
        values: 100x30
    promql_expr_test:
      - expr: *fired
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftFileDescriptorsLow"}', value: 1}
