# PostgreSQL failover and outages under load. Run with `./bookstore test --suite postgres`.
bookstore_test(NAME failover_test LABELS postgres slice TIMEOUT 240
  DEPS integration_harness postgres_two_servers SRCS failover_test.cc)
target_include_directories(failover_test PRIVATE "${CMAKE_SOURCE_DIR}/tests/integration")
