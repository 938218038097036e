# The payment state machine, the provider protocol and the sandbox's card rules. No I/O.
bookstore_library(NAME payment_core
  HDRS calls.h change_permit.h participant.h provider.h sandbox_rules.h
       intents/intent_calls.h intents/intent_operations.h intents/intent_steps.h
       refunds/refund_ledger.h refunds/refund_provider.h refunds/refund_steps.h
       resolution/correction.h
  SRCS calls.cc participant.cc sandbox_rules.cc
       intents/intent_calls.cc intents/intent_operations.cc intents/intent_steps.cc
       refunds/refund_ledger.cc refunds/refund_steps.cc
       resolution/correction.cc
  DEPS base causality crash money participant_core selling_core validation
  EXTERNAL absl)

bookstore_library(NAME payment
  HDRS drill_guard.h ledger_check.h payments.h provider_calls.h rows.h sandbox.h sandbox_faults.h service.h
       vault.h
       intents/authoriser.h intents/daily_comparison.h intents/intent_settlements.h intents/intent_sweeper.h
       refunds/refund_service.h refunds/refunds.h refunds/sandbox_refunds.h
       resolution/resolver.h
  SRCS drill_guard.cc ledger_check.cc payments.cc provider_calls.cc rows.cc sandbox.cc sandbox_faults.cc
       service.cc vault.cc
       intents/authoriser.cc intents/daily_comparison.cc intents/intent_settlements.cc intents/intent_sweeper.cc
       refunds/refund_service.cc refunds/refunds.cc refunds/sandbox_refunds.cc
       resolution/resolver.cc
  DEPS base causality checkers contracts crash crypto ids money participant participant_core payment_core postgres
       rpc selling_core telemetry validation)

bookstore_test(NAME payment_core_test LABELS fast pure SRCS participant_test.cc sandbox_rules_test.cc
  intents/intent_rules_test.cc
  refunds/refund_steps_test.cc
  DEPS participants_in_memory payment_core payment_intent_contract)
bookstore_test(NAME payment_test LABELS fast database TIMEOUT 300
  SRCS drill_guard_test.cc faults_test.cc ledger_check_test.cc payments_test.cc sandbox_test.cc sequences_test.cc
       service_test.cc vault_test.cc
       intents/daily_comparison_test.cc intents/intent_payments_test.cc intents/intent_service_test.cc
       resolution/resolver_test.cc
       refunds/refunds_test.cc
  DEPS payment payment_contract payment_intent_contract participants_in_memory postgres_test_database)
