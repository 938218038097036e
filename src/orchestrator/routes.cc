#include "orchestrator/routes.h"

#include "orchestrator/admin_router.h"
#include "orchestrator/admin_routes.h"
#include "orchestrator/book_routes.h"
#include "orchestrator/checkout_route.h"
#include "orchestrator/console_routes.h"
#include "orchestrator/country_route.h"
#include "orchestrator/cover_route.h"
#include "orchestrator/customer_routes.h"
#include "orchestrator/import_route.h"
#include "orchestrator/known_parameters.h"
#include "orchestrator/last_known.h"
#include "orchestrator/off_sale_route.h"
#include "orchestrator/openapi.h"
#include "orchestrator/operator_door.h"
#include "orchestrator/order_route.h"
#include "orchestrator/play_route.h"
#include "orchestrator/policy_routes.h"
#include "orchestrator/recommendation_routes.h"
#include "orchestrator/timeline_route.h"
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
