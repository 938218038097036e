# The API's description is compiled in, so that a process cannot be started with another one.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS openapi.json)
file(READ openapi.json BOOKSTORE_OPENAPI)
configure_file(openapi_document.cc.in openapi_document.cc @ONLY)

bookstore_library(NAME orchestrator LAYER 5
  HDRS admin_json.h admin_router.h admin_routes.h admin_token.h answer_meter.h backends.h bearer.h book_json.h
       book_page.h book_routes.h book_search.h checkout_route.h country_route.h
       customer_door.h customer_routes.h
       database_work.h dependencies.h fixed_answer.h import_route.h key_check.h off_sale_route.h
       known_parameters.h move_listener.h openapi.h operator_door.h operator_said.h options.h policy_routes.h order_events.h
       order_follower.h order_pages.h order_route.h order_waits.h pages.h platform_watch.h
       preconditions.h problems.h recommendation_routes.h routes.h shop.h stock.h timeline_route.h
       console_routes.h cover_route.h last_known.h leader_log.h order_log.h play_route.h
  SRCS admin_json.cc admin_router.cc admin_routes.cc admin_token.cc answer_meter.cc backends.cc bearer.cc
       book_json.cc book_page.cc book_routes.cc book_search.cc checkout_route.cc
       country_route.cc customer_door.cc
       customer_routes.cc database_work.cc dependencies.cc fixed_answer.cc
       import_route.cc key_check.cc known_parameters.cc metrics.cc move_listener.cc off_sale_route.cc openapi.cc
       operator_door.cc operator_said.cc options.cc policy_routes.cc order_events.cc order_follower.cc order_pages.cc order_route.cc order_waits.cc
       pages.cc platform_watch.cc preconditions.cc problems.cc recommendation_routes.cc routes.cc
       console_routes.cc cover_route.cc last_known.cc leader_log.cc order_log.cc play_route.cc
       stock.cc timeline_route.cc "${CMAKE_CURRENT_BINARY_DIR}/openapi_document.cc"
  DEPS base catalogue catalogue_core causality checkout checkout_core contracts covers crypto
       executor_client failure_policy_file forced_breakers http json orders orders_core postgres process resilience rpc telemetry transaction_verification_core
  EXTERNAL absl threads)

bookstore_test(NAME orchestrator_test DEPS checkout_fakes orchestrator
  SRCS admin_router_test.cc admin_token_test.cc bad_input_test.cc console_routes_test.cc country_route_test.cc
       dependencies_test.cc last_known_test.cc openapi_test.cc operator_door_test.cc options_test.cc pages_test.cc play_route_test.cc
       preconditions_test.cc recommendation_routes_test.cc)

# With a database.
bookstore_test(NAME orchestrator_api_test LABELS fast database
  DEPS orchestrator checkout_fakes postgres_test_database
  SRCS admin_routes_test.cc api_test.cc book_routes_test.cc book_search_test.cc
       checkout_route_test.cc customer_routes_test.cc import_route_test.cc off_sale_route_test.cc
       order_events_test.cc order_waits_test.cc platform_watch_test.cc policy_routes_test.cc timeline_route_test.cc)
