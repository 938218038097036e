bookstore_library(NAME checkout_core
  HDRS api/cart_json.h api/response.h api/field_reader.h api/card_number.h cleanup/protocol.h submission/clock_jump_guard.h validation/step_graph.h pricing.h api/request.h stock/demand.h
  SRCS api/cart_json.cc api/response.cc api/field_reader.cc api/card_number.cc cleanup/protocol.cc validation/step_graph.cc pricing.cc
       api/request.cc stock/demand.cc
  DEPS api_core base causality failure_policy ids json money orders_core resilience selling_core validation
  EXTERNAL absl)

bookstore_test(NAME checkout_core_test LABELS fast pure DEPS checkout_core EXTERNAL rapidcheck
  SRCS api/response_test.cc api/card_number_test.cc cleanup/protocol_test.cc submission/clock_jump_guard_test.cc validation/step_graph_scenario_test.cc
       validation/step_graph_test.cc pricing_test.cc api/request_test.cc stock/demand_test.cc)

bookstore_library(NAME checkout
  HDRS checkout.h quote.h validation/step_runner.h cleanup/worker.h validation/client_address.h validation/decline_reports.h idempotency/status_by_key.h idempotency/hmac_keys.h idempotency/key_and_price_lookup.h outcome.h cleanup/trigger.h submission/review.h
       runner.h context.h counters.h validation/step_messages.h submission/submit.h api/suggestion_json.h
       payment/card_facts.h payment/payment_worker.h payment/register_method.h stock/queue.h
  SRCS payment/payment_worker.cc payment/register_method.cc stock/queue.cc
       checkout.cc quote.cc validation/step_runner.cc cleanup/worker.cc validation/client_address.cc validation/decline_reports.cc idempotency/status_by_key.cc idempotency/hmac_keys.cc idempotency/key_and_price_lookup.cc outcome.cc submission/review.cc
       runner.cc validation/step_messages.cc submission/submit.cc api/suggestion_json.cc
  DEPS base catalogue causality checkout_core contracts crash crypto executor_client failure_policy ids json keys
       money orders orders_core postgres resilience rpc selling_core telemetry vouchers
  EXTERNAL threads)

bookstore_test(NAME checkout_test LABELS fast database
  DEPS checkout checkout_fakes ids postgres_test_database
  SRCS validation/client_address_test.cc validation/decline_reports_test.cc submission/submit_test.cc checker_failover_test.cc idempotency/status_by_key_test.cc idempotency/hmac_keys_test.cc outcome_test.cc submission/review_test.cc
       cleanup/worker_test.cc payment/payment_worker_test.cc quote_test.cc runner_test.cc stock/queue_test.cc validation/step_messages_test.cc)
