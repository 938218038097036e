# Terminal output for command-line tools: tables, colours, progress bars and local times.
bookstore_library(NAME terminal
  HDRS console.h local_time.h text.h
  SRCS console.cc local_time.cc text.cc
  DEPS base
  EXTERNAL absl)

bookstore_test(NAME terminal_test LABELS fast pure DEPS terminal SRCS local_time_test.cc text_test.cc)
