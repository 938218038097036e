# Text scenarios for the claims of the Raft paper and thesis, and random fault injection. Both run
# on the same in-memory cluster.
bookstore_test(NAME raft_scenarios_test LABELS fast pure TIMEOUT 300 DEPS raft
  SRCS cluster.cc faults_test.cc scenario.cc scenarios_test.cc)
