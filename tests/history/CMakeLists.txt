# Linearizability checker for histories of order executor operations.
add_library(history STATIC operation.cc check.cc explain.cc order_model.cc search.cc)
target_include_directories(history PUBLIC "${CMAKE_SOURCE_DIR}")
target_link_libraries(history PUBLIC json orders_core terminal)

bookstore_test(NAME history_test LABELS fast pure DEPS history
  SRCS operation_test.cc check_test.cc search_test.cc)

# Records a history from a running platform: `./bookstore chaos record-history`.
add_library(history_recorder STATIC commands.cc cluster_client.cc order_generator.cc recorder.cc)
target_link_libraries(history_recorder PUBLIC checkout cli contracts history orders rpc)
bookstore_use_profile(history_recorder io_bound)
