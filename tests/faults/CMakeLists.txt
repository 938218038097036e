# Tests each dependency of an order with each kind of fault: `./bookstore test --suite faults`.
add_library(fault_matrix STATIC matrix.cc)
target_include_directories(fault_matrix PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")
target_link_libraries(fault_matrix PUBLIC base absl::strings)

bookstore_test(NAME fault_parts_test LABELS fast pure DEPS fault_matrix platform
  SRCS frames.cc fault_injector.cc matrix_test.cc fault_injector_test.cc)
bookstore_test(NAME faults_test LABELS faults SERIAL TIMEOUT 900 DEPS fault_matrix integration_harness
  SRCS faults_test.cc frames.cc fault_injector.cc)
