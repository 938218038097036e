# Fakes and test support code, with one folder per module of src/. Header-only fakes need no
# library. Tests under src/ can link these targets too, because CMake resolves link names after all
# targets are declared.
function(bookstore_fakes name)
  cmake_parse_arguments(FAKES "" "" "SRCS;DEPS" ${ARGN})
  add_library(${name} STATIC ${FAKES_SRCS})
  target_include_directories(${name} PUBLIC "${CMAKE_SOURCE_DIR}")
  target_link_libraries(${name} PUBLIC ${FAKES_DEPS})
  bookstore_use_profile(${name} io_bound)
endfunction()

bookstore_fakes(postgres_test_database SRCS postgres/test_database.cc DEPS postgres)
bookstore_use_externals(postgres_test_database postgres pq)
target_include_directories(postgres_test_database PRIVATE ${PQ_INCLUDE})
target_compile_definitions(postgres_test_database PRIVATE BOOKSTORE_SOURCE_DIR="${CMAKE_SOURCE_DIR}")

# Two real PostgreSQL servers: a primary and its standby.
bookstore_fakes(postgres_two_servers SRCS postgres/two_servers.cc DEPS platform postgres)

# The participants' production logic, backed by in-memory maps instead of PostgreSQL.
bookstore_fakes(participants_in_memory
  SRCS inventory/in_memory_inventory.cc payment/in_memory_payments.cc
       payment/in_memory_intents.cc
  DEPS inventory_core payment_core)
bookstore_fakes(order_executor_fakes
  SRCS order_executor/fake_participants.cc order_executor/in_memory_cluster_database.cc
       order_executor/simulated_disk.cc
  DEPS cluster_record_core order_executor_core participants_in_memory)
bookstore_fakes(embedding_tiny_model SRCS embedding/tiny_model.cc DEPS base)
bookstore_fakes(suggestions_fakes SRCS suggestions/test_catalogue.cc suggestions/test_orders.cc
  DEPS postgres_test_database suggestions)

# Scriptable fake services, and contract tests that run against both a real service and its fake.
bookstore_fakes(checkout_fakes SRCS checkout/fake_services.cc
  DEPS causality contracts executor_client payment_core rpc telemetry)
bookstore_fakes(payment_contract SRCS payment/tokenise_contract.cc
  DEPS causality contracts payment_core rpc)
bookstore_fakes(payment_intent_contract SRCS payment/intent_provider_contract.cc payment/refund_provider_contract.cc
  DEPS payment_core GTest::gtest)
bookstore_test(NAME checkout_fakes_test DEPS checkout_fakes payment_contract
  SRCS checkout/fake_services_test.cc)
