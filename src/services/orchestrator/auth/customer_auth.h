#pragma once

#include <optional>
#include <string>

#include "http/router.h"
#include "orchestrator/route_context.h"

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

}  // namespace bookstore::orchestrator
