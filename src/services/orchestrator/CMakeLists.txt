# The OpenAPI document is compiled in, so that it always matches the binary.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS middleware/openapi.json)
file(READ middleware/openapi.json BOOKSTORE_OPENAPI)
configure_file(middleware/openapi_document.cc.in openapi_document.cc @ONLY)

# Separate from the orchestrator, so that a fuzz target can link it.
bookstore_library(NAME stripe_event LAYER 4 HDRS payments_api/stripe_event.h SRCS payments_api/stripe_event.cc
  DEPS base crypto ids json EXTERNAL absl)

bookstore_library(NAME orchestrator LAYER 7
  HDRS admin_api/order_json.h admin_api/personal_data_routes.h retention_worker.h admin_api/admin_router.h admin_api/order_routes.h auth/audited_exchange.h auth/route_access.h admin_api/audit_log_route.h admin_api/checkout_stats.h backends.h catalogue_api/book_json.h
       catalogue_api/book_page.h catalogue_api/book_routes.h catalogue_api/book_search.h orders_api/checkout_route.h catalogue_api/country_route.h
       auth/customer_auth.h orders_api/customer_routes.h orders_api/payment_route.h orders_api/viewer.h orders_api/order_link.h orders_api/paid_order_routes.h
       middleware/database_dispatch.h health/cluster_monitor.h health/dependency_probes.h admin_api/import_route.h health/platform_key_check.h admin_api/books/book_record.h admin_api/books/edit_routes.h 
       middleware/query_validation.h orders_api/order_change_listener.h middleware/openapi.h auth/admin_auth.h admin_api/action_request.h options.h admin_api/breaker_routes.h orders_api/order_sse.h
       orders_api/order_subscription.h orders_api/pagination.h orders_api/order_route.h orders_api/subscription_registry.h middleware/static_files.h admin_api/status_stream.h
       catalogue_api/recommendation_routes.h routes.h route_context.h catalogue_api/stock_levels.h orders_api/timeline_route.h
       admin_api/diagnostics_routes.h catalogue_api/cover_route.h catalogue_api/stale_cache.h admin_api/leader_history.h admin_api/log_search.h admin_api/fault_route.h
       storefront/site.h storefront/base_path.h storefront/page_html.h storefront/page_routes.h storefront/site_response.h storefront/sitemap_routes.h storefront/structured_data.h
       shop_api/settings_watch.h shop_api/shop_route.h storefront/legal_page.h
       payments_api/payment_options.h payments_api/stripe_page_policy.h payments_api/webhook_counts.h payments_api/webhook_route.h
       limits/limit_options.h limits/request_limits.h limits/request_slots.h
       admin_api/vouchers/voucher_json.h admin_api/vouchers/voucher_routes.h
       admin_api/fraud/fraud_call.h admin_api/fraud/fraud_json.h admin_api/fraud/fraud_routes.h admin_api/fraud/label_file.h
       admin_api/packing/date_range.h admin_api/packing/document_response.h admin_api/packing/packing_routes.h
       admin_api/fulfilment/fulfilment_request.h admin_api/fulfilment/fulfilment_routes.h admin_api/fulfilment/refund_worker.h
       admin_api/outbox/mail_composer.h admin_api/outbox/mail_options.h admin_api/outbox/outbox_routes.h
       admin_api/sandbox_route.h
  SRCS admin_api/order_json.cc admin_api/personal_data_routes.cc retention_worker.cc admin_api/admin_router.cc admin_api/order_routes.cc auth/audited_exchange.cc auth/route_access.cc admin_api/audit_log_route.cc admin_api/checkout_stats.cc backends.cc 
       catalogue_api/book_json.cc catalogue_api/book_page.cc catalogue_api/book_routes.cc catalogue_api/book_search.cc orders_api/checkout_route.cc
       catalogue_api/country_route.cc auth/customer_auth.cc
       orders_api/customer_routes.cc orders_api/payment_route.cc middleware/database_dispatch.cc health/cluster_monitor.cc health/dependency_probes.cc 
       admin_api/import_route.cc health/platform_key_check.cc middleware/query_validation.cc metrics.cc orders_api/order_change_listener.cc admin_api/books/book_record.cc admin_api/books/edit_routes.cc middleware/openapi.cc
       auth/admin_auth.cc admin_api/action_request.cc options.cc admin_api/breaker_routes.cc orders_api/order_sse.cc orders_api/order_subscription.cc orders_api/pagination.cc orders_api/order_route.cc orders_api/subscription_registry.cc
       middleware/static_files.cc admin_api/status_stream.cc catalogue_api/recommendation_routes.cc routes.cc
       admin_api/diagnostics_routes.cc catalogue_api/cover_route.cc catalogue_api/stale_cache.cc admin_api/leader_history.cc admin_api/log_search.cc admin_api/fault_route.cc
       storefront/base_path.cc storefront/page_html.cc storefront/page_routes.cc storefront/site_response.cc storefront/sitemap_routes.cc storefront/structured_data.cc
       shop_api/settings_watch.cc shop_api/shop_route.cc storefront/legal_page.cc
       payments_api/payment_options.cc payments_api/stripe_page_policy.cc payments_api/webhook_route.cc
       limits/limit_options.cc limits/request_limits.cc limits/request_slots.cc
       admin_api/vouchers/voucher_json.cc admin_api/vouchers/voucher_routes.cc
       admin_api/fraud/fraud_call.cc admin_api/fraud/fraud_json.cc admin_api/fraud/label_file.cc
       admin_api/fraud/label_routes.cc admin_api/fraud/list_routes.cc admin_api/fraud/model_routes.cc
       catalogue_api/stock_levels.cc orders_api/timeline_route.cc "${CMAKE_CURRENT_BINARY_DIR}/openapi_document.cc"
       orders_api/paid_order_routes.cc orders_api/order_link.cc
       admin_api/packing/date_range.cc admin_api/packing/document_response.cc admin_api/packing/packing_routes.cc
       admin_api/fulfilment/fulfilment_request.cc admin_api/fulfilment/fulfilment_routes.cc admin_api/fulfilment/refund_worker.cc
       admin_api/outbox/change_feed_route.cc admin_api/outbox/endpoint_routes.cc admin_api/outbox/mail_composer.cc admin_api/outbox/mail_options.cc admin_api/outbox/message_routes.cc
       admin_api/sandbox_route.cc
  DEPS base catalogue catalogue_core catalogue_files catalogue_tables causality checkout checkout_core
       cluster_record configuration contracts covers crypto documents documents_core executor_client failure_policy
       failure_policy_file forced_breakers fraud_detection_core fulfilment fulfilment_core http ids json keys
       learning markup money operators operators_core orders orders_core outbox outbox_core postgres process
       resilience rpc shop_core shop_settings stripe_event telemetry validation vouchers
  EXTERNAL absl threads)

bookstore_test(NAME orchestrator_test DEPS checkout_fakes orchestrator validation
  SRCS admin_api/admin_router_test.cc auth/route_access_test.cc bad_input_test.cc admin_api/diagnostics_routes_test.cc catalogue_api/country_route_test.cc
       health/dependency_probes_test.cc catalogue_api/stale_cache_test.cc middleware/openapi_test.cc auth/admin_auth_test.cc options_test.cc middleware/static_files_test.cc admin_api/fault_route_test.cc
       shop_api/settings_watch_test.cc
       payments_api/payment_options_test.cc payments_api/webhook_route_test.cc
       limits/request_limits_test.cc admin_api/fraud/label_file_test.cc
       catalogue_api/recommendation_routes_test.cc)

# These tests need PostgreSQL.
bookstore_test(NAME orchestrator_api_test LABELS fast database TIMEOUT 300
  DEPS checkout_fakes failure_policy orchestrator postgres_test_database
  SRCS admin_api/order_routes_test.cc admin_api/personal_data_routes_test.cc retention_worker_test.cc api_test.cc catalogue_api/book_routes_test.cc catalogue_api/book_search_test.cc
       orders_api/checkout_route_test.cc orders_api/customer_routes_test.cc orders_api/payment_route_test.cc admin_api/import_route_test.cc admin_api/audit_log_route_test.cc admin_api/books/edit_routes_test.cc 
       orders_api/order_sse_test.cc orders_api/subscription_registry_test.cc admin_api/status_stream_test.cc admin_api/breaker_routes_test.cc orders_api/timeline_route_test.cc
       health/cluster_monitor_test.cc storefront/storefront_test.cc admin_api/fraud/fraud_routes_test.cc admin_api/vouchers/voucher_routes_test.cc admin_api/outbox/outbox_routes_test.cc
       orders_api/order_link_test.cc orders_api/paid_order_routes_test.cc admin_api/fulfilment/fulfilment_routes_test.cc admin_api/sandbox_route_test.cc
       admin_api/packing/packing_routes_test.cc)
