bookstore_library(NAME orders_core
  HDRS cards/card_budget.h key_decision.h line_json.h order.h state.h
       payment/payment_decision.h
  SRCS cards/card_budget.cc key_decision.cc line_json.cc order.cc state.cc
       payment/payment_decision.cc
  DEPS base ids json money)

bookstore_library(NAME orders
  HDRS cards/card_attempts.h cleanup_rows.h customer_orders.h history.h operator_view.h personal_data.h rows.h store.h
       payment/awaiting_orders.h
  SRCS payment/awaiting_orders.cc
       cards/card_attempts.cc claim.cc cleanup_rows.cc customer_orders.cc history.cc operator_view.cc
       personal_data.cc projection.cc store.cc
  DEPS base causality crash crypto ids json keys money orders_core postgres telemetry
  EXTERNAL threads zlib)

bookstore_library(NAME forced_breakers
  HDRS forced_breakers.h SRCS forced_breakers.cc
  DEPS base failure_policy failure_policy_file postgres resilience telemetry
  EXTERNAL absl threads)

bookstore_test(NAME orders_core_test LABELS fast pure DEPS orders_core
  SRCS cards/declines_test.cc key_decision_test.cc payment/payment_decision_test.cc state_test.cc)
bookstore_test(NAME orders_test LABELS fast database DEPS orders postgres_test_database
  SRCS cards/card_attempts_test.cc cleanup_rows_test.cc customer_orders_test.cc history_test.cc lease_test.cc operator_view_test.cc payment/awaiting_orders_test.cc personal_data_test.cc query_plans_test.cc review_test.cc store_test.cc voucher_claim_test.cc)
