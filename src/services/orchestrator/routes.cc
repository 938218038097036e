#include "orchestrator/routes.h"

#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/admin_api/breaker_routes.h"
#include "orchestrator/admin_api/delete_book_route.h"
#include "orchestrator/admin_api/diagnostics_routes.h"
#include "orchestrator/admin_api/fault_route.h"
#include "orchestrator/admin_api/import_route.h"
#include "orchestrator/admin_api/order_routes.h"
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
#include "orchestrator/orders_api/order_route.h"
#include "orchestrator/orders_api/timeline_route.h"
#include "process/health_routes.h"

namespace bookstore::orchestrator {

void add_routes(http::Router& router, const Shop& shop, OrderWaits& waits, PlatformWatch& overview,
                const process::Readiness& readiness, telemetry::Registry& metrics) {
  add_checkout_route(router, shop);
  add_order_route(router, waits);
  add_timeline_route(router, shop);
  add_book_routes(router, shop);
  add_cover_route(router, shop);
  add_recommendation_routes(router, shop);
  add_customer_routes(router, shop);
  add_country_route(router);

  AdminRouter admin(router, shop);
  add_session_routes(admin, shop);
  add_admin_routes(admin, shop, overview);
  add_policy_routes(admin, shop);
  add_import_route(admin, shop);
  add_off_sale_route(admin, shop);
  add_console_routes(admin, shop);
  add_play_route(admin, shop);

  add_openapi_route(router);
  process::add_health_routes(router, readiness, metrics);
  show_last_known_books(router, shop.clock);
  refuse_unknown_parameters(router);
  admin.check_no_unauthenticated_routes();
}

}  // namespace bookstore::orchestrator
