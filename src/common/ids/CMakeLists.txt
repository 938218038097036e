bookstore_library(NAME ids PROFILE cpu_bound
  HDRS ids.h
  SRCS ids.cc
  DEPS base)

bookstore_test(NAME ids_test LABELS fast pure DEPS ids EXTERNAL rapidcheck
  SRCS ids_test.cc)
