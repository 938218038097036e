#include "orchestrator/orders_api/order_link.h"

#include "base/status.h"
#include "checkout/api/field_reader.h"
#include "json/json.h"
#include "orchestrator/admin_api/action_request.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orders/customer_orders.h"
#include "outbox/store.h"
#include "telemetry/throttle.h"

namespace bookstore::orchestrator {
namespace {

// Counted over the lifetime of a link, so an address that has reached the limit has valid links.
constexpr int64_t kLinksPerAddressMax = 5;

absl::Status queue_link_if_allowed(const RouteContext& context, const std::string& email) {
  const auto deadline = context.deadline_after(RouteContext::kPurchaseTimeoutMs);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto recipient,
      orders::find_link_recipient(context.pool, email, keys::kOrderLinkLifetimeMs, deadline));
  if (!recipient || recipient->recent_links >= kLinksPerAddressMax) return absl::OkStatus();
  return outbox::queue_order_link(context.pool, recipient->newest_order, deadline);
}

void request_order_link(const RouteContext& context,
                        const std::shared_ptr<http::Exchange>& exchange) {
  std::string email;
  const auto read = [&](checkout::FieldReader& body) { email = checkout::read_email(body); };
  if (!read_body_fields(*exchange, read)) return;
  run_on_database_thread(context, exchange, [&context, exchange, email] {
    // The response precedes the lookup, so that its status and timing reveal nothing.
    exchange->respond(http::json_response(202, json::Object()));
    const absl::Status queued = queue_link_if_allowed(context, email);
    if (queued.ok()) return;
    telemetry::Throttle("order_link_failed", "", 5'000)
        .log(telemetry::Level::kWarning, {{"reason", base::describe(queued)}});
  });
}

}  // namespace

void add_order_link_route(http::Router& router, const RouteContext& context) {
  router.add("POST", "/v1/order-links",
             [&context](const std::shared_ptr<http::Exchange>& exchange) {
               request_order_link(context, exchange);
             });
}

}  // namespace bookstore::orchestrator
