bookstore_library(NAME configuration LAYER 3
  HDRS environment.h option_table.h option_types.h
  SRCS environment.cc option_table.cc option_types.cc
  DEPS base http process_core
  EXTERNAL absl)

bookstore_test(NAME configuration_test DEPS configuration
  SRCS environment_test.cc option_table_test.cc)
