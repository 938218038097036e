# Replays etcd-io/raft's data-driven scripts against src/lib/raft. Built as a test and as the
# program behind `./bookstore conformance raft`.
add_library(raft_conformance STATIC comparison.cc confchange_suite.cc cluster.cc
            interaction_suite.cc quorum_suite.cc report.cc
            runner.cc script.cc)
target_include_directories(raft_conformance PUBLIC "${CMAKE_SOURCE_DIR}")
target_link_libraries(raft_conformance PUBLIC raft)

add_executable(raft_conformance_main main.cc)
target_link_libraries(raft_conformance_main PRIVATE raft_conformance)
target_compile_definitions(raft_conformance_main PRIVATE BOOKSTORE_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
set_target_properties(raft_conformance_main PROPERTIES OUTPUT_NAME raft_conformance
                      RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")

bookstore_test(NAME raft_conformance_test LABELS fast pure DEPS raft_conformance
  SRCS conformance_test.cc script_test.cc)
