#include "orchestrator/auth/customer_auth.h"

#include "orchestrator/auth/bearer.h"
#include "orchestrator/middleware/problems.h"

namespace bookstore::orchestrator {
namespace {

void respond_unauthorized(http::Exchange& exchange, std::string_view code, std::string challenge) {
  http::Response response = error_response(exchange, code);
  response.headers.set("WWW-Authenticate", std::move(challenge));
  exchange.respond(std::move(response));
}

}  // namespace

std::optional<std::string> authenticate_customer(http::Exchange& exchange,
                                                 const RouteContext& context, TokenPolicy policy) {
  const std::string realm = "Bearer realm=\"bookstore customers\"";
  const auto presented = bearer_token(exchange.request().header("Authorization"));
  if (!presented && policy != TokenPolicy::kRequired) return "";
  if (!presented) {
    respond_unauthorized(exchange, "customer_token_missing", realm);
    return std::nullopt;
  }
  auto customer = context.customer_tokens.verify(*presented, context.clock.wall_ms());
  if (!customer && policy == TokenPolicy::kIgnoreInvalid) return "";
  if (!customer) {
    respond_unauthorized(exchange, "customer_token_invalid", realm + ", error=\"invalid_token\"");
  }
  return customer;
}

}  // namespace bookstore::orchestrator
