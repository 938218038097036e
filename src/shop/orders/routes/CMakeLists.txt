# The HTTP routes of checkouts and orders.

# A separate library, so that a fuzz target can link it.
bookstore_library(NAME stripe_event HDRS stripe_event.h SRCS stripe_event.cc
  DEPS base crypto ids json EXTERNAL absl)

bookstore_library(NAME order_routes
  HDRS checkout_stats.h fraud_labels.h order_json.h order_request.h retention_worker.h routes.h stripe_webhook.h
       settings_watch.h shop_routes.h subscriptions.h timeline_routes.h voucher_routes.h
  SRCS checkout_routes.cc checkout_stats.cc customer_routes.cc fraud_labels.cc order_json.cc order_request.cc
       order_routes.cc personal_data_routes.cc retention_worker.cc settings_watch.cc shop_routes.cc stripe_webhook.cc
       subscriptions.cc timeline_routes.cc voucher_routes.cc
  DEPS api base catalogue_core catalogue_routes causality checkout checkout_core contracts crypto documents_core
       executor_client failure_policy fulfilment fulfilment_core http i18n ids json money orders orders_core outbox
       postgres process rpc selling_core selling_settings stripe_event telemetry validation vouchers
  EXTERNAL absl threads)
