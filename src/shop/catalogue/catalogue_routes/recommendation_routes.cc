#include "orchestrator/catalogue_api/recommendation_routes.h"

#include "contracts/methods.h"
#include "ids/ids.h"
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
    respond_error(exchange, "invalid_parameter", "",
                  {{"query:limit", "out_of_range", "From 1 to " + std::to_string(kListMax) + "."}});
    return std::nullopt;
  }
  return static_cast<uint32_t>(*limit);
}

void respond_with_suggestions(const ExchangePtr& exchange, const Reply& reply) {
  if (absl::IsNotFound(reply.status())) return respond_error(*exchange, "no_such_book");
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
  // A personalised list reveals purchases, so it must not remain in the browser's cache either.
  response.headers.set("Vary", "Authorization");
  response.headers.set("Cache-Control",
                       exchange->request().headers.has("Authorization") ? "no-store" : "private");
  exchange->respond(std::move(response));
}

template <class M>
void call_suggestions(const M& method, const typename M::Request& request,
                      const RouteContext& context, const ExchangePtr& exchange) {
  context.suggestions.call(
      method, request,
      {.deadline = rpc::policy_deadline(context.clock),
       .traceparent = exchange->request().traceparent,
       .idempotent = true},
      [exchange](const Reply& reply) { respond_with_suggestions(exchange, reply); });
}

void similar_books(const RouteContext& context, const ExchangePtr& exchange) {
  const std::string& book_id = exchange->request().path_param("id");
  if (!ids::valid_book_id(book_id)) return respond_error(*exchange, "no_such_book");
  auto customer_id = authenticate_customer(*exchange, context, TokenPolicy::kOptional);
  if (!customer_id) return;
  const auto limit = read_limit(*exchange, kSimilarDefault);
  if (!limit) return;
  contracts::suggestions::SimilarRequest request;
  request.set_book_id(book_id);
  request.set_limit(*limit);
  request.set_customer_id(*std::move(customer_id));
  call_suggestions(contracts::suggestions::kSimilar, request, context, exchange);
}

void recommended_books(const RouteContext& context, const ExchangePtr& exchange) {
  auto customer_id = authenticate_customer(*exchange, context, TokenPolicy::kRequired);
  if (!customer_id) return;
  const auto limit = read_limit(*exchange, kRecommendedDefault);
  if (!limit) return;
  contracts::suggestions::RecommendRequest request;
  request.set_customer_id(*std::move(customer_id));
  request.set_limit(*limit);
  call_suggestions(contracts::suggestions::kRecommend, request, context, exchange);
}

}  // namespace

void add_recommendation_routes(http::Router& router, const RouteContext& context) {
  router.add("GET", "/v1/books/{id}/similar",
             [&context](const ExchangePtr& exchange) { similar_books(context, exchange); });
  router.add("GET", "/v1/customers/me/recommendations",
             [&context](const ExchangePtr& exchange) { recommended_books(context, exchange); });
}

}  // namespace bookstore::orchestrator
