bookstore_library(NAME inventory_core
  HDRS calls.h participant.h stock.h
  SRCS calls.cc participant.cc stock.cc
  DEPS base causality participant_core)

bookstore_library(NAME inventory
  HDRS service.h store.h
  SRCS service.cc store.cc
  DEPS base causality contracts crash ids inventory_core participant participant_core postgres rpc telemetry)

bookstore_test(NAME inventory_core_test LABELS fast pure SRCS participant_test.cc
  DEPS inventory_core EXTERNAL rapidcheck)
bookstore_test(NAME inventory_store_test LABELS fast database TIMEOUT 300 SRCS sequences_test.cc service_test.cc
       store_test.cc
  DEPS ids inventory participants_in_memory postgres_test_database)
