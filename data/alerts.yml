# Prometheus alerting rules; see docs/operations.md. `severity: page` pages the on-call engineer, and
# `severity: ticket` can wait until working hours. The rules are tested in data/alerts_test.yml.
groups:
  - name: bookstore
    rules:
      - alert: NoOrchestratorReady
        expr: max(bookstore_ready{job="bookstore-shop"}) < 1 or absent(bookstore_ready{job="bookstore-shop"})
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "No orchestrator is ready to accept orders."
          description: "Run `./bookstore status`, then `./bookstore cluster why`. Accepted orders are not at risk."
      - alert: CheckoutErrorRateHigh
        expr: >-
          sum(rate(bookstore_checkouts_total{outcome="unavailable"}[2m]))
          > 0.05 * sum(rate(bookstore_checkouts_started_total[2m]))
        for: 3m
        labels: {severity: page}
        annotations:
          summary: "More than 5% of checkouts fail because a dependency is unavailable."
          description: "Run `./bookstore cluster why`. The console's Breakers page shows which circuit breakers are open and why."
      - alert: ExecutorNoLeader
        expr: sum(bookstore_executor_leader) < 1
        for: 15s
        labels: {severity: page}
        annotations:
          summary: "The executor cluster has no leader."
          description: "No order is accepted or executed until a majority of members is available. Run `./bookstore cluster why`."
      - alert: OrderExecutionPaused
        expr: max by (participant) (bookstore_executor_paused) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "Order execution has been paused for five minutes because of {{ $labels.participant }}."
          description: "The service is unavailable or its circuit breaker is forced open; `./bookstore cluster why` shows which. Orders are still accepted, and execution resumes automatically when the cause is removed."
      - alert: ExecutorStateMismatch
        expr: max(bookstore_executor_states_differing) > 0
        labels: {severity: page}
        annotations:
          summary: "An executor's state differs from the majority's."
          description: "If a majority agrees, the differing member has stopped voting. Identify it with `./bookstore cluster status` and rebuild it with `./bookstore cluster replace`."
      - alert: ProcessDown
        expr: up{job=~"bookstore-.*"} < 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has been down for five minutes."
          description: "Automatic restarts have not recovered the process. Run `./bookstore status` and `./bookstore logs`."
      - alert: OrdersNeedAttention
        expr: max(bookstore_executor_orders{state="needs_attention"}) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} orders need an operator's decision."
          description: "Retry or abort them on the console's Orders page, which describes the effect of each action."
      - alert: FailurePolicyInvalid
        expr: max(bookstore_failure_policy_invalid) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The failure policy file is invalid."
          description: "The last valid policy remains active, but the next `./bookstore up` will fail. `./bookstore status` shows the file and the location of the error."
      - alert: BreakerOverrideActive
        expr: max(bookstore_breakers_forced) > 0
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "A circuit breaker override has been active for an hour."
          description: "Overrides do not expire. `./bookstore breakers` shows who set it, why, and how to remove it."
