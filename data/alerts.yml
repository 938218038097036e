# Prometheus alerting rules; see docs/operations.md. `severity: page` pages the on-call engineer, and
# `severity: ticket` can wait until working hours. The rules are tested in data/alerts_test.yml.
# In a source checkout, `bookstore` is `./bookstore`. For a shop that `up` did not start, see
# "Without the supervisor" in docs/runbook/README.md.
groups:
  - name: bookstore
    rules:
      - alert: NoOrchestratorReady
        expr: max(bookstore_ready{job="bookstore-shop"}) < 1 or absent(bookstore_ready{job="bookstore-shop"})
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "No orchestrator is ready to accept orders."
          description: "Read the failing checks in an orchestrator's `/readyz` on its metrics port, then run `bookstore cluster why`."
      - alert: CheckoutErrorRateHigh
        expr: >-
          sum(rate(bookstore_checkouts_total{outcome="unavailable"}[2m]))
          > 0.05 * sum(rate(bookstore_checkouts_started_total[2m]))
        for: 3m
        labels: {severity: page}
        annotations:
          summary: "More than 5% of checkouts fail because a dependency is unavailable."
          description: "Run `bookstore cluster why`. The console's Breakers page shows which circuit breakers are open and why."
      - alert: ExecutorNoLeader
        expr: sum(bookstore_executor_leader) < 1
        for: 15s
        labels: {severity: page}
        annotations:
          summary: "The executor cluster has no leader."
          description: "No order is accepted or executed until a majority of members is available. Run `bookstore cluster why`."
          runbook: docs/runbook/lost-quorum.md
      - alert: ExecutorDiskSlow
        expr: bookstore_executor_log_sync_seconds >= 0.1
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "The disk of executor {{ $labels.instance }} needs 100 ms or more for a sync."
          description: "Orders may complete slowly. `bookstore cluster why` shows each member's sync time."
          runbook: docs/runbook/slow-disk.md
      - alert: DatabaseUnusable
        expr: min(bookstore_database_usable) < 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "A service cannot reach PostgreSQL or cannot write orders to it."
          description: "`bookstore status` and the check `postgresql` in the service's `/readyz` show the reason."
      - alert: DatabaseStandbyMissing
        expr: max(bookstore_database_one_server) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "New orders are stored on one PostgreSQL server only."
          description: "The shop sells, as after a failover. Attach a synchronous standby again."
      - alert: DatabaseCommitsSlow
        expr: min(bookstore_executor_database_commit_seconds > 0) >= 0.25
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "A commit in PostgreSQL takes 250 ms or more."
          description: "Checkouts are slow. Check the database's disk, CPU and standby."
          runbook: docs/runbook/slow-disk.md
      # A rolling restart causes at most one election per member.
      - alert: ExecutorElectionsFrequent
        expr: max(changes(bookstore_executor_term[15m])) > 7
        labels: {severity: ticket}
        annotations:
          summary: "The executors have held more than seven elections in 15 minutes."
          description: "Each election pauses the orders. Run `bookstore cluster why`."
          runbook: docs/runbook/slow-disk.md
      - alert: OrderExecutionPaused
        expr: max by (participant) (bookstore_executor_paused) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "Order execution has been paused for five minutes because of {{ $labels.participant }}."
          description: "The service is unavailable or its circuit breaker is forced open; `bookstore cluster why` shows which. Orders are still accepted, and execution resumes automatically when the cause is removed."
      - alert: ExecutorStateMismatch
        # A member can recover between two scrapes, so the gauge alone would miss it.
        expr: >-
          max(bookstore_executor_states_differing) > 0
          or max(increase(bookstore_executor_state_differences_total[15m])) > 0
        labels: {severity: page}
        annotations:
          summary: "An executor's state differs from the majority's."
          description: "If a majority agrees, the differing member has stopped voting. `bookstore cluster why` identifies it."
          runbook: docs/runbook/diverged-member.md
      # A deposed leader can appear in one scrape, but not for 30 seconds.
      - alert: ExecutorTwoLeaders
        expr: sum(bookstore_executor_leader) > 1 or max(bookstore_leader_conflict) > 0
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "More than one executor is a leader."
          description: "Two clusters may be running. `bookstore cluster why` names both leaders."
          runbook: docs/runbook/two-leaders.md
      # A member's closure counts only if an orchestrator confirms it; see closure_of().
      - alert: CheckoutClosedLogOlder
        expr: >-
          max by (code) (bookstore_executor_checkout_closed{code=~"log_older|behind"}) > 0
          and on () max(bookstore_checkout_closed) > 0
        for: 15s
        labels: {severity: page}
        annotations:
          summary: "Checkout is closed: the Raft log is older than the database."
          description: "No order is accepted or executed. `bookstore cluster why` names the command to run."
          runbook: docs/runbook/log-older-than-database.md
      - alert: CheckoutClosedDatabaseOlder
        expr: >-
          max by (code) (bookstore_executor_checkout_closed{code=~"database_older|provider_ahead|restored|reconciling"}) > 0
          and on () max(bookstore_checkout_closed) > 0
        for: 15s
        labels: {severity: page}
        annotations:
          summary: "Checkout is closed: the database may have lost orders ({{ $labels.code }})."
          description: "No order is accepted or executed until `bookstore reconcile` has finished."
          runbook: docs/runbook/database-older-than-log.md
      - alert: CheckoutClosedLogMissing
        expr: >-
          max by (code) (bookstore_executor_checkout_closed{code=~"log_missing|cluster_mismatch"}) > 0
          and on () max(bookstore_checkout_closed) > 0
        for: 15s
        labels: {severity: page}
        annotations:
          summary: "Checkout is closed: too few executors have this shop's log ({{ $labels.code }})."
          description: "No order is accepted or executed. `bookstore cluster why` names the command to run."
          runbook: docs/runbook/lost-quorum.md
      - alert: ExecutorMemberLostEntries
        expr: bookstore_executor_member_state{state="lost_entries"} > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has lost log entries and has not recovered for five minutes."
          description: "The member does not vote, so the cluster tolerates one failure fewer. It catches up automatically if there is a leader."
          runbook: docs/runbook/member-lost-entries.md
      - alert: ExecutorMemberRefused
        expr: bookstore_executor_member_state{state="refused"} > 0
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} is refused as a member."
          description: "Its data directory belongs to another cluster, or another process has its member id. `bookstore cluster why` shows which."
          runbook: docs/runbook/member-refused.md
      - alert: OrdersUnknownToExecutor
        expr: max(bookstore_executor_unknown_orders) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} unfinished orders are missing from the Raft log."
          description: "They are not executed until `bookstore reconcile` has run. `bookstore audit` lists them."
          runbook: docs/runbook/log-older-than-database.md
      - alert: OrdersStalled
        expr: max(bookstore_oldest_unfinished_order_age_seconds) > 900
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "An accepted order has made no progress for 15 minutes."
          description: "Run `bookstore cluster why`. `bookstore audit` lists the orders that no executor knows."
          runbook: docs/runbook/log-older-than-database.md
      # A scrape of a hanging process times out, whereas one of a stopped process fails at once.
      - alert: ServiceUnresponsive
        expr: >-
          max by (service) (bookstore_dependency_unresponsive) > 0
          or (up{job=~"bookstore-.*"} < 1 and scrape_duration_seconds > 1)
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ or $labels.service $labels.instance }} has not responded for a minute."
          description: "The process hangs or its host is unreachable. Run `bookstore cluster why`."
          runbook: docs/runbook/hanging-process.md
      - alert: SupervisorUnresponsive
        expr: time() - max by (instance) (bookstore_supervisor_heartbeat_timestamp_seconds > 0) > 60
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The supervisor of {{ $labels.instance }} has stopped writing its heartbeat."
          description: "Processes that exit are not restarted. Run `bookstore status`."
          runbook: docs/runbook/hanging-process.md
      - alert: CertificateExpiring
        expr: (bookstore_certificate_expiry_timestamp_seconds > 0) - time() < 14 * 86400
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in less than 14 days."
          description: "Renew it with `bookstore secrets --renew` or `bookstore certificates`, whichever created it. No restart is needed."
          runbook: docs/runbook/certificate-expiry.md
      - alert: CertificateExpiryImminent
        expr: (bookstore_certificate_expiry_timestamp_seconds > 0) - time() < 86400
        labels: {severity: page}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires within a day or has expired."
          description: "New connections fail after it expires. Renew it with `bookstore secrets --renew` or `bookstore certificates`, whichever created it."
          runbook: docs/runbook/certificate-expiry.md
      - alert: FileDescriptorsLow
        expr: process_open_fds{job=~"bookstore-.*"} / process_max_fds > 0.8
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors."
          description: "At the limit, the process cannot accept connections or open files."
          runbook: docs/runbook/file-descriptors.md
      - alert: ProcessDown
        expr: up{job=~"bookstore-.*"} < 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has been down for five minutes."
          description: "Automatic restarts have not recovered the process. Read its log with `bookstore logs`, `kubectl logs`, `docker compose logs` or `journalctl`."
      - alert: AwaitedPaymentsBacklog
        expr: >-
          max(bookstore_payment_poll_overdue_seconds) > 120
          or sum(rate(bookstore_awaited_payments_expired_early_total[2m])) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Payments are read late, or too many orders await their payment."
          description: "Check the payment service and its provider, and list the orders with `bookstore orders list awaiting_payment`."
      - alert: RefundUnpaid
        expr: max by (problem) (bookstore_refunds_unresolved{problem!="unmatched"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Refunds that the shop owes are {{ $labels.problem }}."
          description: "Open each order from the console's tasks, and retry the refund or record it as paid outside."
      - alert: RefundUnmatched
        expr: max(bookstore_refunds_unresolved{problem="unmatched"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "The provider lists a refund that the shop did not make."
          description: "It blocks the order's other refunds. Assign or book it in the console."
      - alert: DisputeOpen
        expr: max(bookstore_disputes_open) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "A buyer has disputed a payment."
          description: "Respond in the provider's dashboard before its deadline."
      - alert: StripeRequestsFailing
        expr: >-
          sum by (operation) (rate(bookstore_payment_stripe_requests_total{result!~"ok|declined"}[5m])) > 0
          unless sum by (operation) (rate(bookstore_payment_stripe_requests_total{result=~"ok|declined"}[5m])) > 0
        for: 10m
        labels: {severity: page}
        annotations:
          summary: "Every {{ $labels.operation }} request to Stripe fails."
          description: "`bookstore status` shows whether Stripe is unreachable or rejects the key."
      - alert: HoldNotReleased
        expr: max(bookstore_payment_oldest_unreleased_seconds) > 600
        labels: {severity: ticket}
        annotations:
          summary: "The payment of an unsold order has been open for more than ten minutes."
          description: "A shopper's money may still be held. See the readiness check `holds` of the payment service."
      - alert: CapturedOutsideShop
        expr: max(bookstore_payment_foreign_captures) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} payments were captured in the provider's dashboard."
          description: "Run `bookstore orders resolve` for each. The readiness check `holds` of the payment service names an order."
      - alert: ProviderDiffers
        expr: max(bookstore_payment_provider_differences) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} payments differ between Stripe and the shop."
          description: "`bookstore audit` lists them."
      - alert: OrdersNeedAttention
        expr: max(bookstore_executor_orders{state="needs_attention"}) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} orders need an operator's decision."
          description: "Retry or abort them on the console's Orders page, which describes the effect of each action."
      - alert: MessageBacklog
        expr: max by (channel) (bookstore_outbox_backlog_seconds) > 1800
        labels: {severity: ticket}
        annotations:
          summary: "A message of the channel {{ $labels.channel }} has been pending for 30 minutes."
          description: "The console's Messages page shows the last error."
      - alert: MessagesFailed
        expr: sum by (channel) (increase(bookstore_outbox_failed_total[1h])) > 0
        labels: {severity: ticket}
        annotations:
          summary: "Messages of the channel {{ $labels.channel }} have failed."
          description: "Retry them on the console's Messages page."
      # The second condition covers a count that rose before the first scrape of the process.
      - alert: DatabaseRowDamaged
        expr: >-
          increase(bookstore_database_damaged_rows_total[1h]) > 0 or
          (bookstore_database_damaged_rows_total > 0 unless bookstore_database_damaged_rows_total offset 1h)
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has read a damaged database row."
          description: "The log event `row_damaged` names the row and the column."
      - alert: ChangeFeedStalled
        expr: max(bookstore_outbox_undispatched_seconds) > 300
        labels: {severity: ticket}
        annotations:
          summary: "Changes do not reach the change feed."
          description: "Look for `outbox_failed` in the orchestrator's log."
      - alert: FailurePolicyInvalid
        expr: max(bookstore_failure_policy_invalid) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The failure policy file is invalid."
          description: "The last valid policy remains active, but the next start may fail. The process's `/readyz` shows the file and the location of the error."
      - alert: BackupStale
        expr: max(bookstore_backup_age_seconds) > 120 unless max(bookstore_backup_state{state="starting"}) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The newest recoverable point is {{ $value | humanizeDuration }} old."
          description: "A lost disk would cost all later orders. `bookstore status` and the console show the cause."
      # The states share one alert, so that it stays when an outage ends with a gap.
      - alert: BackupFailing
        expr: max(bookstore_backup_state{state=~"unreachable|wal_gap|failing|unknown"}) > 0
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "The backup fails, its repository is unreachable, or WAL was dropped."
          description: "`bookstore status` and the console show the cause. After dropped WAL, the alert stays until a new base backup has succeeded."
      - alert: BackupMissing
        expr: max(bookstore_backup_missing) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The shop takes real payments without a backup."
          description: "Set `--backup-repository`, or declare your own backup with `--external-backup`; see docs/going-live.md."
      - alert: RetentionPaused
        expr: max(bookstore_retention_paused) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "Old personal data is not deleted, because the date may be wrong."
          description: "The orchestrator's `/readyz` shows the reason. Correct the clock, or confirm the date with `--retention-confirm-date`."
      - alert: ShopSettingsInvalid
        expr: max(bookstore_shop_settings_invalid) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The shop settings or a legal page are invalid."
          description: "The last valid settings remain active, but no orchestrator can start. An orchestrator's `/readyz` shows the file, line and field."
      - alert: BreakerOverrideActive
        expr: max(bookstore_breakers_forced) > 0
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "A circuit breaker override has been active for an hour."
          description: "Overrides do not expire. `bookstore breakers` shows who set it, why, and how to remove it."
