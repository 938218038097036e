bookstore_library(NAME fulfilment_core
  HDRS plan.h record.h record_json.h
  SRCS record.cc plan.cc record_json.cc
  DEPS base ids json money orders_core selling_core validation
  EXTERNAL absl)

bookstore_library(NAME fulfilment
  HDRS refund_sync.h rows.h store.h
  SRCS read.cc refund_sync.cc store.cc
  DEPS base crash fulfilment_core json orders postgres
  EXTERNAL absl)

bookstore_test(NAME fulfilment_core_test LABELS fast pure DEPS fulfilment_core SRCS plan_test.cc)
bookstore_test(NAME fulfilment_test LABELS fast database DEPS fulfilment postgres_test_database
  SRCS store_test.cc)
