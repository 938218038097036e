# Explicit-state model of the commit protocol, built on the production cores (docs/adr/0011).
add_library(checkout_model STATIC
  canonical.cc checkout_model.cc executor.cc executor_new_cluster.cc participants.cc
  provider_replay.cc replicated_log.cc scopes.cc orchestrators.cc orchestrators_submission.cc
  submissions.cc)
# No unity build: the sources define file-local helpers with the same names.
set_target_properties(checkout_model PROPERTIES UNITY_BUILD OFF)
target_include_directories(checkout_model PUBLIC "${CMAKE_SOURCE_DIR}")
target_link_libraries(checkout_model PUBLIC executor_client_core inventory_core
  order_executor_core order_executor_node orders_core payment)

# Run by the suites `models` and `mutants`.
add_executable(checkout_models models_main.cc)
target_link_libraries(checkout_models PRIVATE checkout_model)

# Model of the cleanup protocol at the checkers; run by the same suites.
add_executable(clean_up_models clean_up_main.cc clean_up_model.cc)
target_include_directories(clean_up_models PRIVATE "${CMAKE_SOURCE_DIR}")
target_link_libraries(clean_up_models PRIVATE checkers checkout_core)

# Model of an order that pays with a payment method; run by the same suites.
add_executable(payment_models
  intents/executor.cc intents/main.cc intents/model.cc intents/provider.cc intents/service.cc)
target_link_libraries(payment_models PRIVATE checkout_model)

bookstore_test(NAME models_explorer_test LABELS fast pure DEPS base SRCS explorer_test.cc)
# It starts no thread, so the suite `tsan-services` excludes it.
bookstore_test(NAME models_test DEPS checkout_model SRCS checkout_model_test.cc)
