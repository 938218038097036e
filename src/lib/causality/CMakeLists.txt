bookstore_library(NAME causality PROFILE cpu_bound
  HDRS history.h recorder.h shiviz.h
       timeline.h vector_clock.h
  SRCS history.cc shiviz.cc timeline.cc
       vector_clock.cc
  DEPS base)

bookstore_test(NAME causality_test TIMEOUT 900 LABELS fast pure DEPS causality
  SRCS history_test.cc reachability_test.cc
       shiviz_test.cc timeline_test.cc
       vector_clock_test.cc)
