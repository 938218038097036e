bookstore_library(NAME configuration
  HDRS option_table.h option_types.h
  SRCS option_table.cc option_types.cc
  DEPS base http process_core
  EXTERNAL absl)

bookstore_test(NAME configuration_test DEPS configuration
  SRCS option_table_test.cc)
