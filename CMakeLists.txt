# Adds the source folders in layer order (docs/architecture.md).
cmake_minimum_required(VERSION 3.25)
project(bookstore VERSION 0.1.0 LANGUAGES CXX)

list(APPEND CMAKE_MODULE_PATH "${CMAKE_SOURCE_DIR}/cmake")
include(compiler)
include(crash_points)
include(externals)
include(layers)
include(testing)

foreach(folder IN ITEMS
    # layer 0
    lib/base lib/i18n
    # layer 1
    lib/json lib/causality lib/resilience lib/raft lib/crypto lib/telemetry lib/terminal lib/learning
    lib/markup lib/spreadsheet
    common/ids common/money common/crash common/keys common/checkers common/failure_policy common/validation
    common/contracts
    # layer 2
    lib/embedding common/rpc lib/http lib/otlp lib/postgres
    # layer 3
    shop/ordering/shop shop/catalogue/catalogue shop/ordering/orders shop/ordering/cluster_record shop/ordering/executor_client common/operators common/api common/participant common/process
    common/configuration
    # layer 4
    services/transaction_verification shop/ordering/shop/settings services/fraud_detection services/suggestions
    services/inventory services/payment services/payment/stripe shop/ordering/checkout services/order_executor tools/platform
    shop/catalogue/covers shop/fulfilment/fulfilment shop/fulfilment/documents shop/fulfilment/outbox
    # layer 5
    shop/catalogue/catalogue_routes shop/ordering/ordering_routes shop/fulfilment/fulfilment_routes
    services/orchestrator tools/cli)
  add_subdirectory(src/${folder})
endforeach()

set(CMAKE_UNITY_BUILD ${BOOKSTORE_UNITY})
add_subdirectory(apps)
include(install)
add_subdirectory(bench)
add_subdirectory(tests)

bookstore_check_includes()
