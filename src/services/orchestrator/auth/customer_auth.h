#pragma once

#include <optional>
#include <string>

#include "http/router.h"
#include "orchestrator/orders_api/viewer.h"
#include "orchestrator/route_context.h"
#include "orders/customer_orders.h"

namespace bookstore::orchestrator {

// How a route treats the customer token in the Authorization header. That signed token identifies a
// shopper, who receives it in the response to a checkout.
enum class TokenPolicy {
  kOptional,       // A missing token yields an empty customer id; an invalid one gets 401.
  kIgnoreInvalid,  // A missing or invalid token yields an empty id, so it never blocks a sale.
  kRequired,       // A missing or invalid token gets 401.
};

// Authenticates the customer by bearer token and returns the customer id, which is empty for an
// anonymous request. Another scheme than Bearer counts as a missing token. The token is neither
// logged nor forwarded.
//
// On failure, responds with 401 and WWW-Authenticate (RFC 6750) and returns nullopt. The code is
// `customer_token_missing`, or `customer_token_invalid` for a forged or expired token.
std::optional<std::string> authenticate_customer(http::Exchange& exchange,
                                                 const RouteContext& context, TokenPolicy policy);

// The caller of a route that also accepts the token of an order link (ADR 95). At most one member
// is set, and none for an anonymous request.
struct Shopper {
  std::string customer_id = {};
  ids::OrderId linked_order = {};
};

// Returns nullopt unless `token` is a valid customer token or the valid token of an order link.
std::optional<Shopper> shopper_of_token(const RouteContext& context, std::string_view token);

// Like authenticate_customer(), but accepts both kinds of token. `form_token`, if set, replaces the
// Authorization header.
std::optional<Shopper> authenticate_shopper(http::Exchange& exchange, const RouteContext& context,
                                            TokenPolicy policy,
                                            const std::optional<std::string>& form_token = {});

// Calls orders::find_link_access(), which blocks. Responds with an error and returns nullopt if
// that fails or the link's order has been erased.
std::optional<orders::LinkAccess> require_link_access(http::Exchange& exchange,
                                                      const RouteContext& context,
                                                      const Shopper& shopper,
                                                      const ids::OrderId& requested);

// Returns the shopper as the viewer of `order_id`. For an order link, blocks and fails like
// require_link_access().
std::optional<Viewer> viewer_of_order(http::Exchange& exchange, const RouteContext& context,
                                      const Shopper& shopper, const ids::OrderId& order_id);

}  // namespace bookstore::orchestrator
