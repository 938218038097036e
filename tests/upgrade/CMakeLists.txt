# Builds a simulated next version of the order executor: the same sources with a copy of
# format_version.h whose format is one higher. The product binaries are unaffected.
# rolling_upgrade.py runs both versions.
set(original "${CMAKE_SOURCE_DIR}/src/services/order_executor/state_machine/format_version.h")
set(ahead "${CMAKE_CURRENT_BINARY_DIR}/ahead")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${original}")
file(READ "${original}" text)
if(NOT text MATCHES "uint32_t kFormat = ([0-9]+);")
  message(FATAL_ERROR "tests/upgrade: format_version.h does not contain `uint32_t kFormat = N;`")
endif()
math(EXPR next "${CMAKE_MATCH_1} + 1")
string(REPLACE "uint32_t kFormat = ${CMAKE_MATCH_1};" "uint32_t kFormat = ${next};" text "${text}")
file(GENERATE OUTPUT "${ahead}/order_executor/state_machine/format_version.h" CONTENT "${text}")

set(sources "${CMAKE_SOURCE_DIR}/apps/order_executor_main.cc")
foreach(library IN ITEMS order_executor_core order_executor_disk order_executor_node order_executor)
  get_target_property(files ${library} SOURCES)
  get_target_property(folder ${library} SOURCE_DIR)
  list(TRANSFORM files PREPEND "${folder}/")
  list(APPEND sources ${files})
endforeach()
add_executable(order_executor_ahead EXCLUDE_FROM_ALL ${sources})
target_include_directories(order_executor_ahead PRIVATE "${ahead}")
target_link_libraries(order_executor_ahead PRIVATE causality cluster_record contracts forced_breakers orders participant
                      configuration postgres process raft rpc)
if(BOOKSTORE_UNITY)
  set_target_properties(order_executor_ahead PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 24)
endif()
set_target_properties(order_executor_ahead PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}"
                      EXPORT_COMPILE_COMMANDS OFF)
