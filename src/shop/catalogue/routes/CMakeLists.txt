# The tests need the gateway, so the orchestrator's CMakeLists.txt lists them.
bookstore_library(NAME catalogue_routes
  HDRS book_json.h book_record.h book_search.h exclusion_routes.h page_html.h routes.h stale_cache.h storefront.h
  SRCS book_json.cc book_record.cc book_routes.cc book_search.cc edit_routes.cc exclusion_routes.cc import_routes.cc
       page_html.cc recommendation_routes.cc stale_cache.cc stock_list_route.cc storefront.cc
  DEPS api base catalogue catalogue_core catalogue_files checkout checkout_core contracts covers covers_core crypto
       http ids json markup money postgres rpc selling_core telemetry
  EXTERNAL absl)
