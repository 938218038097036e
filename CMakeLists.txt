# Adds the source folders so that each follows its dependencies (docs/architecture.md).
cmake_minimum_required(VERSION 3.25)
project(bookstore VERSION 1.0.0 LANGUAGES CXX)

list(APPEND CMAKE_MODULE_PATH "${CMAKE_SOURCE_DIR}/cmake")
include(compiler)
include(crash_points)
include(externals)
include(layers)
include(testing)

function(add_modules group)
  foreach(module IN LISTS ARGN)
    add_subdirectory(src/${group}/${module})
  endforeach()
endfunction()

add_modules(lib base i18n json causality resilience raft crypto telemetry terminal learning markup spreadsheet
  embedding http otlp postgres)
add_modules(common ids money crash keys checkers failure_policy validation contracts rpc operators participant backup_state
  process configuration api)
add_modules(shop catalogue covers selling selling/settings orders cluster_record executor_client checkout fulfilment
  documents going_live outbox catalogue/routes orders/routes fulfilment/routes)
add_modules(services transaction_verification fraud_detection suggestions inventory payment payment/stripe
  order_executor orchestrator)
add_modules(ops platform cli)

set(CMAKE_UNITY_BUILD ${BOOKSTORE_UNITY})
add_subdirectory(apps)
include(install)
add_subdirectory(bench)
add_subdirectory(tests)

bookstore_check_includes()
