# Fault injection under load: `./bookstore chaos` and `./bookstore test --suite chaos`.
add_library(chaos_stats STATIC chaos_stats.cc fault_spec.cc)
target_include_directories(chaos_stats PUBLIC "${CMAKE_SOURCE_DIR}")
target_link_libraries(chaos_stats PUBLIC base json terminal)

add_library(chaos STATIC chaos.cc nemesis.cc executor_cluster.cc retrying_client.cc small_disk.cc)
target_link_libraries(chaos PUBLIC bench_load catalogue_files chaos_stats history_recorder)
bookstore_use_profile(chaos io_bound)

add_executable(bookstore_chaos main.cc)
target_link_libraries(bookstore_chaos PRIVATE chaos)
set_target_properties(bookstore_chaos PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")

add_library(chaos_slow_disk MODULE slow_disk.cc)
add_library(chaos_process_faults MODULE process_faults.cc slow_disk.cc)
target_link_libraries(chaos_process_faults PRIVATE ${CMAKE_DL_LIBS})
set_target_properties(chaos_slow_disk chaos_process_faults PROPERTIES LIBRARY_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")
add_dependencies(bookstore_chaos chaos_slow_disk)
# Without this symbol, the slow-disk faults would pass without any effect.
bookstore_command_test(NAME slow_disk_exports_fdatasync LABELS slice BUILDS chaos_slow_disk
  COMMAND sh -c [[nm --dynamic --defined-only "$1" | grep -w fdatasync]] sh $<TARGET_FILE:chaos_slow_disk>)

bookstore_test(NAME chaos_stats_test LABELS fast pure DEPS chaos_stats SRCS chaos_stats_test.cc fault_spec_test.cc)
