# Failure-handling algorithms without I/O, used by rpc, http and checkout.
bookstore_library(NAME resilience
  HDRS admission.h circuit_breaker.h cpu_limit.h retry_budget.h
    token_buckets.h
  SRCS circuit_breaker.cc cpu_limit.cc admission.cc token_buckets.cc
  DEPS base)

bookstore_test(NAME resilience_test LABELS fast pure DEPS resilience
  SRCS admission_test.cc circuit_breaker_test.cc cpu_limit_test.cc token_buckets_test.cc)
