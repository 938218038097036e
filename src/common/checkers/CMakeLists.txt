bookstore_library(NAME checkers PROFILE cpu_bound
  HDRS order_lifecycle.h order_registry.h required_order.h tombstones.h
  SRCS order_lifecycle.cc order_registry.cc required_order.cc tombstones.cc
  DEPS base causality)

bookstore_test(NAME checkers_test TIMEOUT 900 LABELS fast pure DEPS checkers
  SRCS order_lifecycle_test.cc order_registry_test.cc required_order_test.cc tombstones_test.cc)
