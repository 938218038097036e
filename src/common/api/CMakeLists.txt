# api_core: the table of problems, which checkout's pure core uses too.
bookstore_library(NAME api_core HDRS problem_kinds.h SRCS problem_kinds.cc DEPS base EXTERNAL absl)

bookstore_library(NAME api
  HDRS call.h customer_auth.h problems.h request_headers.h route.h static_response.h
  SRCS call.cc customer_auth.cc problems.cc request_headers.cc route.cc static_response.cc
  DEPS api_core base crypto http ids json keys operators_core postgres telemetry
  EXTERNAL absl)
