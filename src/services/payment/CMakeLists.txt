# The payment state machine, the provider protocol and the sandbox's card rules. No I/O.
bookstore_library(NAME payment_core LAYER 3
  HDRS calls.h participant.h provider.h provider_steps.h sandbox_rules.h
  SRCS calls.cc participant.cc provider_steps.cc sandbox_rules.cc
  DEPS base causality participant_core transaction_verification_core
  EXTERNAL absl)

bookstore_library(NAME payment LAYER 4
  HDRS ledger_check.h payments.h provider_calls.h rows.h sandbox.h sandbox_faults.h sandbox_ledger.h service.h
       vault.h vault_sweeper.h
  SRCS ledger_check.cc payments.cc provider_calls.cc rows.cc sandbox.cc sandbox_faults.cc sandbox_ledger.cc
       service.cc vault.cc vault_sweeper.cc
  DEPS base causality contracts crypto participant participant_core payment_core postgres rpc telemetry)

bookstore_test(NAME payment_core_test LABELS fast pure SRCS participant_test.cc sandbox_rules_test.cc
  DEPS payment_core)
bookstore_test(NAME payment_test LABELS fast database TIMEOUT 300
  SRCS faults_test.cc ledger_check_test.cc payments_test.cc sandbox_test.cc sequences_test.cc
       service_test.cc vault_sweeper_test.cc vault_test.cc
  DEPS payment payment_contract participants_in_memory postgres_test_database)
