# Alert rules for malla. Each description explains the problem and what to do.
groups:
  - name: malla
    rules:
      - alert: MallaNodeDown
        expr: up{job="malla"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} is not responding"
          description: "The mesh keeps working, and after a while copies the node's files to other nodes. Restart the node with its data, or replace it."

      - alert: MallaNodesDead
        expr: max(malla_nodes_dead{job="malla"} and malla_leader == 1) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "nodes that the leader cannot reach: {{ $value }}"
          description: "`malla nodes` shows which. Restart or replace them. If they are running, check the network between the nodes."

      - alert: MallaAttemptsLost
        expr: sum(increase(malla_attempts_lost_total{job="malla", cause!="moved"}[15m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "nodes keep dying or stalling while they convert"
          description: "Their tasks start again, so conversions take longer. A job's log names the nodes. Check whether they run out of memory."

      - alert: MallaNoMajority
        expr: sum(up{job="malla"}) <= count(up{job="malla"}) / 2
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "at least half of the nodes are offline"
          description: "Without a majority, the mesh is read-only. Start the missing nodes before you do anything else."

      - alert: MallaNotReady
        expr: malla_ready{job="malla"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} is responding, but cannot accept changes"
          description: "It cannot reach a majority of the voters. Check the network between the nodes: TCP and UDP on the --gossip port, and TCP on the --peer port."

      - alert: MallaClockOff
        expr: malla_clock_off{job="malla"} == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the clock of {{ $labels.node }} is wrong"
          description: "Sessions and links may expire too early or too late on this node. Enable NTP on its machine."

      - alert: MallaElections
        expr: sum(increase(raft_state_candidate{job="malla"}[10m])) > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the mesh keeps holding leader elections"
          description: "The network between the nodes is losing packets, or the machines are too busy to respond in time. Check the CPU load and the nodes' logs."

      - alert: MallaSlowCommits
        expr: max by (node) (raft_commitTime{job="malla", quantile="0.99"}) > 500
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "changes take {{ $value | humanize }} ms to commit on {{ $labels.node }}"
          description: "The usual cause is a data directory on a slow disk, on the leader or on most voters."

      - alert: MallaConversionsFail
        expr: >
          sum(increase(worker_conversions_done_total{job="malla", status="failed"}[30m])) > 5 and
          sum(increase(worker_conversions_done_total{job="malla", status="failed"}[30m])) >
          sum(increase(worker_conversions_done_total{job="malla", status="success"}[30m]))
        labels: {severity: warning}
        annotations:
          summary: "more conversions fail than succeed"
          description: "FFmpeg's errors are in the nodes' logs. If all failures are on one node, drain it."

      - alert: MallaQueueWaits
        expr: max(malla_queue_age_seconds{job="malla"}) > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "a conversion has waited for {{ $value | humanizeDuration }}"
          description: "There are more conversions than slots, or no node is converting. Check the Worker Performance dashboard. Adding nodes helps immediately."

      - alert: MallaServerErrors
        expr: >
          sum by (node) (rate(malla_http_request_duration_seconds_count{job="malla", code=~"5.."}[5m])) /
          sum by (node) (rate(malla_http_request_duration_seconds_count{job="malla"}[5m])) > 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} answers {{ $value | humanizePercentage }} of requests with a server error"
          description: "503: no majority, or too few of the nodes that store a file are online. 507: out of storage. 500: an internal error; search the log for the request id to find the cause."

      - alert: MallaDiskAlmostFull
        expr: malla_disk_room_bytes{job="malla"} / malla_disk_size_bytes{job="malla"} < 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "the disk of {{ $labels.node }} has {{ $value | humanizePercentage }} free, not counting the reserve"
          description: "When it is full, the node accepts no more chunks, and files go to the other nodes. Add a disk or a node, or ask users to empty their trash."

      - alert: MallaCopiesLacked
        expr: max(malla_copies_lacked{job="malla"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "missing copies per file: {{ $value }}"
          description: "Too few nodes can store files: some are offline, full or failing, and the others already hold all the copies they can. `malla nodes` shows which. Bring them back, or add a node."

      - alert: MallaRepairStands
        expr: malla_repair_left_chunks{job="malla"} > 0 and changes(malla_repair_left_chunks{job="malla"}[1h]) == 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} has {{ $value }} chunks to copy, and has copied none for an hour"
          description: "No reachable node has them, or there is no free space. Start nodes that are down: one of them may have the only copy. The node's log lists what is missing."

      - alert: MallaDiskBroken
        expr: malla_disk_broken{job="malla"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "the disk of {{ $labels.node }} is failing or read-only"
          description: "The node accepts no chunks, and after a minute the other nodes copy its data. The error is in the node's log. The disk is used again automatically once it is writable."

      - alert: MallaLogHalted
        expr: malla_log_halted{job="malla"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} cannot write its Raft log"
          description: "The node serves existing files but accepts no changes. If this affects at least half of the voters, the whole mesh is read-only. Free up space or replace the disk; the node recovers automatically once the disk is writable. If a write hangs, restart the machine."

      - alert: MallaLogLow
        expr: malla_log_low{job="malla"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} is low on space for its Raft log"
          description: "It hands its vote to a node with enough space, if there is one. Free up space on the file system of its data directory."

      - alert: MallaChunksDamaged
        expr: increase(malla_chunks_damaged_total{job="malla"}[1d]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanize }} corrupt chunks on the disk of {{ $labels.node }} in a day"
          description: "They were moved to blobs/quarantine and restored from another node (malla_chunks_healed_total). If there are more than a few, replace the disk."

      - alert: MallaCertificateEnds
        expr: malla_certificate_expires_timestamp_seconds{job="malla"} > 0 < time() + 7 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "the certificate of {{ $labels.node }} expires within a week"
          description: "Browsers will then refuse HTTPS connections to it. Renew the files given in --tls-cert and --tls-key; the node reloads them without a restart. If you use --tls-domain, or have already renewed the files, check the nodes' logs for the cause."

      - alert: MallaScrubLate
        expr: malla_scrub_late{job="malla"} == 1
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} cannot check its whole disk within --scrub-every"
          description: "The disk holds more than scrubbing is allowed to read in that time. Increase --scrub-every, or spread the data over more nodes."

      - alert: MallaUploadsWaiting
        expr: malla_waiting_uploads{job="malla"} - malla_refused_uploads{job="malla"} > 0
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "uploads have been waiting to sync on {{ $labels.node }} for six hours"
          description: "No other node has them, and backups leave them out. Restore the node's connection, or run malla waiting --all to see why they wait."

      - alert: MallaUploadsRefused
        expr: malla_refused_uploads{job="malla"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} refused uploads are only on {{ $labels.node }}"
          description: "They are not in the library. Run malla waiting --all to see why, then retry, download or discard them."
