# The schemas are compiled in, so that the OpenAPI document always matches the binary.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS schemas.json)
file(READ schemas.json BOOKSTORE_SCHEMAS)
string(REPLACE [[@PROJECT_VERSION@]] "${PROJECT_VERSION}" BOOKSTORE_SCHEMAS "${BOOKSTORE_SCHEMAS}")
configure_file(gateway/schemas.cc.in schemas.cc @ONLY)

bookstore_library(NAME orchestrator
  HDRS backends.h options.h payment_options.h static_files.h
       admin_api/breaker_routes.h admin_api/diagnostics_routes.h admin_api/fault_routes.h admin_api/fraud_formats.h
       admin_api/fraud_routes.h admin_api/status_stream.h
       gateway/base_path.h gateway/gateway.h gateway/limit_options.h gateway/openapi.h gateway/operator_auth.h
       gateway/request_limits.h gateway/request_slots.h
       health/backup_monitor.h
       health/cluster_monitor.h health/dependency_probes.h health/health_routes.h health/platform_key_check.h
  SRCS backends.cc metrics.cc options.cc payment_options.cc static_files.cc
       admin_api/breaker_routes.cc admin_api/diagnostics_routes.cc admin_api/fault_routes.cc admin_api/fraud_formats.cc
       admin_api/fraud_routes.cc admin_api/status_stream.cc
       gateway/base_path.cc gateway/gateway.cc gateway/limit_options.cc gateway/openapi.cc gateway/operator_auth.cc
       gateway/request_limits.cc gateway/request_slots.cc
       health/backup_monitor.cc
       health/cluster_monitor.cc health/dependency_probes.cc health/health_routes.cc health/platform_key_check.cc
       "${CMAKE_CURRENT_BINARY_DIR}/schemas.cc"
  DEPS api backup_state base catalogue catalogue_routes
       checkout cluster_record configuration contracts covers crypto documents_core
       executor_client failure_policy failure_policy_file forced_breakers fraud_detection_core fulfilment_routes http
       ids json keys learning operators order_routes orders outbox postgres process resilience rpc telemetry
  EXTERNAL absl threads)

# The tests of the features' routes need a complete orchestrator. They share these two binaries, so
# that its headers are not compiled once per feature.
foreach(feature IN ITEMS catalogue orders fulfilment)
  set(${feature} ../../shop/${feature}/routes)
endforeach()

bookstore_test(NAME orchestrator_test DEPS checkout_fakes orchestrator
  SRCS bad_input_test.cc options_test.cc payment_options_test.cc static_files_test.cc
       admin_api/diagnostics_routes_test.cc admin_api/fault_routes_test.cc admin_api/fraud_formats_test.cc
       gateway/gateway_test.cc gateway/openapi_test.cc gateway/operator_auth_test.cc gateway/request_limits_test.cc
       gateway/route_access_test.cc
       health/dependency_probes_test.cc
       ${catalogue}/recommendation_routes_test.cc ${catalogue}/stale_cache_test.cc
       ${orders}/settings_watch_test.cc ${orders}/shop_routes_test.cc ${orders}/stripe_webhook_test.cc
       ../../common/api/request_headers_test.cc)

# These tests need PostgreSQL.
bookstore_test(NAME orchestrator_api_test LABELS fast database TIMEOUT 300
  DEPS orchestrator checkout_fakes postgres_test_database
  SRCS api_test.cc
       admin_api/audit_log_route_test.cc admin_api/breaker_routes_test.cc admin_api/fraud_routes_test.cc
       admin_api/status_stream_test.cc
       health/backup_monitor_test.cc health/cluster_monitor_test.cc
       ${catalogue}/book_routes_test.cc ${catalogue}/book_search_test.cc ${catalogue}/edit_routes_test.cc
       ${catalogue}/exclusion_routes_test.cc ${catalogue}/import_routes_test.cc ${catalogue}/storefront_test.cc
       ${fulfilment}/fulfilment_routes_test.cc ${fulfilment}/outbox_routes_test.cc ${fulfilment}/packing_routes_test.cc
       ${fulfilment}/paid_order_routes_test.cc ${fulfilment}/sandbox_route_test.cc
       ${orders}/checkout_routes_test.cc ${orders}/customer_routes_test.cc ${orders}/order_link_test.cc
       ${orders}/order_routes_test.cc ${orders}/order_sse_test.cc ${orders}/payment_route_test.cc
       ${orders}/personal_data_routes_test.cc ${orders}/retention_worker_test.cc ${orders}/subscriptions_test.cc
       ${orders}/request_fields_test.cc ${orders}/timeline_routes_test.cc ${orders}/voucher_routes_test.cc)
