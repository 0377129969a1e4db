# Rules for Prometheus. "critical" means that clients are affected, or that data may be lost.
# The commands are those of the program "cluster". alerts-test.yml tests each rule.
groups:
  - name: raft-availability
    rules:
      - alert: RaftNodeDown
        expr: up{job="raft"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer."
          action: "Start the node, or replace its machine. Until then, do not stop another node. If you have removed the node from the cluster, delete its scrape target."

      - alert: RaftMajorityDown
        expr: sum(up{job="raft"}) <= count(up{job="raft"}) / 2
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "A majority of the nodes does not answer. The cluster accepts no writes."
          action: "Start the other nodes. Only if the disks of a majority are lost forever, see 'cluster recover'."

      - alert: RaftNoLeader
        expr: max by (cluster_name) (raft_leader_known) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "No node of {{ $labels.cluster_name }} knows a leader. The cluster accepts no writes."
          action: "Check the network between the nodes, and their logs for the reason why elections fail."

      - alert: RaftNodeIsolated
        expr: raft_leader_known == 0 unless on (cluster_name) max by (cluster_name) (raft_leader_known) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node_name }} knows no leader, but other nodes do."
          action: "Check the network between this node and the others, and the node's log."

      - alert: RaftPartitionWithoutLeader
        expr: max by (cluster_name, partition) (raft_partition_leader) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Partition {{ $labels.partition }} has no leader. Requests for its keys fail."
          action: "Run 'cluster partitions {{ $labels.partition }}'. The nodes' logs say what the partition waits for."

      - alert: RaftNodeReportsProblem
        expr: raft_problems > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node_name }} reports {{ $value }} problems, such as an old certificate or a refused node."
          action: "Run 'cluster doctor'. It says what is wrong and what to do."

      # The rule takes the cluster's highest term, because the term of a new node jumps from 0. It allows
      # one more election for each node that has restarted, because a leader hands over before it stops.
      - alert: RaftLeaderChangesOften
        expr: |
          max by (cluster_name) (raft_term) - min_over_time(max by (cluster_name) (raft_term)[15m:15s])
            > 5 + (
              count by (cluster_name) (changes(process_start_time_seconds[15m]) > 0)
                or 0 * max by (cluster_name) (raft_term)
            )
        labels: {severity: warning}
        annotations:
          summary: "There were about {{ $value | humanize }} elections in 15 minutes."
          action: "Look for slow disks, overloaded machines and packet loss. On a slow network, increase RAFT_ELECTION_TIMEOUT on all nodes."

  - name: raft-requests
    rules:
      # A registered handler chooses its own status and duration, so these rules leave them out.
      - alert: RaftRequestsFail
        expr: |
          sum by (cluster_name) (rate(raft_ingress_requests_seconds_count{status=~"5..", waited_for!="handler"}[5m]))
            / sum by (cluster_name) (rate(raft_ingress_requests_seconds_count[5m])) > 0.01
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of all requests fail."
          action: "If there is another alert, follow that one. Otherwise, read the nodes' logs."

      - alert: RaftOverloaded
        expr: sum by (cluster_name, node_name) (rate(raft_ingress_requests_seconds_count{status="429", waited_for!="handler"}[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node_name }} refuses requests, because it handles too many at once or lacks the memory for them."
          action: "If 'cluster doctor' names a limit, follow its advice. Otherwise, spread the clients over all nodes, or reduce their number of parallel requests."

      # A request that waits for a handler counts with the time until the cluster has accepted its call.
      - alert: RaftRequestsSlow
        expr: |
          sum by (cluster_name) (
            rate(raft_ingress_requests_seconds_sum{waited_for!="handler"}[5m])
              or rate(raft_ingress_acceptance_seconds_sum[5m])
          ) / sum by (cluster_name) (
            rate(raft_ingress_requests_seconds_count{waited_for!="handler"}[5m])
              or rate(raft_ingress_acceptance_seconds_count[5m])
          ) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Requests take {{ $value | humanizeDuration }} on average."
          action: "Compare the nodes' CPU usage and the latency of their disks."

  - name: raft-services
    rules:
      # Every node reports the calls of the whole cluster, so these rules take the maximum.
      - alert: RaftCallsKeepFailing
        expr: max by (cluster_name, service, handler) (raft_service_failing_calls) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} calls of {{ $labels.service }}/{{ $labels.handler }} keep failing."
          action: "'cluster invocations' shows their errors. Start or repair the service before the calls pause."

      - alert: RaftCallsPaused
        expr: max by (cluster_name, service, handler) (raft_service_paused_calls) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} calls of {{ $labels.service }}/{{ $labels.handler }} are paused after failures, and nothing retries them."
          action: "'cluster invocations --status paused' shows their errors. Repair the service, then add --resume to that command."

      - alert: RaftCallsBlocked
        expr: max by (cluster_name) (raft_blocked_calls) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} accepted calls wait, because {{ $labels.cluster_name }} has reached a memory limit."
          action: "'cluster doctor' names the limit and its remedy. The calls continue when there is room."

      - alert: RaftObjectStateNearlyFull
        expr: max by (cluster_name) (raft_object_state_used_bytes / raft_object_state_limit_bytes) >= 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The state of all objects of {{ $labels.cluster_name }} is {{ $value | humanizePercentage }} full. At 100 %, all calls that add state to an object wait."
          action: "'cluster doctor' names the services that hold the room. Delete state that you no longer need, or increase the heap of all nodes, one node at a time."

      - alert: RaftWorkflowsNearlyFull
        expr: max by (cluster_name) (raft_workflows_full_ratio >= 0.8 or raft_finished_workflows_full_ratio >= 0.8)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The workflows of {{ $labels.cluster_name }} have reached {{ $value | humanizePercentage }} of a limit. At 100 %, no workflow starts, or workflows that add state wait."
          action: "'cluster doctor' names the workflows and the remedy. Delete the state of finished ones, or increase the heap of all nodes, one node at a time."

      - alert: RaftJournalsNearlyFull
        expr: max by (cluster_name) (raft_journals_used_bytes / raft_journals_limit_bytes) >= 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The journals of {{ $labels.cluster_name }} are {{ $value | humanizePercentage }} full. At 100 %, new calls get status 429, or 507 if the cluster is full too."
          action: "'journals' in GET /health names the handlers that hold the room. Let their calls end, or increase the heap of all nodes."

      - alert: RaftJournalsStalled
        expr: max by (cluster_name) (raft_journals_stalled) > 0
        labels: {severity: critical}
        annotations:
          summary: "The journals of {{ $labels.cluster_name }} are full, and hardly any call ends. New calls get status 429, or 507 if the cluster is full too."
          action: "'cluster doctor' says what the calls wait for. Let them continue, kill them, or increase the heap of all nodes."

  - name: raft-data
    rules:
      # Prometheus scrapes the nodes at different moments. Without the offset, the records between two
      # scrapes of a busy cluster would count as a lag.
      - alert: RaftNodeFallsBehind
        expr: |
          max by (cluster_name, partition) (raft_partition_applied_lsn offset 1m)
            - on (cluster_name, partition) group_right raft_partition_applied_lsn > 10000
          or max by (cluster_name) (raft_commit_index offset 1m)
            - on (cluster_name) group_right raft_applied_index > 10000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node_name }} is at least {{ $value }} log records behind."
          action: "Check the disk and the network of this node. Until it has caught up, do not stop another node."

      - alert: RaftSnapshotsNotCopied
        expr: raft_snapshot_archive_up == 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node_name }} cannot upload snapshots to the S3 store."
          action: "GET /health on the admin port of this node shows the reason as archive.problem. Until this is solved, a lost cluster can only be restored to the newest snapshot in the store."

      - alert: RaftBackupBehind
        expr: raft_snapshot_archive_lag_seconds > raft_snapshot_archive_lag_limit_seconds
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node_name }} reports that the oldest write which the S3 store lacks is {{ $value | humanizeDuration }} old."
          action: "'cluster doctor' shows the reason. If all disks fail, that write and all later ones are lost."

      - alert: RaftSnapshotsNotPruned
        expr: raft_snapshot_archive_pruned == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node_name }} cannot delete old snapshots, so the bucket keeps growing."
          action: "Allow the key to delete objects below the prefix. GET /health on this node shows the reason as archive.prune_problem."

  - name: raft-resources
    rules:
      - alert: RaftDiskHangs
        expr: raft_disk_sync_pending_seconds > 10
        labels: {severity: critical}
        annotations:
          summary: "A sync on {{ $labels.node_name }} has not ended after {{ $value | humanizeDuration }}. The node stores nothing."
          action: "Check the disk of this node, or replace its machine. Until then, do not stop another node."

      - alert: RaftDiskSpaceLow
        expr: raft_disk_free_bytes / raft_disk_total_bytes < 0.2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Only {{ $value | humanizePercentage }} of the disk of {{ $labels.node_name }} are free."
          action: "Delete other files, or enlarge the disk. A node with a full disk stops."

      - alert: RaftDiskNearlyFull
        expr: raft_disk_free_bytes / raft_disk_total_bytes < 0.1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Only {{ $value | humanizePercentage }} of the disk of {{ $labels.node_name }} are free. If it fills up, the node stops."
          action: "Delete other files, or enlarge the disk. No data is lost if the node stops."

      - alert: RaftMemoryLow
        expr: max by (cluster_name) (raft_full_ratio) > 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The memory of {{ $labels.cluster_name }} is {{ $value | humanizePercentage }} full. At 100 % it accepts no more data."
          action: "Delete data, or increase the heap and the memory limit of all nodes, one node at a time."

      - alert: RaftIdempotencyKeysNearlyFull
        expr: max by (cluster_name) (raft_idempotency_keys_full_ratio) >= 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The room for idempotency keys of {{ $labels.cluster_name }} is {{ $value | humanizePercentage }} full. At 100 %, new calls with a key get status 429."
          action: "Shorten 'idempotency-retention' or increase the heap of all nodes, one node at a time."

      - alert: RaftFileDescriptorsLow
        expr: process_files_open_files{job="raft"} / process_files_max_files > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node_name }} uses {{ $value | humanizePercentage }} of its file descriptors."
          action: "Increase the limit (ulimit -n), and check which clients open so many connections."
