bookstore_library(NAME telemetry
  HDRS descriptors.h log.h log_line.h log_parser.h metrics.h span.h throttle.h trace.h
  SRCS descriptors.cc log.cc log_parser.cc metrics.cc span.cc throttle.cc trace.cc
  DEPS base
  EXTERNAL absl spdlog prometheus)

bookstore_test(NAME telemetry_test LABELS fast pure DEPS telemetry EXTERNAL rapidcheck
  SRCS descriptors_test.cc log_parser_test.cc log_test.cc metrics_test.cc span_test.cc throttle_test.cc trace_test.cc)
