#pragma once

#include <optional>
#include <string>

#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Who comes with a request: the customer of the token in its Authorization header.
enum class Token {
  kOptional,  // without one the caller goes on with an empty customer id
  kForgiven,  // the same with one that is not valid (any more): a sale never waits for it
  kNeeded,    // without one: 401 `customer_token_missing`
};

// Empty when it has answered the request: with 401 and WWW-Authenticate (RFC 6750), for want of a
// token that is needed, or for one that is not ours, was changed or has ended
// (`customer_token_invalid`: it is never taken for none). Another scheme than Bearer is no token.
// The token goes nowhere from here.
std::optional<std::string> customer_at_the_door(http::Exchange& exchange, const Shop& shop,
                                                Token token);

}  // namespace bookstore::orchestrator
