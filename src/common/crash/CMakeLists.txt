bookstore_library(NAME crash
  HDRS crash_point.h durable_writes.h
  SRCS crash_point.cc
  DEPS base)

bookstore_test(NAME crash_test LABELS fast pure DEPS crash
  SRCS crash_point_test.cc)

# Checks that CMake rejects crash points in a Release build.
bookstore_command_test(NAME crash_points_rejected_in_release LABELS fast
  COMMAND ${CMAKE_COMMAND} -DBOOKSTORE_CRASH_POINTS=ON -DCMAKE_BUILD_TYPE=Release -P cmake/crash_points.cmake)
set_tests_properties(crash_points_rejected_in_release PROPERTIES
  PASS_REGULAR_EXPRESSION "a Release build must not be")
