#include "api/customer_auth.h"

#include "api/request_headers.h"

namespace bookstore::api {

std::optional<Shopper> shopper_of_token(const keys::CustomerTokens& tokens, std::string_view token,
                                        base::WallMs now_ms) {
  if (auto id = tokens.verify(token, now_ms)) return Shopper{.customer_id = *id};
  if (auto id = tokens.verify_link(token, now_ms)) return Shopper{.linked_order = *id};
  return std::nullopt;
}

absl::StatusOr<Shopper> authenticate_shopper(const Call& call, TokenPolicy policy,
                                             const std::optional<std::string>& form_token) {
  std::optional<std::string_view> token = form_token;
  if (!token) token = bearer_token(call.request().header("Authorization"));
  if (!token && policy != TokenPolicy::kRequired) return Shopper();
  if (!token) return problem("customer_token_missing");
  if (auto shopper = shopper_of_token(call.customer_tokens(), *token, call.clock().wall_ms()))
    return *std::move(shopper);
  if (policy == TokenPolicy::kIgnoreInvalid) return Shopper();
  return problem("customer_token_invalid");
}

absl::StatusOr<std::string> authenticate_customer(const Call& call, TokenPolicy policy) {
  BOOKSTORE_ASSIGN_OR_RETURN(const Shopper shopper, authenticate_shopper(call, policy));
  if (!shopper.linked_order.id.value.empty() && policy != TokenPolicy::kIgnoreInvalid)
    return problem("customer_token_invalid");
  return shopper.customer_id;
}

}  // namespace bookstore::api
