# The HTTP routes and the workers of paid orders.
bookstore_library(NAME fulfilment_routes
  HDRS mail.h outbox_routes.h refund_worker.h routes.h
  SRCS fulfilment_routes.cc mail.cc outbox_routes.cc packing_routes.cc paid_order_routes.cc refund_worker.cc
       sales_summary_route.cc sandbox_route.cc
  DEPS api base checkout_core contracts crypto documents documents_core failure_policy fulfilment fulfilment_core
       i18n keys money order_routes outbox outbox_core postgres process rpc selling_core telemetry validation
  EXTERNAL absl)
