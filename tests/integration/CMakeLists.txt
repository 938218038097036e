# Integration tests that start the real binaries in build/<preset>/bin. They are skipped if the
# binaries are not built or no test database is configured.
add_library(integration_harness STATIC contract.cc test_platform.cc)
target_include_directories(integration_harness PUBLIC
  "${CMAKE_CURRENT_SOURCE_DIR}")
target_link_libraries(integration_harness PUBLIC chaos cli http json postgres_test_database
  GTest::gtest)
target_compile_definitions(integration_harness PRIVATE
  BOOKSTORE_BINARIES="${CMAKE_BINARY_DIR}/bin" BOOKSTORE_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
bookstore_use_profile(integration_harness io_bound)

bookstore_test(NAME integration_contract_test LABELS fast DEPS integration_harness
  SRCS contract_test.cc)
bookstore_test(NAME integration_responses_test LABELS fast database integration TIMEOUT 300
  DEPS integration_harness SRCS responses_test.cc)
bookstore_test(NAME integration_orders_test LABELS fast database integration TIMEOUT 300
  DEPS integration_harness SRCS orders_test.cc)
bookstore_test(NAME integration_kill_test LABELS fast database integration TIMEOUT 300
  DEPS integration_harness SRCS kill_test.cc)

# High-concurrency tests. Run with `./bookstore test --suite races`.
bookstore_test(NAME integration_races_test LABELS races SERIAL TIMEOUT 400
  DEPS integration_harness SRCS races_test.cc)

bookstore_test(NAME integration_review_test LABELS fast database integration TIMEOUT 300
  DEPS integration_harness contracts orders payment SRCS review_test.cc)

bookstore_test(NAME integration_provider_faults_test LABELS fast database integration TIMEOUT 300
  DEPS integration_harness payment SRCS provider_faults_test.cc)

bookstore_test(NAME integration_card_testing_test LABELS fast database integration TIMEOUT 300
  DEPS integration_harness SRCS card_testing_test.cc)

bookstore_test(NAME integration_checkers_test LABELS fast database integration TIMEOUT 300
  DEPS integration_harness SRCS checkers_test.cc)

bookstore_test(NAME integration_recommendations_test LABELS fast database integration TIMEOUT 300
  DEPS integration_harness SRCS recommendations_test.cc)

bookstore_test(NAME integration_tls_test LABELS fast database integration TIMEOUT 300
  DEPS integration_harness SRCS tls_test.cc)

bookstore_test(NAME integration_breakers_test LABELS fast database integration TIMEOUT 300
  DEPS integration_harness SRCS breakers_test.cc)

bookstore_test(NAME integration_damaged_rows_test LABELS fast database integration TIMEOUT 300
  DEPS integration_harness contracts SRCS damaged_rows_test.cc)
