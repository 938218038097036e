#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "api/call.h"
#include "ids/ids.h"
#include "keys/customer_token.h"

// The authentication of shoppers. The functions do not block and are thread-safe.
namespace bookstore::api {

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
// Fails with `customer_token_missing`, or `customer_token_invalid` for a forged or expired token.
absl::StatusOr<std::string> authenticate_customer(const Call& call, TokenPolicy policy);

// The caller of a route that also accepts the token of an order link (ADR 95). At most one member
// is set, and none for an anonymous request.
struct Shopper {
  std::string customer_id = {};
  keys::LinkedOrder linked_order = {};
};

// Returns nullopt unless `token` is a valid customer token or the valid token of an order link.
std::optional<Shopper> shopper_of_token(const keys::CustomerTokens& tokens, std::string_view token,
                                        base::WallMs now_ms);

// Like authenticate_customer(), but accepts both kinds of token. `form_token`, if set, replaces the
// Authorization header.
absl::StatusOr<Shopper> authenticate_shopper(const Call& call, TokenPolicy policy,
                                             const std::optional<std::string>& form_token = {});

}  // namespace bookstore::api
