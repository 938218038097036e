bookstore_library(NAME causality LAYER 1 PROFILE cpu_bound
  HDRS block_queue.h history.h host_name.h order_registry.h order_lifecycle.h recorder.h required_order.h shiviz.h
       timeline.h tombstones.h vector_clock.h
  SRCS history.cc host_name.cc order_registry.cc order_lifecycle.cc required_order.cc shiviz.cc timeline.cc
       tombstones.cc vector_clock.cc
  DEPS base)

bookstore_test(NAME causality_test TIMEOUT 900 LABELS fast pure DEPS causality
  SRCS block_queue_test.cc history_test.cc host_name_test.cc order_registry_test.cc order_lifecycle_test.cc reachability_test.cc
       required_order_test.cc shiviz_test.cc timeline_test.cc tombstones_test.cc
       vector_clock_test.cc)
