# `./bookstore bench raft`: benchmarks of the Raft core in memory and of the WAL on disk.
add_executable(raft_bench main.cc core_bench.cc in_memory_cluster.cc heap.cc single_node.cc log_bench.cc etcd_baseline.cc
  report.cc scratch_disk.cc)
target_include_directories(raft_bench PRIVATE "${CMAKE_SOURCE_DIR}")
target_link_libraries(raft_bench PRIVATE terminal json order_executor_disk raft)
set_target_properties(raft_bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")
