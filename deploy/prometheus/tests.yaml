# Run by `promtool test rules deploy/prometheus/tests.yaml`. Each alert has a case in which it fires and one in which it is silent.
# `a+bxn` counts up: `0+1x3` is 0 1 2 3, `1x3` is 1 1 1 1, `_` is a failed scrape.
rule_files: [rules.yaml]
evaluation_interval: 1m

tests:
  - name: all three nodes serve, and nothing fires
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x90' }
      - { series: 'up{job="holdfast", instance="b"}', values: '1x90' }
      - { series: 'up{job="holdfast", instance="c"}', values: '1x90' }
      - { series: 'holdfast_voters{job="holdfast", instance="a"}', values: '3x90' }
      - { series: 'holdfast_has_leader{job="holdfast", instance="a"}', values: '1x90' }
      - { series: 'holdfast_leader_changes_total{job="holdfast", instance="a"}', values: '1x90' }
      - { series: 'holdfast_proposals_failed_total{job="holdfast", instance="a"}', values: '0+1x90' }
      - { series: 'holdfast_peer_round_trip_seconds_bucket{job="holdfast", instance="a", peer="2", le="0.1"}', values: '0+60x90' }
      - { series: 'holdfast_peer_round_trip_seconds_bucket{job="holdfast", instance="a", peer="2", le="+Inf"}', values: '0+60x90' }
      - { series: 'holdfast_log_sync_seconds_bucket{job="holdfast", instance="a", le="0.1"}', values: '0+60x90' }
      - { series: 'holdfast_log_sync_seconds_bucket{job="holdfast", instance="a", le="+Inf"}', values: '0+60x90' }
      - { series: 'holdfast_proposal_seconds_bucket{job="holdfast", instance="a", le="0.1"}', values: '0+60x90' }
      - { series: 'holdfast_proposal_seconds_bucket{job="holdfast", instance="a", le="+Inf"}', values: '0+60x90' }
      - { series: 'holdfast_peer_lag_entries{job="holdfast", instance="a", peer="2"}', values: '12x90' }
      - { series: 'holdfast_fault{job="holdfast", instance="a"}', values: '0x90' }
      - { series: 'holdfast_disk_free_bytes{job="holdfast", instance="a"}', values: '50000000000x90' }
      - { series: 'holdfast_disk_bytes{job="holdfast", instance="a"}', values: '200000000000x90' }
      - { series: 'holdfast_open_files{job="holdfast", instance="a"}', values: '900x90' }
      - { series: 'holdfast_open_files_max{job="holdfast", instance="a"}', values: '65536x90' }
      - { series: 'holdfast_is_leader{job="holdfast", instance="a"}', values: '1x90' }
      - { series: 'holdfast_clock_agreed{job="holdfast", instance="a"}', values: '1x90' }
      - { series: 'holdfast_clock_offset_seconds{job="holdfast", instance="a", peer="2"}', values: '0.01x90' }
      - { series: 'holdfast_tls_certificate_not_after_seconds{job="holdfast", instance="a"}', values: '8640000x90' }
      - { series: 'holdfast_http_certificate_not_after_seconds{job="holdfast", instance="a"}', values: '8640000x90' }
      - { series: 'holdfast_invariants_violated{job="holdfast", instance="a"}', values: '0x90' }
      - { series: 'holdfast_lock_expiry_lag_seconds{job="holdfast", instance="a"}', values: '1x90' }
      # Somebody always pays, and payments come to their end.
      - { series: 'holdfast_payments_open{job="holdfast", instance="a"}', values: '5x90' }
      - { series: 'holdfast_payments_by_status{job="holdfast", instance="a", status="captured"}', values: '0+7x90' }
      - { series: 'holdfast_payments_by_status{job="holdfast", instance="a", status="capture_failed"}', values: '2x90' }
      - { series: 'holdfast_events_waiting{job="holdfast", instance="a"}', values: '40x90' }
      - { series: 'holdfast_consumer_waiting{job="holdfast", instance="a", consumer="payments"}', values: '3x90' }
      - { series: 'holdfast_relay_errors_total{job="holdfast", instance="a"}', values: '1x90' }
      - { series: 'up{job="holdfast-services", instance="n"}', values: '1x90' }
      # One email had to wait for a moment.
      - { series: 'holdfast_mails_total{job="holdfast-services", template="confirmed", outcome="later"}', values: '0x75 1x15' }
      - { series: 'holdfast_mails_total{job="holdfast-services", template="confirmed", outcome="sent"}', values: '0+7x90' }
      # One of last week.
      - { series: 'holdfast_dead_letters_total{job="holdfast-services", consumer="notifications"}', values: '1x90' }
      - { series: 'holdfast_backup_timestamp_seconds{job="holdfast", instance="a"}', values: '60x90' }
      - { series: 'holdfast_backup_drill_holds{job="holdfast", instance="a"}', values: '1x90' }
      - { series: 'holdfast_backups_failed_total{job="holdfast", instance="a"}', values: '0x90' }
      - { series: 'holdfast_backup_running_seconds{job="holdfast", instance="a"}', values: '600x90' }
      - { series: 'holdfast_http_requests_total{job="holdfast", instance="a", status="200"}', values: '0+600x90' }
      - { series: 'holdfast_http_requests_total{job="holdfast", instance="a", status="503"}', values: '0+1x90' }
    # `absent` and the others are empty together.
    promql_expr_test:
      - { expr: 'count(ALERTS)', eval_time: 80m, exp_samples: [] }

  - name: all nodes are down
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x5 0x10' }
      - { series: 'up{job="holdfast", instance="b"}', values: '1x5 0x10' }
      - { series: 'up{job="holdfast", instance="c"}', values: '1x5 0x10' }
    promql_expr_test: &down
      - expr: 'count by (alertname) (ALERTS{alertname="HoldfastDown", alertstate="firing"})'
        eval_time: 10m
        exp_samples: [{ labels: '{alertname="HoldfastDown"}', value: 1 }]

  - name: discovery lists no node any more
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x2 stale' }
    promql_expr_test: *down

  - name: one node is down, one is gone from discovery
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x20' }
      - { series: 'up{job="holdfast", instance="b"}', values: '1x2 0x18' }
      - { series: 'up{job="holdfast", instance="c"}', values: '1x2 stale' }
      - { series: 'holdfast_voters{job="holdfast", instance="a"}', values: '3x20' }
      - { series: 'holdfast_has_leader{job="holdfast", instance="a"}', values: '1x2 0x18' }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="HoldfastMembersDown"}', value: 1 }
          - { labels: '{alertname="HoldfastMemberMissing"}', value: 1 }
          - { labels: '{alertname="HoldfastInsufficientMembers"}', value: 1 }
          - { labels: '{alertname="HoldfastNoLeader"}', value: 1 }

  - name: a cluster in trouble
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x90' }
      - { series: 'holdfast_leader_changes_total{job="holdfast", instance="a"}', values: '0+1x90' }
      - { series: 'holdfast_proposals_failed_total{job="holdfast", instance="a"}', values: '0+600x90' }
      - { series: 'holdfast_peer_round_trip_seconds_bucket{job="holdfast", instance="a", peer="2", le="0.1"}', values: '0x90' }
      - { series: 'holdfast_peer_round_trip_seconds_bucket{job="holdfast", instance="a", peer="2", le="1"}', values: '0+60x90' }
      - { series: 'holdfast_peer_round_trip_seconds_bucket{job="holdfast", instance="a", peer="2", le="+Inf"}', values: '0+60x90' }
      - { series: 'holdfast_log_sync_seconds_bucket{job="holdfast", instance="a", le="0.5"}', values: '0x90' }
      - { series: 'holdfast_log_sync_seconds_bucket{job="holdfast", instance="a", le="2"}', values: '0+60x90' }
      - { series: 'holdfast_log_sync_seconds_bucket{job="holdfast", instance="a", le="+Inf"}', values: '0+60x90' }
      - { series: 'holdfast_proposal_seconds_bucket{job="holdfast", instance="a", le="0.25"}', values: '0x90' }
      - { series: 'holdfast_proposal_seconds_bucket{job="holdfast", instance="a", le="2"}', values: '0+60x90' }
      - { series: 'holdfast_proposal_seconds_bucket{job="holdfast", instance="a", le="+Inf"}', values: '0+60x90' }
      - { series: 'holdfast_peer_lag_entries{job="holdfast", instance="a", peer="2"}', values: '50000x90' }
      - { series: 'holdfast_fault{job="holdfast", instance="a"}', values: '1x90' }
      - { series: 'holdfast_is_leader{job="holdfast", instance="a"}', values: '1x90' }
      - { series: 'holdfast_clock_agreed{job="holdfast", instance="a"}', values: '0x90' }
      - { series: 'holdfast_clock_offset_seconds{job="holdfast", instance="a", peer="2"}', values: '-3x90' }
      - { series: 'holdfast_tls_certificate_not_after_seconds{job="holdfast", instance="a"}', values: '80000x90' }
      - { series: 'holdfast_http_certificate_not_after_seconds{job="holdfast", instance="a"}', values: '80000x90' }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 80m
        exp_samples:
          - { labels: '{alertname="HoldfastHighNumberOfLeaderChanges"}', value: 1 }
          - { labels: '{alertname="HoldfastHighNumberOfFailedProposals"}', value: 1 }
          - { labels: '{alertname="HoldfastMemberCommunicationSlow"}', value: 1 }
          - { labels: '{alertname="HoldfastHighSyncDurations"}', value: 1 }
          - { labels: '{alertname="HoldfastHighProposalDurations"}', value: 1 }
          - { labels: '{alertname="HoldfastMemberLags"}', value: 1 }
          - { labels: '{alertname="HoldfastFault"}', value: 1 }
          - { labels: '{alertname="HoldfastClocksDisagree"}', value: 1 }
          - { labels: '{alertname="HoldfastClockOff"}', value: 1 }
          - { labels: '{alertname="HoldfastCertificateExpiry"}', value: 2 }
          - { labels: '{alertname="HoldfastPublicCertificateExpiry"}', value: 1 }

  - name: a disk hangs, a snapshot and entries do not arrive, a service is down, and a second cluster has begun; then all of it ends
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x20' }
      - { series: 'holdfast_problems{job="holdfast", instance="a", kind="disk_hangs"}', values: '1x10 0x9' }
      - { series: 'holdfast_problems{job="holdfast", instance="a", kind="snapshot_fails"}', values: '1x10 0x9' }
      - { series: 'holdfast_problems{job="holdfast", instance="a", kind="second_cluster"}', values: '1x10 0x9' }
      - { series: 'holdfast_problems{job="holdfast", instance="a", kind="replication_stalls"}', values: '1x10 0x9' }
      - { series: 'holdfast_problems{job="holdfast", instance="a", kind="payments_down"}', values: '1x10 0x9' }
      - { series: 'holdfast_problems{job="holdfast", instance="a", kind="voters_missing"}', values: '1x10 0x9' }
      - { series: 'holdfast_problems{job="holdfast", instance="a", kind="draining"}', values: '1x20' }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="HoldfastDiskHangs"}', value: 1 }
          - { labels: '{alertname="HoldfastSnapshotTransferFails"}', value: 1 }
          - { labels: '{alertname="HoldfastSecondCluster"}', value: 1 }
          - { labels: '{alertname="HoldfastReplicationStalls"}', value: 1 }
          - { labels: '{alertname="HoldfastProblem"}', value: 1 }
          - { labels: '{alertname="HoldfastSpareMissing"}', value: 1 }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 15m
        exp_samples: []

  - name: a full disk, and too many open files
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x20' }
      - { series: 'holdfast_disk_free_bytes{job="holdfast", instance="a"}', values: '9000000000x20' }
      - { series: 'holdfast_disk_bytes{job="holdfast", instance="a"}', values: '200000000000x20' }
      - { series: 'holdfast_open_files{job="holdfast", instance="a"}', values: '1000x20' }
      - { series: 'holdfast_open_files_max{job="holdfast", instance="a"}', values: '1024x20' }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="HoldfastDiskFull"}', value: 1 }
          - { labels: '{alertname="HoldfastOpenFiles"}', value: 1 }

  - name: a sale in trouble
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x90' }
      - { series: 'holdfast_invariants_violated{job="holdfast", instance="a"}', values: '1x90' }
      - { series: 'holdfast_is_leader{job="holdfast", instance="a"}', values: '1x90' }
      - { series: 'holdfast_lock_expiry_lag_seconds{job="holdfast", instance="a"}', values: '60x90' }
      # Ticks and sign-ups go on; the payments do not move.
      - { series: 'holdfast_commands_total{job="holdfast", instance="a", outcome="done"}', values: '0+60x90' }
      - { series: 'holdfast_payments_open{job="holdfast", instance="a"}', values: '1x90' }
      - { series: 'holdfast_payments_by_status{job="holdfast", instance="a", status="pending"}', values: '1x90' }
      - { series: 'holdfast_payments_steps_total{job="holdfast-services", step="capture", outcome="fault"}', values: '0+4x90' }
      - { series: 'holdfast_payments_steps_total{job="holdfast-services", step="capture", outcome="waits"}', values: '9x90' }
      - { series: 'holdfast_events_waiting{job="holdfast", instance="a"}', values: '200000x90' }
      - { series: 'holdfast_consumer_waiting{job="holdfast", instance="a", consumer="payments"}', values: '20000x90' }
      - { series: 'holdfast_relay_errors_total{job="holdfast", instance="a"}', values: '0+60x90' }
      - { series: 'holdfast_http_requests_total{job="holdfast", instance="a", status="200"}', values: '0+600x90' }
      - { series: 'holdfast_http_requests_total{job="holdfast", instance="a", status="503"}', values: '0+60x90' }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 80m
        exp_samples:
          - { labels: '{alertname="HoldfastInvariantsViolated"}', value: 1 }
          - { labels: '{alertname="HoldfastLocksExpireLate"}', value: 1 }
          - { labels: '{alertname="HoldfastPaymentsStuck"}', value: 1 }
          - { labels: '{alertname="HoldfastPaymentsFault"}', value: 1 }
          - { labels: '{alertname="HoldfastEventsWaiting"}', value: 1 }
          - { labels: '{alertname="HoldfastConsumerBehind"}', value: 1 }
          - { labels: '{alertname="HoldfastRelayErrors"}', value: 1 }
          - { labels: '{alertname="HoldfastServerErrors"}', value: 1 }

  - name: the broker's disk is full, and then the relay meets a stray message
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x20' }
      - { series: 'holdfast_relay_failing{job="holdfast", instance="a", phase="retrying"}', values: '1x9 0x10' }
      - { series: 'holdfast_relay_failing{job="holdfast", instance="a", phase="stopped"}', values: '0x9 1x10' }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 1m, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="HoldfastRelayFailing"}', value: 1 }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="HoldfastRelayStopped"}', value: 1 }

  - name: after a restore, with wrong keys and a server that rejects everybody
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x20' }
      - { series: 'holdfast_payments_lost_charges{job="holdfast-services", instance="p"}', values: '2x20' }
      - { series: 'holdfast_payments_refunds_held{job="holdfast-services", instance="p"}', values: '2x20' }
      - { series: 'holdfast_payments_reconciling{job="holdfast-services", instance="p"}', values: '1x20' }
      - { series: 'holdfast_payments_wrong_provider{job="holdfast", instance="a"}', values: '1x20' }
      - { series: 'holdfast_payments_unknown_tokens_total{job="holdfast-services", instance="p"}', values: '0+1x20' }
      - { series: 'holdfast_mails_total{job="holdfast-services", template="confirmed", outcome="refused"}', values: '0+1x20' }
      - { series: 'holdfast_mails_total{job="holdfast-services", template="confirmed", outcome="sent"}', values: '70x20' }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="HoldfastLostCharges"}', value: 1 }
          - { labels: '{alertname="HoldfastRefundsHeld"}', value: 1 }
          - { labels: '{alertname="HoldfastReconciliationStuck"}', value: 1 }
          - { labels: '{alertname="HoldfastWrongProvider"}', value: 1 }
          - { labels: '{alertname="HoldfastUnknownTokens"}', value: 1 }
          - { labels: '{alertname="HoldfastMailsRejected"}', value: 1 }

  - name: the signing secret of Stripe's webhook is wrong, and is corrected
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x40' }
      - { series: 'holdfast_payments_steps_total{job="holdfast-services", step="capture", outcome="recorded"}', values: '0+1x40' }
      - { series: 'holdfast_payments_webhooks_total{job="holdfast-services", status="400"}', values: '0+2x40' }
      - { series: 'holdfast_payments_webhooks_total{job="holdfast-services", status="200"}', values: '0x20 1+2x19' }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="HoldfastStripeWebhooksRejected"}', value: 1 }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples: []

  - name: some buyers mistype their address or send unknown tokens, and the others buy
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x20' }
      - { series: 'holdfast_payments_unknown_tokens_total{job="holdfast-services", instance="p"}', values: '0+1x20' }
      - { series: 'holdfast_payments_steps_total{job="holdfast-services", step="capture", outcome="recorded"}', values: '0+9x20' }
      - { series: 'holdfast_mails_total{job="holdfast-services", template="confirmed", outcome="refused"}', values: '0+1x20' }
      - { series: 'holdfast_mails_total{job="holdfast-services", template="confirmed", outcome="sent"}', values: '0+9x20' }
    promql_expr_test:
      - { expr: 'count(ALERTS)', eval_time: 15m, exp_samples: [] }

  - name: one copy of the services is down, and the mail server refuses its password
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x60' }
      - { series: 'up{job="holdfast-services", instance="p"}', values: '0x60' }
      - { series: 'up{job="holdfast-services", instance="n"}', values: '1x60' }
      - { series: 'holdfast_problems{job="holdfast", instance="a", kind="mail_fails"}', values: '1x60' }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 50m
        exp_samples:
          - { labels: '{alertname="HoldfastServiceDown"}', value: 1 }
          - { labels: '{alertname="HoldfastMailsWait"}', value: 1 }

  - name: a refund is on its way for days, and nobody buys at night
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x90' }
      - { series: 'holdfast_payments_open{job="holdfast", instance="a"}', values: '1x90' }
      - { series: 'holdfast_payments_by_status{job="holdfast", instance="a", status="captured"}', values: '40x90' }
      - { series: 'holdfast_payments_steps_total{job="holdfast-services", step="refund", outcome="waits"}', values: '0+2x90' }
      - { series: 'holdfast_payments_steps_total{job="holdfast-services", step="refund", outcome="fault"}', values: '0x90' }
    promql_expr_test:
      - { expr: 'count(ALERTS)', eval_time: 80m, exp_samples: [] }

  - name: the first dead letters, and the first capture that fails
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x40' }
      - { series: 'holdfast_dead_letters_total{job="holdfast-services", consumer="payments"}', values: '0x20 1x20' }
      # This one came before the first scrape.
      - { series: 'holdfast_dead_letters_total{job="holdfast-services", consumer="notifications"}', values: '_x20 1x20' }
      - { series: 'holdfast_payments_by_status{job="holdfast", instance="a", status="capture_failed"}', values: '0x20 1x20' }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 25m
        exp_samples:
          - { labels: '{alertname="HoldfastDeadLetters"}', value: 2 }
          - { labels: '{alertname="HoldfastCaptureFailed"}', value: 1 }

  - name: a new node catches up with captures that failed long ago
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x40' }
      - { series: 'up{job="holdfast", instance="b"}', values: '_x20 1x20' }
      - { series: 'holdfast_payments_by_status{job="holdfast", instance="a", status="capture_failed"}', values: '3x40' }
      - { series: 'holdfast_payments_by_status{job="holdfast", instance="b", status="capture_failed"}', values: '_x20 0 1 2 3x17' }
    promql_expr_test:
      - { expr: 'count(ALERTS)', eval_time: 25m, exp_samples: [] }

  - name: backups that no node drills
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x240' }
      - { series: 'holdfast_backup_timestamp_seconds{job="holdfast", instance="a"}', values: '60x240' }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 230m
        exp_samples: [{ labels: '{alertname="HoldfastBackupNotDrilled"}', value: 1 }]

  - name: the backup store hangs for one node, and another cluster uses it
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x40' }
      - { series: 'holdfast_problems{job="holdfast", instance="a", kind="backups_fail"}', values: '0x10 1x30' }
      - { series: 'holdfast_backup_other_clusters{job="holdfast", instance="b"}', values: '0x10 1x30' }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="HoldfastBackupStoreFailing"}', value: 1 }
          - { labels: '{alertname="HoldfastBackupStoreShared"}', value: 1 }

  - name: the leader's log archive falls behind
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x20' }
      - { series: 'holdfast_archive_lag_seconds{job="holdfast", instance="a"}', values: '2x10 30+60x9' }
      - { series: 'holdfast_archive_lag_seconds{job="holdfast", instance="b"}', values: '0x20' }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 11m
        exp_samples: []
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 14m
        exp_samples: [{ labels: '{alertname="HoldfastArchiveBehind"}', value: 1 }]

  - name: backups fail from the first day, and one does not end
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x40' }
      - { series: 'holdfast_backup_timestamp_seconds{job="holdfast", instance="a"}', values: '0x40' }
      - { series: 'holdfast_backups_failed_total{job="holdfast", instance="a"}', values: '0x20 1x20' }
      - { series: 'holdfast_backup_running_seconds{job="holdfast", instance="b"}', values: '30000x40' }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="HoldfastBackupFails"}', value: 1 }
          - { labels: '{alertname="HoldfastBackupDoesNotEnd"}', value: 1 }

  - name: a spare service runs with a revoked key
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x20' }
      - { series: 'holdfast_service_ready{job="holdfast-services", instance="b"}', values: '1x20' }
      - { series: 'holdfast_service_ready{job="holdfast-services", instance="c"}', values: '1x5 0x15' }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 15m
        exp_samples: [{ labels: '{alertname="HoldfastServiceNotReady"}', value: 1 }]
