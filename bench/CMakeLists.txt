# Benchmark binaries. bench/ may include src/, but src/ must not include bench/.

# The open-loop load generator and its measurement helpers. tests/chaos links it too.
add_library(bench_load STATIC load/disk_probe.cc load/latency_histogram.cc load/load_generator.cc load/load_connection.cc
  load/outcome_poller.cc load/temporary_platform.cc load/platform_sample.cc load/schedule.cc load/interval_stats.cc
  load/quoted_book.cc)
target_include_directories(bench_load PUBLIC "${CMAKE_SOURCE_DIR}")
target_link_libraries(bench_load PUBLIC cli)

# The subset of etcd's API that `bench cluster` calls.
set(etcd_api "${CMAKE_CURRENT_BINARY_DIR}/bench/cluster/etcd")
add_custom_command(
  OUTPUT "${etcd_api}.pb.cc" "${etcd_api}.pb.h"
  COMMAND protobuf::protoc --proto_path "${CMAKE_SOURCE_DIR}"
          --cpp_out "${CMAKE_CURRENT_BINARY_DIR}" "${CMAKE_SOURCE_DIR}/bench/cluster/etcd.proto"
  DEPENDS cluster/etcd.proto
  VERBATIM)
add_custom_target(bench_etcd_header DEPENDS "${etcd_api}.pb.h")
add_dependencies(generated_headers bench_etcd_header)
add_library(bench_etcd_api STATIC "${etcd_api}.pb.cc")
target_compile_options(bench_etcd_api PRIVATE -w)
target_include_directories(bench_etcd_api SYSTEM PUBLIC "${CMAKE_CURRENT_BINARY_DIR}")
target_link_libraries(bench_etcd_api PUBLIC protobuf::libprotobuf)

# Code that needs no running platform and is covered by unit tests.
add_library(bench_studies STATIC
  embedding/peer_process.cc
  search/generated_catalogue.cc search/ranking_quality.cc)
target_include_directories(bench_studies PUBLIC "${CMAKE_SOURCE_DIR}")
target_link_libraries(bench_studies PUBLIC catalogue_core catalogue_formats learning platform suggestions)

# The subcommands of `./bookstore bench`, one folder per area.
add_library(bench STATIC
  commands.cc
  checkout/checkout_bench.cc checkout/checkout_report.cc checkout/outage_bench.cc checkout/overload_bench.cc
  checkout/order_account.cc checkout/peer_bench.cc
  checks/service_under_test.cc checks/fraud_bench.cc checks/verification_bench.cc
  cluster/closed_loop_load.cc cluster/cluster_bench.cc cluster/cluster_report.cc
  cluster/etcd_cluster.cc cluster/executor_cluster.cc cluster/member_processes.cc
  cluster/submit_request.cc
  embedding/embedding_bench.cc embedding/embedding_peer.cc embedding/embedding_texts.cc
  recommend/recommend_bench.cc
  search/crossover_bench.cc search/quality_bench.cc search/search_bench.cc search/searcher.cc
  search/shop_search.cc)
target_link_libraries(bench PUBLIC bench_load bench_studies bench_etcd_api checkout contracts)
# Several benchmarks define file-local types with the same name, which a unity build would merge.
set_target_properties(bench PROPERTIES UNITY_BUILD OFF)
foreach(library IN ITEMS bench_load bench_studies bench)
  bookstore_use_profile(${library} cpu_bound)
endforeach()

add_executable(bookstore_bench main.cc)
target_link_libraries(bookstore_bench PRIVATE bench)
set_target_properties(bookstore_bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")

bookstore_test(NAME bench_test DEPS bench_load bench_studies EXTERNAL rapidcheck
  SRCS load/latency_histogram_test.cc load/load_generator_test.cc load/platform_sample_test.cc
       load/schedule_test.cc load/interval_stats_test.cc
       search/generated_catalogue_test.cc search/ranking_quality_test.cc)

add_subdirectory(raft)
