# Unit tests for data/alerts.yml. Run with: promtool test rules data/alerts_test.yml
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  - name: a healthy platform fires no alerts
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
  - name: each failure fires its alert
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
      - {series: 'bookstore_failure_policy_invalid', values: '1x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="NoOrchestratorReady"}', value: 1}
          - {labels: '{alertname="CheckoutErrorRateHigh"}', value: 1}
          - {labels: '{alertname="ExecutorNoLeader"}', value: 1}
          - {labels: '{alertname="OrderExecutionPaused"}', value: 1}
          - {labels: '{alertname="ExecutorStateMismatch"}', value: 1}
          - {labels: '{alertname="ProcessDown"}', value: 1}
          - {labels: '{alertname="OrdersNeedAttention"}', value: 1}
          - {labels: '{alertname="FailurePolicyInvalid"}', value: 1}
  - name: a breaker override fires only after one continuous hour
    interval: 1m
    input_series:
      - {series: 'bookstore_breakers_forced', values: '1x30 0x9 1x70'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="BreakerOverrideActive",alertstate="firing"}) or vector(0)', eval_time: 90m, exp_samples: [{labels: '{}', value: 0}]}
      - {expr: 'count(ALERTS{alertname="BreakerOverrideActive",alertstate="firing"}) or vector(0)', eval_time: 105m, exp_samples: [{labels: '{}', value: 1}]}
