#include "orchestrator/auth/customer_auth.h"

#include "orchestrator/auth/bearer.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"

namespace bookstore::orchestrator {
namespace {

std::nullopt_t respond_unauthorized(http::Exchange& exchange, bool has_token) {
  http::Response response =
      error_response(exchange, has_token ? "customer_token_invalid" : "customer_token_missing");
  const std::string realm = "Bearer realm=\"bookstore customers\"";
  response.headers.set("WWW-Authenticate", has_token ? realm + ", error=\"invalid_token\"" : realm);
  exchange.respond(std::move(response));
  return std::nullopt;
}

}  // namespace

std::optional<Shopper> shopper_of_token(const RouteContext& context, std::string_view token) {
  const base::WallMs now_ms = context.clock.wall_ms();
  if (auto id = context.customer_tokens.verify(token, now_ms)) return Shopper{.customer_id = *id};
  if (auto id = context.customer_tokens.verify_link(token, now_ms))
    return Shopper{.linked_order = *id};
  return std::nullopt;
}

std::optional<Shopper> authenticate_shopper(http::Exchange& exchange, const RouteContext& context,
                                            TokenPolicy policy,
                                            const std::optional<std::string>& form_token) {
  std::optional<std::string_view> token = form_token;
  if (!token) token = bearer_token(exchange.request().header("Authorization"));
  if (!token && policy != TokenPolicy::kRequired) return Shopper();
  if (!token) return respond_unauthorized(exchange, /*has_token=*/false);
  if (auto shopper = shopper_of_token(context, *token)) return shopper;
  if (policy == TokenPolicy::kIgnoreInvalid) return Shopper();
  return respond_unauthorized(exchange, /*has_token=*/true);
}

std::optional<std::string> authenticate_customer(http::Exchange& exchange,
                                                 const RouteContext& context, TokenPolicy policy) {
  const auto shopper = authenticate_shopper(exchange, context, policy);
  if (!shopper) return std::nullopt;
  if (!shopper->linked_order.value.empty() && policy != TokenPolicy::kIgnoreInvalid)
    return respond_unauthorized(exchange, /*has_token=*/true);
  return shopper->customer_id;
}

std::optional<orders::LinkAccess> require_link_access(http::Exchange& exchange,
                                                      const RouteContext& context,
                                                      const Shopper& shopper,
                                                      const ids::OrderId& requested) {
  auto access = orders::find_link_access(context.pool, shopper.linked_order, requested,
                                         context.deadline_after(RouteContext::kPurchaseTimeoutMs));
  if (!access.ok()) {
    respond_database_error(exchange, access.status());
    return std::nullopt;
  }
  if (!*access) return respond_unauthorized(exchange, /*has_token=*/true);
  return *std::move(access);
}

std::optional<Viewer> viewer_of_order(http::Exchange& exchange, const RouteContext& context,
                                      const Shopper& shopper, const ids::OrderId& order_id) {
  if (shopper.linked_order.value.empty()) return Viewer{shopper.customer_id};
  const auto access = require_link_access(exchange, context, shopper, order_id);
  return access ? std::optional(Viewer{access->customer_id, /*by_link=*/true}) : std::nullopt;
}

}  // namespace bookstore::orchestrator
