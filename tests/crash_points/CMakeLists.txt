# Crashes a process immediately before and after every durable write of an order. The suite needs a
# build with BOOKSTORE_CRASH_POINTS; its list of cases is tested in every build.
add_library(crash_point_cases STATIC cases.cc result_table.cc)
target_include_directories(crash_point_cases PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")
target_link_libraries(crash_point_cases PUBLIC crash)

bookstore_test(NAME crash_point_table_test LABELS fast pure DEPS crash_point_cases
  SRCS table_test.cc)
if(BOOKSTORE_CRASH_POINTS)
  bookstore_test(NAME crash_points_test LABELS crash-points database SERIAL TIMEOUT 3600
    DEPS crash_point_cases ids integration_harness
    SRCS crash_points_test.cc after_payment.cc crash_platform.cc operator.cc checkout_client.cc scenario_spec.cc)
endif()
