# Deterministic simulator: the production Raft core and log on a simulated clock, network and disk.
set(sim_sources durable_model.cc environment.cc faults.cc invariant_checker.cc node_lifecycle.cc state_machines.cc recovery.cc
    runner.cc shop.cc shop_calls.cc shop_damage.cc shop_database.cc shop_disks.cc shop_membership.cc shop_network.cc
    shop_invariants.cc shop_clients.cc simulation.cc trace.cc dispatch_checker.cc)
add_library(raft_sim STATIC ${sim_sources})
target_include_directories(raft_sim PUBLIC "${CMAKE_SOURCE_DIR}")
target_link_libraries(raft_sim PUBLIC order_executor_fakes order_executor_node raft)

add_executable(raft_sim_main main.cc)
target_link_libraries(raft_sim_main PRIVATE raft_sim)
set_target_properties(raft_sim_main PROPERTIES OUTPUT_NAME raft_sim
                      RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")

bookstore_test(NAME raft_sim_test LABELS fast pure TIMEOUT 600 DEPS raft_sim SRCS simulation_test.cc)

add_subdirectory(mutants)
