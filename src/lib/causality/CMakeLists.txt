bookstore_library(NAME causality PROFILE cpu_bound
  HDRS event_names.h history.h recorder.h shiviz.h
       timeline.h vector_clock.h
  SRCS event_names.cc history.cc shiviz.cc timeline.cc
       vector_clock.cc
  DEPS base)

bookstore_test(NAME causality_test TIMEOUT 900 LABELS fast pure DEPS causality
  SRCS event_names_test.cc history_test.cc reachability_test.cc
       shiviz_test.cc timeline_test.cc
       vector_clock_test.cc)
