bookstore_library(NAME cluster_record_core
  HDRS cluster_record.h SRCS cluster_record.cc
  DEPS base money orders_core EXTERNAL absl)

bookstore_library(NAME cluster_record
  HDRS cluster_store.h SRCS cluster_store.cc
  DEPS base cluster_record_core orders_core postgres EXTERNAL absl)

bookstore_test(NAME cluster_record_test LABELS fast database
  DEPS cluster_record order_executor_fakes orders postgres_test_database SRCS cluster_store_test.cc)
