# Tests that each alert fires: promtool test rules alerts_test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m # a healthy mesh
    input_series:
      - {series: 'up{job="malla", node="a"}', values: 1x90}
      - {series: 'up{job="malla", node="b"}', values: 1x90}
      - {series: 'malla_ready{job="malla", node="a"}', values: 1x90}
      - {series: 'malla_disk_room_bytes{job="malla", node="a"}', values: 500x90}
      - {series: 'malla_disk_size_bytes{job="malla", node="a"}', values: 1000x90}
      - {series: 'malla_copies_lacked{job="malla", node="a"}', values: 0x90}
      - {series: 'malla_repair_left_chunks{job="malla", node="a"}', values: 900-10x90}
      - {series: 'malla_queue_age_seconds{job="malla", node="a"}', values: 0 60 120 0x87}
      - {series: 'raft_state_candidate{job="malla", node="a"}', values: 0 1x89}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 85m

  - interval: 1m # one of three nodes is down
    input_series:
      - {series: 'up{job="malla", node="a"}', values: 0x5}
      - {series: 'up{job="malla", node="b"}', values: 1x5}
      - {series: 'up{job="malla", node="c"}', values: 1x5}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="MallaNodeDown"}', value: 1}

  - interval: 1m # two of three nodes are down
    input_series:
      - {series: 'up{job="malla", node="a"}', values: 0x5}
      - {series: 'up{job="malla", node="b"}', values: 0x5}
      - {series: 'up{job="malla", node="c"}', values: 1x5}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="MallaNodeDown"}', value: 2}
          - {labels: '{alertname="MallaNoMajority"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'malla_ready{job="malla", node="a"}', values: 0x5}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="MallaNotReady"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'malla_clock_off{job="malla", node="a"}', values: 1x15}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="MallaClockOff"}', value: 1}

  - interval: 1m # one election per minute on each of two nodes
    input_series:
      - {series: 'raft_state_candidate{job="malla", node="a"}', values: 0+1x20}
      - {series: 'raft_state_candidate{job="malla", node="b"}', values: 0+1x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="MallaElections"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'raft_commitTime{job="malla", node="a", quantile="0.99"}', values: 900x15}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="MallaSlowCommits"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'worker_conversions_done_total{job="malla", node="a", status="failed"}', values: 0+1x20}
      - {series: 'worker_conversions_done_total{job="malla", node="a", status="success"}', values: 0x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="MallaConversionsFail"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'malla_queue_age_seconds{job="malla", node="a"}', values: 3600+60x10}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="MallaQueueWaits"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'malla_http_request_duration_seconds_count{job="malla", node="a", code="200"}', values: 0+90x15}
      - {series: 'malla_http_request_duration_seconds_count{job="malla", node="a", code="503"}', values: 0+10x15}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="MallaServerErrors"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'malla_disk_room_bytes{job="malla", node="a"}', values: 90x20}
      - {series: 'malla_disk_size_bytes{job="malla", node="a"}', values: 1000x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="MallaDiskAlmostFull"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'malla_copies_lacked{job="malla", node="a"}', values: 1x20}
      - {series: 'malla_copies_lacked{job="malla", node="b"}', values: 1x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="MallaCopiesLacked"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'malla_repair_left_chunks{job="malla", node="a"}', values: 7x130}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 125m
        exp_samples:
          - {labels: '{alertname="MallaRepairStands"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'malla_disk_broken{job="malla", node="a"}', values: 1x5}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="MallaDiskBroken"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'malla_log_halted{job="malla", node="a"}', values: 1x5}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="MallaLogHalted"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'malla_log_low{job="malla", node="a"}', values: 1x10}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="MallaLogLow"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'malla_chunks_damaged_total{job="malla", node="a"}', values: 0 0 2x5}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="MallaChunksDamaged"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'malla_certificate_expires_timestamp_seconds{job="malla", node="a"}', values: 300000x70}
      - {series: 'malla_certificate_expires_timestamp_seconds{job="malla", node="b"}', values: 900000x70}
      - {series: 'malla_certificate_expires_timestamp_seconds{job="malla", node="c"}', values: 0x70}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - {labels: '{alertname="MallaCertificateEnds"}', value: 1}

  - interval: 5m
    input_series:
      - {series: 'malla_scrub_late{job="malla", node="a"}', values: 1x300}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25h
        exp_samples:
          - {labels: '{alertname="MallaScrubLate"}', value: 1}

  - interval: 5m
    input_series:
      - {series: 'malla_waiting_uploads{job="malla", node="a"}', values: 2x90}
      - {series: 'malla_refused_uploads{job="malla", node="a"}', values: 0x90}
      - {series: 'malla_waiting_uploads{job="malla", node="b"}', values: 1x90}
      - {series: 'malla_refused_uploads{job="malla", node="b"}', values: 1x90}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 7h
        exp_samples:
          - {labels: '{alertname="MallaUploadsWaiting"}', value: 1}
          - {labels: '{alertname="MallaUploadsRefused"}', value: 1}

  - interval: 1m # c is cut off and loses its tasks once; its own view does not count
    input_series:
      - {series: 'malla_leader{job="malla", node="a"}', values: 1x40}
      - {series: 'malla_leader{job="malla", node="c"}', values: 0x40}
      - {series: 'malla_nodes_dead{job="malla", node="a"}', values: 1x40}
      - {series: 'malla_nodes_dead{job="malla", node="c"}', values: 2x40}
      - {series: 'malla_attempts_lost_total{job="malla", node="a", cause="lost"}', values: 0 16x39}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="MallaNodesDead"}', value: 1}

  - interval: 1m # attempts keep getting lost, while the leader restarts and another takes over
    input_series:
      - {series: 'malla_attempts_lost_total{job="malla", node="a", cause="lost"}', values: 0+1x10 0x30}
      - {series: 'malla_attempts_lost_total{job="malla", node="b", cause="lost"}', values: 0x10 1+1x30}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="MallaAttemptsLost"}', value: 1}
