#include "orchestrator/catalogue_api/recommendation_routes.h"

#include "base/ids.h"
#include "contracts/methods.h"
#include "json/json.h"
#include "orchestrator/auth/customer_auth.h"
#include "orchestrator/catalogue_api/book_json.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"

namespace bookstore::orchestrator {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;
using Reply = absl::StatusOr<contracts::suggestions::SuggestReply>;

constexpr int64_t kSimilarDefault = 5;
constexpr int64_t kRecommendedDefault = 10;
constexpr int64_t kListMax = 20;

// Parses the `limit` parameter. If it is invalid, responds with 400 and returns nullopt.
std::optional<uint32_t> read_limit(http::Exchange& exchange, int64_t fallback) {
  const auto text = exchange.request().query_value("limit");
  const auto limit = text ? parse_number(*text, 1, kListMax) : std::optional(fallback);
  if (!limit) {
    refuse(exchange, "invalid_parameter", "",
           {{"query:limit", "out_of_range", "From 1 to " + std::to_string(kListMax) + "."}});
    return std::nullopt;
  }
  return static_cast<uint32_t>(*limit);
}

void answer_list(const ExchangePtr& exchange, const Reply& reply) {
  if (absl::IsNotFound(reply.status())) return refuse(*exchange, "no_such_book");
  json::Array items, degraded;
  if (reply.ok()) {
    for (const auto& suggestion : reply->suggestions()) {
      items.push_back(suggestion_json(suggestion));
    }
  } else {  // Degrade to an empty list instead of failing.
    degraded.emplace_back("suggestions");
  }
  json::Object body;
  body["items"] = std::move(items);
  body["degraded"] = std::move(degraded);
  http::Response response = http::json_response(200, body);
  // The response is personalized, so shared caches must not store it.
  response.headers.set("Vary", "Authorization");
  response.headers.set("Cache-Control", "private");
  exchange->respond(std::move(response));
}

template <class M>
void ask(const M& method, const typename M::Request& request, const Shop& shop,
         const ExchangePtr& exchange) {
  shop.suggestions.call(method, request,
                        {.deadline = shop.within(Shop::kSuggestMs),
                         .traceparent = exchange->request().traceparent,
                         .idempotent = true},
                        [exchange](const Reply& reply) { answer_list(exchange, reply); });
}

void similar_books(const Shop& shop, const ExchangePtr& exchange) {
  const std::string& book_id = exchange->request().path_param("id");
  if (!base::valid_book_id(book_id)) return refuse(*exchange, "no_such_book");
  auto customer_id = customer_at_the_door(*exchange, shop, Token::kOptional);
  if (!customer_id) return;
  const auto limit = read_limit(*exchange, kSimilarDefault);
  if (!limit) return;
  contracts::suggestions::SimilarRequest request;
  request.set_book_id(book_id);
  request.set_limit(*limit);
  request.set_customer_id(*std::move(customer_id));
  ask(contracts::suggestions::kSimilar, request, shop, exchange);
}

void recommended_books(const Shop& shop, const ExchangePtr& exchange) {
  auto customer_id = customer_at_the_door(*exchange, shop, Token::kNeeded);
  if (!customer_id) return;
  const auto limit = read_limit(*exchange, kRecommendedDefault);
  if (!limit) return;
  contracts::suggestions::RecommendRequest request;
  request.set_customer_id(*std::move(customer_id));
  request.set_limit(*limit);
  ask(contracts::suggestions::kRecommend, request, shop, exchange);
}

}  // namespace

void add_recommendation_routes(http::Router& router, const Shop& shop) {
  router.add("GET", "/v1/books/{id}/similar",
             [&shop](const ExchangePtr& exchange) { similar_books(shop, exchange); });
  router.add("GET", "/v1/customers/me/recommendations",
             [&shop](const ExchangePtr& exchange) { recommended_books(shop, exchange); });
}

}  // namespace bookstore::orchestrator
