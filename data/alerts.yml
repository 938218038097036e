# Who wakes you: rules for Prometheus (docs/alerts.md). `severity: page` is worth getting up for, `ticket` waits for the
# morning. data/alerts_test.yml plays each of them.
groups:
  - name: bookstore
    rules:
      - alert: NobodyCanBuy
        expr: max(bookstore_ready{job="bookstore-shop"}) < 1 or absent(bookstore_ready{job="bookstore-shop"})
        for: 1m
        labels: {severity: page}
        annotations:
          summary: No orchestrator takes orders.
          todo: "`./bookstore status`, then `./bookstore cluster why`. Accepted orders are safe."
      - alert: ShoppersAreTurnedAway
        expr: >-
          sum(rate(bookstore_checkouts_total{outcome="unavailable"}[2m]))
          > 0.05 * sum(rate(bookstore_checkouts_started_total[2m]))
        for: 3m
        labels: {severity: page}
        annotations:
          summary: More than one checkout in twenty ends because something is away.
          todo: "`./bookstore cluster why`; the console's page Breakers says what is not asked, and why."
      - alert: NobodyLeadsTheExecutors
        expr: sum(bookstore_executor_leader) < 1
        for: 15s
        labels: {severity: page}
        annotations:
          summary: No order is accepted or executed until most executors are back.
          todo: "`./bookstore cluster why`"
      - alert: OrdersAreNotExecuted
        expr: max by (participant) (bookstore_executor_paused) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.participant }} has not answered for five minutes, or is switched off. Orders are accepted and wait."
          todo: "`./bookstore cluster why` says which; they go on by themselves once it answers."
      - alert: ExecutorsDisagree
        expr: max(bookstore_executor_states_differing) > 0
        labels: {severity: page}
        annotations:
          summary: An executor's orders are not those of the others. It has stopped voting.
          todo: "`./bookstore cluster status` names it; `./bookstore cluster replace` gives it the others' state."
      - alert: ProcessIsGone
        expr: up{job=~"bookstore-.*"} < 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has not answered for five minutes, though it is started again when it ends."
          todo: "`./bookstore status`, `./bookstore logs`"
      - alert: OrdersNeedAPerson
        expr: max(bookstore_executor_orders{state="needs_attention"}) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} orders cannot go on without a decision."
          todo: The console's page Orders says what each button will do.
      - alert: FailurePolicyIsSpoiled
        expr: max(bookstore_failure_policy_refused) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: The failure policy's file is no good. The last good one is in force, but `up` would not start.
          todo: "`./bookstore status` names the file and the place."
      - alert: BreakerIsStillForced
        expr: max(bookstore_breakers_forced) > 0
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: An operator's word about a breaker has held for an hour. It does not end by itself.
          todo: "`./bookstore breakers` says who said it, why, and how it is released."
