#include "orchestrator/auth/customer_auth.h"

#include "orchestrator/auth/bearer.h"
#include "orchestrator/middleware/problems.h"

namespace bookstore::orchestrator {
namespace {

void refuse_unknown(http::Exchange& exchange, std::string_view code, std::string challenge) {
  http::Response response = refusal(exchange, code);
  response.headers.set("WWW-Authenticate", std::move(challenge));
  exchange.respond(std::move(response));
}

}  // namespace

std::optional<std::string> customer_at_the_door(http::Exchange& exchange, const Shop& shop,
                                                Token token) {
  const std::string realm = "Bearer realm=\"bookstore customers\"";
  const auto shown = bearer_token(exchange.request().header("Authorization"));
  if (!shown && token != Token::kNeeded) return "";
  if (!shown) {
    refuse_unknown(exchange, "customer_token_missing", realm);
    return std::nullopt;
  }
  auto customer = shop.customer_tokens.customer_of(*shown, shop.clock.wall_ms());
  if (!customer && token == Token::kForgiven) return "";
  if (!customer) {
    refuse_unknown(exchange, "customer_token_invalid", realm + ", error=\"invalid_token\"");
  }
  return customer;
}

}  // namespace bookstore::orchestrator
