# Generates version.cc. It depends on the reflog of HEAD, which changes with every commit and
# checkout. Outside a git repository the version has no commit hash unless BOOKSTORE_REVISION is set.
set(BOOKSTORE_REVISION "$ENV{BOOKSTORE_REVISION}" CACHE STRING
  "Source revision to report instead of the current commit")
if(NOT BOOKSTORE_REVISION MATCHES "^[A-Za-z0-9._+~-]*$")
  message(FATAL_ERROR "BOOKSTORE_REVISION '${BOOKSTORE_REVISION}' is not valid; use letters, digits and ._+~-")
endif()
execute_process(COMMAND git -C "${CMAKE_SOURCE_DIR}" rev-parse --path-format=absolute --git-path logs/HEAD
                OUTPUT_VARIABLE head_log OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
if(NOT EXISTS "${head_log}")
  set(head_log "")
endif()
add_custom_command(OUTPUT "${CMAKE_CURRENT_BINARY_DIR}/version.cc"
  COMMAND "${CMAKE_COMMAND}" "-DSOURCE_DIR=${CMAKE_SOURCE_DIR}" "-DPROJECT_VERSION=${PROJECT_VERSION}"
          "-DREVISION=${BOOKSTORE_REVISION}"
          "-DOUTPUT=${CMAKE_CURRENT_BINARY_DIR}/version.cc" -P "${CMAKE_CURRENT_SOURCE_DIR}/version.cmake"
  DEPENDS version.cc.in version.cmake ${head_log} VERBATIM)

bookstore_library(NAME process_core HDRS options.h SRCS options.cc DEPS base EXTERNAL absl)

bookstore_library(NAME process
  HDRS clock_host.h command_line.h database_options.h file_watch.h health_routes.h policy_options.h process.h readiness.h transport_options.h version.h
  SRCS clock_host.cc command_line.cc file_watch.cc health_routes.cc policy_options.cc process.cc readiness.cc transport_options.cc
       "${CMAKE_CURRENT_BINARY_DIR}/version.cc"
  DEPS base causality checkers contracts crypto failure_policy failure_policy_file http json otlp postgres
       process_core resilience rpc telemetry
  EXTERNAL absl cli11 jemalloc threads)

bookstore_test(NAME process_test DEPS configuration failure_policy process
  SRCS clock_host_test.cc options_test.cc process_test.cc policy_options_test.cc readiness_test.cc transport_options_test.cc)
