# Alerts on the metrics in docs/reference/METRICS.md. The replication alerts follow etcd's mixin; the others cover tickets and money.
# `job` is the name under which Prometheus scrapes the operator listeners of the nodes. tests.yaml has a case for each rule.
groups:
  - name: holdfast.replication
    rules:
      - alert: HoldfastDown
        # `absent` also counts nodes that discovery does not list any more.
        expr: absent(up{job="holdfast"} == 1)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No node responds.
          action: Check the nodes' logs and the network between them and Prometheus. Do not delete any data directory.
      - alert: HoldfastMemberMissing
        expr: max by (job) (holdfast_voters) > count by (job) (up{job="holdfast"} == 1)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The cluster has more voters than nodes that respond.
          action: "`holdfast cluster status` names the voter that is gone; start it again or replace it."
      - alert: HoldfastMembersDown
        expr: max without (instance) (up{job="holdfast"} == 0)
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A node does not respond.
          action: Check its log. `holdfast cluster status` on another node shows how many more failures the cluster tolerates.
      - alert: HoldfastInsufficientMembers
        expr: sum by (job) (up{job="holdfast"} == bool 1) < ((max by (job) (holdfast_voters) + 1) / 2)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Too few nodes respond to form a quorum, so sales have stopped.
          action: "Start the nodes that are down; `holdfast cluster status` names them. If they are lost for good, see the end of docs/operating/BACKUPS.md."
      - alert: HoldfastNoLeader
        expr: holdfast_has_leader == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: A node has not heard of a leader for half a minute.
          action: "`holdfast cluster status` names the nodes that are down. If the others have a leader, check this node's network and certificate."
      - alert: HoldfastHighNumberOfLeaderChanges
        expr: increase(holdfast_leader_changes_total[15m]) >= 4
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The leader changes often. Unless nodes were restarted on purpose, check for a slow disk or network.
      - alert: HoldfastHighNumberOfFailedProposals
        expr: sum by (instance) (rate(holdfast_proposals_failed_total[15m])) > 5
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Proposals end without an outcome from the ledger.
      - alert: HoldfastMemberCommunicationSlow
        expr: histogram_quantile(0.99, sum by (instance, peer, le) (rate(holdfast_peer_round_trip_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The round-trip time between two nodes exceeds the default heartbeat interval.
      - alert: HoldfastHighSyncDurations
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(holdfast_log_sync_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The disk of a node is slow to sync; every purchase waits for it.
      - alert: HoldfastHighProposalDurations
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(holdfast_proposal_seconds_bucket[10m]))) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Writes are slow; holdfast_proposal_stage_seconds says in which stage.
      - alert: HoldfastDiskHangs
        expr: holdfast_problems{kind="disk_hangs"} > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: A call to a node's disk does not return; the node is treated as failed.
          action: Check the device. If it does not come back, replace the node as docs/operating/CLUSTER.md describes.
      - alert: HoldfastSnapshotTransferFails
        expr: holdfast_problems{kind="snapshot_fails"} > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The leader's snapshot does not reach a member.
          action: "`holdfast cluster status` names the member and the reason."
      - alert: HoldfastReplicationStalls
        expr: holdfast_problems{kind=~"replication_stalls|stepped_down"} > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: Heartbeats pass between two nodes, but entries do not.
          action: "`holdfast cluster status` names the member. Check its disk, and the MTU of its links."
      - alert: HoldfastSecondCluster
        expr: holdfast_problems{kind="second_cluster"} > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: A node has bootstrapped a new cluster at the address of a member, probably by --bootstrap on an emptied disk.
          action: Its log says how to bring it back as a member.
      - alert: HoldfastMemberLags
        expr: holdfast_peer_lag_entries > 10000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A member lags far behind the leader, so it adds no fault tolerance.
      - alert: HoldfastFault
        expr: holdfast_fault == 1
        labels: { severity: critical }
        annotations:
          summary: A node stopped on a storage fault or a violated invariant. Do not delete its data directory.
          action: Its log names the reason. If the disk has failed, repair it and restart the node. If its data is corrupt, or it alone cannot apply an entry, run `holdfast cluster rejoin`. If all nodes stop at one entry, no restart helps. Install a corrected build, or run `holdfast backup restore` or `holdfast cluster recover`.
      - alert: HoldfastDiskFull
        expr: holdfast_disk_free_bytes < 0.1 * holdfast_disk_bytes
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: A node's disk is nearly full. The node stops when it cannot write its log.
          action: Enlarge the disk, or remove files that are not Holdfast's. Do not delete any file in the data directory.
      - alert: HoldfastOpenFiles
        expr: holdfast_open_files > 0.9 * holdfast_open_files_max
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A node is close to its limit of open files and connections.
          action: Raise the hard limit, LimitNOFILE in the unit or `ulimit -Hn`, and start the node again.
      - alert: HoldfastClocksDisagree
        expr: max by (job) (holdfast_is_leader * (1 - holdfast_clock_agreed)) == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: The voters' clocks disagree, so ledger time follows one monotonic clock.
          action: Synchronise the clocks with NTP. The alert HoldfastClockOff names those that are off.
      - alert: HoldfastClockOff
        expr: abs(holdfast_clock_offset_seconds) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: A node's clock is off by more than half a second.
          action: "`peer` is the id of a node in `holdfast cluster status`. A wrong clock sees all others as wrong, so set the one that most nodes name."
      - alert: HoldfastCertificateExpiry
        expr: holdfast_tls_certificate_not_after_seconds > 0 and holdfast_tls_certificate_not_after_seconds - time() < 7 * 86400
        labels: { severity: warning }
        annotations:
          summary: A node's certificate expires within a week.
          action: holdfast certs rotate; the node reloads the files automatically.
      - alert: HoldfastCertificateExpiry
        expr: holdfast_tls_certificate_not_after_seconds > 0 and holdfast_tls_certificate_not_after_seconds - time() < 86400
        labels: { severity: critical }
        annotations:
          summary: A node's certificate expires within a day.
          action: holdfast certs rotate; the node reloads the files automatically.
      - alert: HoldfastPublicCertificateExpiry
        expr: holdfast_http_certificate_not_after_seconds > 0 and holdfast_http_certificate_not_after_seconds - time() < 7 * 86400
        labels: { severity: critical }
        annotations:
          summary: The certificate for clients expires within a week.
          action: Renew the files of --http-tls-cert and --http-tls-key; the node reloads them automatically.
  - name: holdfast.tickets
    rules:
      - alert: HoldfastProblem
        # The kinds that are left out need nobody, or have an alert of their own on this metric.
        expr: holdfast_problems{kind!~"draining|disk_hangs|snapshot_fails|replication_stalls|stepped_down|second_cluster|backups_fail|emails_wait|mail_fails|broker_degraded|member_flaps|voters_missing|link_fails|certificate_rejected"} > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The shop has a problem, which the label `kind` names.
          action: "/operator and `holdfast cluster status` say what buyers notice, and what to do."
      - alert: HoldfastSpareMissing
        expr: holdfast_problems{kind=~"broker_degraded|member_flaps|voters_missing|link_fails|certificate_rejected"} > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The shop works, but a further failure may stop sales or emails.
          action: "/operator and `holdfast cluster status` name the node, the link or the broker's server."
      - alert: HoldfastInvariantsViolated
        expr: holdfast_invariants_violated > 0
        labels: { severity: critical }
        annotations:
          summary: A ledger invariant is violated. Stop the sale.
          action: Block traffic at the load balancer, and delete nothing. `holdfast verify` lists the violations on each node.
      - alert: HoldfastLocksExpireLate
        expr: max by (job) (holdfast_is_leader * holdfast_lock_expiry_lag_seconds) > 10
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Expired locks are released late. Purchases are unaffected, but lists are stale.
      - alert: HoldfastPaymentsStuck
        # Payments are open, and no status count has changed. A 3-D Secure challenge or a pending refund may take longer:
        # then the payments service reports that it waits.
        expr: >-
          min by (job) (min_over_time(holdfast_payments_open[15m])) > 0 and sum by (job) (changes(holdfast_payments_by_status[15m])) == 0
          unless on () sum(increase(holdfast_payments_steps_total{outcome="waits"}[15m])) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Payments are open, and none makes progress.
          action: Check that the payments service is running and can reach the provider; its `/readyz?verbose` says what it waits for.
      - alert: HoldfastPaymentsFault
        expr: sum by (step) (increase(holdfast_payments_steps_total{outcome="fault"}[5m])) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: The payment provider rejects a step for a reason that an operator must fix, such as a wrong key.
          action: The log of the payments service names the reason. It retries the step automatically.
      - alert: HoldfastLostCharges
        expr: max(holdfast_payments_lost_charges) > 0
        labels: { severity: critical }
        annotations:
          summary: Buyers have paid, and have neither tickets nor their money back.
          action: Refund or keep each charge at /operator/payments. `holdfast payments reconcile` lists them too.
      - alert: HoldfastRefundsHeld
        expr: max(holdfast_payments_refunds_held) > 0
        labels: { severity: critical }
        annotations:
          summary: Stripe holds refunds, because the shop's balance is too low.
          action: Add the sum that /operator names to your balance at Stripe. The refunds then go out by themselves.
      - alert: HoldfastReconciliationStuck
        expr: holdfast_payments_reconciling == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: New charges wait until the provider's charges are compared with the restored ledger.
          action: The log of the payments service names the cause. It retries automatically.
      - alert: HoldfastWrongProvider
        expr: holdfast_payments_wrong_provider == 1
        labels: { severity: warning }
        annotations:
          summary: A node or service is configured with a different payment provider than its cluster, and accepts no payments.
          action: Give it the settings of the others.
      - alert: HoldfastUnknownTokens
        # One buyer can send unknown tokens, so it counts only while no payment succeeds.
        expr: >-
          sum(increase(holdfast_payments_unknown_tokens_total[15m])) > 5
          unless sum(increase(holdfast_payments_steps_total{step="capture", outcome="recorded"}[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: Stripe accepts none of the buyers' card tokens.
          action: Check that the nodes' publishable key and the service's secret key belong to one account, and the options of a storefront's form.
      - alert: HoldfastStripeWebhooksRejected
        # Anybody can send one with a wrong signature, so it counts only while payments succeed and none is accepted.
        expr: >-
          sum(increase(holdfast_payments_webhooks_total{status="400"}[15m])) > 5
          and sum(increase(holdfast_payments_steps_total{step="capture", outcome="recorded"}[15m])) > 0
          unless sum(increase(holdfast_payments_webhooks_total{status="200"}[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: The payments service rejects all of Stripe's webhooks, so it notices refunds and disputes late.
          action: Give it the signing secret of the webhook in Stripe's dashboard, and check the clock of its machine.
      - alert: HoldfastCaptureFailed
        # A new node counts from 0 while it catches up, so only the highest number counts.
        expr: delta(max by (job) (holdfast_payments_by_status{status="capture_failed"})[15m:1m]) > 0
        labels: { severity: critical }
        annotations:
          summary: The capture for a complete order has failed; an operator must decide what happens to the order.
          action: The page /operator/payments has the reason, and a button to retry the capture.
      - alert: HoldfastEventsWaiting
        expr: holdfast_events_waiting > 100000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The broker is lagging or unavailable. At the hard limit, new locks are rejected.
      - alert: HoldfastServiceDown
        expr: up{job="holdfast-services"} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: An instance of the payments or notifications service does not respond.
          action: Check its log. Its events wait in the broker until it returns or another instance handles them.
      - alert: HoldfastServiceNotReady
        expr: holdfast_service_ready == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The instance {{ $labels.instance }} of a service runs, but is not ready, and so is no spare.
          action: Its /readyz names what it lacks. If that is `api`, check whether its key was revoked.
      - alert: HoldfastMailsWait
        expr: holdfast_problems{kind=~"emails_wait|mail_fails"} > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Emails wait and none gets through, so buyers get no tickets by email.
          action: The log of the notifications service has the server's reply. The emails are sent once the server accepts them.
      - alert: HoldfastMailsRejected
        expr: >-
          sum(increase(holdfast_mails_total{outcome="refused"}[1h])) > 5
          and sum(increase(holdfast_mails_total{outcome="refused"}[1h])) > sum(increase(holdfast_mails_total{outcome="sent"}[1h]))
        labels: { severity: warning }
        annotations:
          summary: The mail server rejects most recipients, and these emails are not sent again.
          action: The log of the notifications service has the server's reply.
      - alert: HoldfastConsumerBehind
        expr: max by (job, consumer) (holdfast_consumer_waiting) > 10000
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: An event consumer is lagging or down. The label `consumer` names it, and its log has the reason.
      - alert: HoldfastRelayErrors
        expr: rate(holdfast_relay_errors_total[5m]) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The relay cannot publish; `holdfast events status` says why.
      - alert: HoldfastRelayStopped
        expr: holdfast_relay_failing{phase=~"stopped|missing"} == 1
        labels: { severity: critical }
        annotations:
          summary: The relay has stopped, or the leader has no broker, so no emails and webhooks are sent.
          action: Run `holdfast events status`, which names the cause and the fix.
      - alert: HoldfastRelayFailing
        expr: holdfast_relay_failing{phase="retrying"} == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: The broker is down or stores nothing; `holdfast events status` says why.
      - alert: HoldfastDeadLetters
        # An event before the first scrape is no increase.
        expr: increase(holdfast_dead_letters_total[15m]) > 0 or (holdfast_dead_letters_total unless holdfast_dead_letters_total offset 15m) > 0
        labels: { severity: warning }
        annotations:
          summary: An event could not be handled; `holdfast events dead` shows it.
      - alert: HoldfastBackupOld
        # A node that led before keeps the time of its own last backup, so the newest one counts.
        expr: time() - max by (job) (holdfast_backup_timestamp_seconds > 0) > 2 * 86400
        labels: { severity: warning }
        annotations:
          summary: The last scheduled backup is older than two days.
      - alert: HoldfastBackupFails
        # Also the first one, before there is any good backup whose age could be told.
        expr: increase(holdfast_backups_failed_total[1d]) > 0 or (holdfast_backups_failed_total unless holdfast_backups_failed_total offset 1d) > 0
        labels: { severity: warning }
        annotations:
          summary: A scheduled backup failed.
          action: The log of the node says why; `holdfast backup create --to` runs one manually.
      - alert: HoldfastBackupStoreFailing
        expr: holdfast_problems{kind="backups_fail"} > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The backup store hangs, is missing or rejects requests.
          action: The node's log and `holdfast cluster status` say why; `holdfast doctor` checks the store.
      - alert: HoldfastArchiveBehind
        # Only the leader has a lag, and a new one counts from its election.
        expr: max by (job) (holdfast_archive_lag_seconds) > 60
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The log archive is behind, so a restore would lose more than a minute of writes.
          action: The leader's log and `holdfast cluster status` say why; `holdfast doctor` checks the store.
      - alert: HoldfastBackupStoreShared
        expr: holdfast_backup_other_clusters > 0
        labels: { severity: warning }
        annotations:
          summary: Another running cluster backs up to the same store.
          action: Stop it or give it its own store; `holdfast backup prune --cluster ID --keep 0` removes its backups.
      - alert: HoldfastBackupDoesNotEnd
        expr: holdfast_backup_running_seconds > 6 * 3600
        labels: { severity: warning }
        annotations:
          summary: A backup has been running for more than six hours.
      - alert: HoldfastBackupDoesNotRestore
        expr: holdfast_backup_timestamp_seconds > 0 and holdfast_backup_drill_holds == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: The last drill did not restore the same state from its backup.
          action: The log of the node that drilled says why; `holdfast backup drill --from` runs one manually.
      - alert: HoldfastBackupNotDrilled
        # The metric has no value before the first result, and once a good one is old. A drill may take an hour, and begins again after
        # a change of the leader.
        expr: holdfast_backup_timestamp_seconds > 0 unless holdfast_backup_drill_holds >= 0
        for: 3h
        labels: { severity: warning }
        annotations:
          summary: Backups are made, and no node has drilled one lately.
          action: Look for `drilled` in the nodes' logs. Every node needs the same store, and room for the whole state.
      - alert: HoldfastServerErrors
        expr: sum by (instance) (rate(holdfast_http_requests_total{status=~"5..",route!="overloaded"}[5m])) > 0.05 * sum by (instance) (rate(holdfast_http_requests_total{route!="overloaded"}[5m]))
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: More than 5% of requests fail.
