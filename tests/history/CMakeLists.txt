# Linearizability checker for histories of order executor operations.
add_library(history STATIC call.cc check.cc explain.cc order_places.cc search.cc)
target_include_directories(history PUBLIC "${CMAKE_SOURCE_DIR}")
target_link_libraries(history PUBLIC json orders_core terminal)

bookstore_test(NAME history_test LABELS fast pure DEPS history
  SRCS call_test.cc check_test.cc search_test.cc)

# Records a history from a running platform: `./bookstore chaos record-history`.
add_library(history_recorder STATIC commands.cc member_calls.cc order_supply.cc recorder.cc)
target_link_libraries(history_recorder PUBLIC checkout cli contracts history orders rpc)
bookstore_optimize_for_build_time(history_recorder)
