# promtool test rules data/alerts_test.yml
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  - name: a shop that sells wakes nobody
    interval: 15s
    input_series:
      - {series: 'up{job="bookstore-shop",instance="a:8080"}', values: '1x60'}
      - {series: 'bookstore_ready{job="bookstore-shop",instance="a:8080"}', values: '1x60'}
      - {series: 'bookstore_checkouts_started_total', values: '0+100x60'}
      - {series: 'bookstore_checkouts_total{outcome="unavailable"}', values: '0+1x60'}
      - {series: 'bookstore_executor_leader{instance="a:8201"}', values: '1x60'}
      - {series: 'bookstore_executor_leader{instance="a:8202"}', values: '0x60'}
      - {series: 'bookstore_executor_paused{participant="payment"}', values: '0x60'}
      - {series: 'bookstore_executor_states_differing', values: '0x60'}
      - {series: 'bookstore_executor_orders{state="needs_attention"}', values: '0x60'}
    promql_expr_test:
      - {expr: 'count(ALERTS) or vector(0)', eval_time: 14m, exp_samples: [{labels: '{}', value: 0}]}
  - name: each trouble has its alert
    interval: 15s
    input_series:
      - {series: 'up{job="bookstore-checks",instance="a:8102"}', values: '0x60'}
      - {series: 'bookstore_ready{job="bookstore-shop",instance="a:8080"}', values: '0x60'}
      - {series: 'bookstore_checkouts_started_total', values: '0+100x60'}
      - {series: 'bookstore_checkouts_total{outcome="unavailable"}', values: '0+10x60'}
      - {series: 'bookstore_executor_leader{instance="a:8201"}', values: '0x60'}
      - {series: 'bookstore_executor_paused{participant="payment"}', values: '1x60'}
      - {series: 'bookstore_executor_states_differing', values: '1x60'}
      - {series: 'bookstore_executor_orders{state="needs_attention"}', values: '2x60'}
      - {series: 'bookstore_failure_policy_refused', values: '1x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="NobodyCanBuy"}', value: 1}
          - {labels: '{alertname="ShoppersAreTurnedAway"}', value: 1}
          - {labels: '{alertname="NobodyLeadsTheExecutors"}', value: 1}
          - {labels: '{alertname="OrdersAreNotExecuted"}', value: 1}
          - {labels: '{alertname="ExecutorsDisagree"}', value: 1}
          - {labels: '{alertname="ProcessIsGone"}', value: 1}
          - {labels: '{alertname="OrdersNeedAPerson"}', value: 1}
          - {labels: '{alertname="FailurePolicyIsSpoiled"}', value: 1}
  - name: a breaker that was forced for half an hour is not forgotten, one that still is after an hour may be
    interval: 1m
    input_series:
      - {series: 'bookstore_breakers_forced', values: '1x30 0x9 1x70'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="BreakerIsStillForced",alertstate="firing"}) or vector(0)', eval_time: 90m, exp_samples: [{labels: '{}', value: 0}]}
      - {expr: 'count(ALERTS{alertname="BreakerIsStillForced",alertstate="firing"}) or vector(0)', eval_time: 105m, exp_samples: [{labels: '{}', value: 1}]}
