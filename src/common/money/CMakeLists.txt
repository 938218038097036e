bookstore_library(NAME money LAYER 0 PROFILE cpu_bound
  HDRS currency.h money.h
  SRCS currency.cc money.cc
  DEPS base)

bookstore_test(NAME money_test LABELS fast pure DEPS money EXTERNAL rapidcheck
  SRCS currency_test.cc money_test.cc)
