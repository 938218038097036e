bookstore_library(NAME money PROFILE cpu_bound
  HDRS money.h
  SRCS money.cc
  DEPS base)

bookstore_test(NAME money_test LABELS fast pure DEPS money EXTERNAL rapidcheck
  SRCS money_test.cc)
