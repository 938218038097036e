#include "orchestrator/routes.h"

#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/admin_api/audit_log_route.h"
#include "orchestrator/admin_api/books/edit_routes.h"
#include "orchestrator/admin_api/breaker_routes.h"
#include "orchestrator/admin_api/diagnostics_routes.h"
#include "orchestrator/admin_api/exclusion_routes.h"
#include "orchestrator/admin_api/fault_route.h"
#include "orchestrator/admin_api/fraud/fraud_routes.h"
#include "orchestrator/admin_api/fulfilment/fulfilment_routes.h"
#include "orchestrator/admin_api/import_route.h"
#include "orchestrator/admin_api/order_routes.h"
#include "orchestrator/admin_api/outbox/outbox_routes.h"
#include "orchestrator/admin_api/packing/packing_routes.h"
#include "orchestrator/admin_api/personal_data_routes.h"
#include "orchestrator/admin_api/sandbox_route.h"
#include "orchestrator/admin_api/vouchers/voucher_routes.h"
#include "orchestrator/auth/admin_auth.h"
#include "orchestrator/catalogue_api/book_routes.h"
#include "orchestrator/catalogue_api/country_route.h"
#include "orchestrator/catalogue_api/cover_route.h"
#include "orchestrator/catalogue_api/recommendation_routes.h"
#include "orchestrator/catalogue_api/stale_cache.h"
#include "orchestrator/middleware/openapi.h"
#include "orchestrator/middleware/query_validation.h"
#include "orchestrator/orders_api/checkout_route.h"
#include "orchestrator/orders_api/customer_routes.h"
#include "orchestrator/orders_api/order_link.h"
#include "orchestrator/orders_api/order_route.h"
#include "orchestrator/orders_api/paid_order_routes.h"
#include "orchestrator/orders_api/payment_route.h"
#include "orchestrator/orders_api/timeline_route.h"
#include "orchestrator/payments_api/webhook_route.h"
#include "orchestrator/shop_api/shop_route.h"
#include "process/health_routes.h"

namespace bookstore::orchestrator {

void add_routes(http::Router& router, const RouteContext& context,
                SubscriptionRegistry& subscriptions, StatusStream& status_stream,
                const process::Readiness& readiness) {
  add_checkout_route(router, context);
  add_order_route(router, context, subscriptions);
  add_book_routes(router, context);
  add_cover_route(router, context);
  add_recommendation_routes(router, context);
  add_customer_routes(router, context);
  add_paid_order_routes(router, context);
  add_order_link_route(router, context);
  add_payment_route(router, context);
  add_country_route(router);
  add_stripe_webhook_route(router, context);
  add_shop_route(router, context);

  AdminRouter admin(router, context);
  add_session_routes(admin, context);
  add_admin_order_routes(admin, context, status_stream);
  add_packing_routes(admin, context);
  add_fulfilment_routes(admin, context);
  add_personal_data_routes(admin, context);
  add_fraud_label_routes(admin, context);
  add_fraud_list_routes(admin, context);
  add_fraud_model_routes(admin, context);
  add_breaker_routes(admin, context);
  add_import_route(admin, context);
  add_book_edit_routes(admin, context);
  add_exclusion_routes(admin, context);
  add_voucher_routes(admin, context);
  add_change_feed_route(admin, context);
  add_message_routes(admin, context);
  add_webhook_endpoint_routes(admin, context);
  add_diagnostics_routes(admin, context);
  add_fault_route(admin, context);
  add_sandbox_route(admin, context);
  add_timeline_routes(admin, context);
  add_audit_log_route(admin, context);

  add_openapi_route(router, context.site.url.base_path);
  process::add_public_health_routes(router, readiness);
  add_stale_cache(router, context.clock);
  reject_unknown_parameters(router);
  admin.check_no_unauthenticated_routes();
}

}  // namespace bookstore::orchestrator
