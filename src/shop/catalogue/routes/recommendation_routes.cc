#include <algorithm>

#include "absl/strings/str_split.h"
#include "api/customer_auth.h"
#include "catalogue/routes/book_json.h"
#include "catalogue/routes/book_search.h"
#include "catalogue/routes/routes.h"
#include "contracts/methods.h"
#include "ids/ids.h"
#include "json/json.h"

namespace bookstore::catalogue_routes {
namespace {

using Reply = absl::StatusOr<contracts::suggestions::SuggestReply>;

// Adds each book with its present price and stock, unless the database fails. Blocks.
json::Array suggestions_with_books(api::Call& call,
                                   const contracts::suggestions::SuggestReply& reply) {
  if (reply.suggestions().empty()) return {};
  std::vector<std::string> book_ids;
  for (const auto& suggestion : reply.suggestions()) book_ids.push_back(suggestion.book_id());
  const auto deadline = call.deadline();
  const auto listed = catalogue::Store(call.pool())
                          .get_all(book_ids, deadline)
                          .value_or(std::vector<catalogue::ListedBook>());
  const json::Array books = books_json(call.pool(), listed, /*by_work=*/true, deadline);
  json::Array items;
  for (const auto& suggestion : reply.suggestions()) {
    json::Object item = suggestion_json(suggestion);
    for (size_t i = 0; i < listed.size(); ++i)
      if (listed[i].book.id == suggestion.book_id()) item["book"] = books[i];
    items.push_back(std::move(item));
  }
  return items;
}

api::Result suggestions_response(api::Call& call, const Reply& reply) {
  if (absl::IsNotFound(reply.status())) return api::problem("no_such_book");
  json::Array items, degraded;
  if (reply.ok()) {
    items = suggestions_with_books(call, *reply);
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
                       call.request().headers.has("Authorization") ? "no-store" : "private");
  return response;
}

template <class M>
api::Deferred call_suggestions(rpc::Client& suggestions, const M& method,
                               const typename M::Request& request, api::Call& call) {
  suggestions.call(method, request,
                   {.deadline = rpc::policy_deadline(call.clock()),
                    .traceparent = call.request().traceparent,
                    .idempotent = true},
                   [pending = call.shared_from_this()](const Reply& reply) {
                     pending->dispatch([reply](api::Call& dispatched) {
                       return suggestions_response(dispatched, reply);
                     });
                   });
  return {};
}

constexpr api::Route kListSimilarBooks{
    .method = "GET",
    .path = "/v1/books/{id}/similar",
    .id = "listSimilarBooks",
    .tag = "books",
    .summary = "List similar books",
    .description =
        "Returns in-stock books that are often bought with this book or are related to it by "
        "series, author, subjects or description, each with a reason. The list is shorter than "
        "`limit`, or empty, if too few books are related. It has no other edition of the book and "
        "no set that contains it. With a customer token, books that the customer has bought are "
        "excluded. If the suggestions service is unavailable, the list is empty and `degraded` "
        "reports it.",
    .caller = api::Caller::kCustomerOrAnyone,
    .limit = api::Limit::kSearch,
    .cost = search_cost,
    .dispatch = api::Dispatch::kCatalogue,
    .starts_on_http_thread = true,
    .parameters = {{"id", "BookId"},
                   api::page_limit(20, 5, "The maximum number of books to return.")},
    .responses = {{200, "The suggestions, best first.", "SuggestionList", {"Vary"}},
                  {401, "The customer token is invalid or expired."}},
    .problems = {"customer_token_invalid", "no_such_book"},
};
api::DeferredResult similar_books(rpc::Client& suggestions, api::Call& call) {
  if (!ids::valid_book_id(call.path("id"))) return api::problem("no_such_book");
  BOOKSTORE_ASSIGN_OR_RETURN(const auto customer_id,
                             api::authenticate_customer(call, api::TokenPolicy::kOptional));
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t limit, call.number("limit"));
  contracts::suggestions::SimilarRequest request;
  request.set_book_id(call.path("id"));
  request.set_limit(static_cast<uint32_t>(limit));
  request.set_customer_id(customer_id);
  return call_suggestions(suggestions, contracts::suggestions::kSimilar, request, call);
}

// Each of the first ten books needs a vector search.
int64_t suggestions_cost(const http::Request& request) {
  return std::min<int64_t>(10,
                           1 + std::ranges::count(request.query_value("books").value_or(""), ','));
}

constexpr api::Route kListCartSuggestions{
    .method = "GET",
    .path = "/v1/suggestions",
    .id = "listCartSuggestions",
    .tag = "books",
    .summary = "List suggestions for a cart",
    .description =
        "Returns the suggestions that a checkout of these books would return. If the suggestions "
        "service is unavailable, the list is empty and `degraded` reports it.",
    .caller = api::Caller::kCustomerOrAnyone,
    .limit = api::Limit::kSearch,
    .cost = suggestions_cost,
    .dispatch = api::Dispatch::kCatalogue,
    .starts_on_http_thread = true,
    .parameters = {{"books", R"({"type": "string",
                                 "pattern": "^[A-Za-z0-9_.-]{1,64}(,[A-Za-z0-9_.-]{1,64}){0,99}$"})",
                    "Up to 100 book ids, separated by commas. Without it, the cart is empty."},
                   api::page_limit(20, 5, "The maximum number of books to return.")},
    .responses = {{200, "The suggestions, best first.", "SuggestionList", {"Vary"}},
                  {401, "The customer token is invalid or expired."},
                  {404, "None of the books exists."}},
    .problems = {"customer_token_invalid", "no_such_book"},
};
api::DeferredResult cart_suggestions(rpc::Client& suggestions, api::Call& call) {
  constexpr int kCartBooksMax = 100;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto customer_id,
                             api::authenticate_customer(call, api::TokenPolicy::kOptional));
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t limit, call.number("limit"));
  contracts::suggestions::RecommendRequest request;
  if (const auto books = call.parameter("books"))
    for (const absl::string_view id : absl::StrSplit(*books, ','))
      request.add_book_ids(std::string(id));
  if (request.book_ids_size() > kCartBooksMax ||
      !std::all_of(request.book_ids().begin(), request.book_ids().end(), ids::valid_book_id))
    return api::invalid_parameter("books", "invalid",
                                  "Must be 1 to 100 book ids, separated by commas.");
  request.set_customer_id(customer_id);
  request.set_limit(static_cast<uint32_t>(limit));
  return call_suggestions(suggestions, contracts::suggestions::kRecommend, request, call);
}

constexpr api::Route kListMyRecommendations{
    .method = "GET",
    .path = "/v1/customers/me/recommendations",
    .id = "listMyRecommendations",
    .tag = "books",
    .summary = "List the customer's recommendations",
    .description =
        "Returns in-stock books for the authenticated customer, each with a reason. "
        "Recommendations are based only on completed orders that were placed with this customer's "
        "token, and exclude books that the customer has bought. A customer without such orders "
        "gets the recent bestsellers. If the suggestions service is unavailable, the list is empty "
        "and `degraded` reports it.",
    .caller = api::Caller::kCustomer,
    .limit = api::Limit::kSearch,
    .cost = search_cost,
    .dispatch = api::Dispatch::kCatalogue,
    .starts_on_http_thread = true,
    .parameters = {api::page_limit(20, 10, "The maximum number of books to return.")},
    .responses = {{200, "The suggestions, best first.", "SuggestionList", {"Vary"}}},
};
api::DeferredResult recommended_books(rpc::Client& suggestions, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto customer_id,
                             api::authenticate_customer(call, api::TokenPolicy::kRequired));
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t limit, call.number("limit"));
  contracts::suggestions::RecommendRequest request;
  request.set_customer_id(customer_id);
  request.set_limit(static_cast<uint32_t>(limit));
  return call_suggestions(suggestions, contracts::suggestions::kRecommend, request, call);
}

}  // namespace

void add_recommendation_routes(api::Routes& routes, rpc::Client& suggestions) {
  routes.add(kListSimilarBooks, similar_books, std::ref(suggestions));
  routes.add(kListCartSuggestions, cart_suggestions, std::ref(suggestions));
  routes.add(kListMyRecommendations, recommended_books, std::ref(suggestions));
}

}  // namespace bookstore::catalogue_routes
