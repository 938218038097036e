#include "orchestrator/catalogue_api/book_routes.h"

#include "base/bytes.h"
#include "ids/ids.h"
#include "json/json.h"
#include "orchestrator/catalogue_api/book_json.h"
#include "orchestrator/catalogue_api/book_page.h"
#include "orchestrator/catalogue_api/book_search.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"

namespace bookstore::orchestrator {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;

void list_books(const RouteContext& context, const ExchangePtr& exchange,
                const catalogue::BrowseRequest& request) {
  const auto deadline = context.deadline_after(RouteContext::kReadTimeoutMs);
  auto page = context.catalogue.list(request, deadline);
  if (page.status().code() == absl::StatusCode::kInvalidArgument) {
    return respond_invalid_cursor(*exchange);
  }
  if (!page.ok()) return respond_database_error(*exchange, page.status());
  respond_with_page(context, exchange, request,
                    {.books = std::move(page->books),
                     .next_cursor = std::move(page->next_cursor),
                     .counts = counts_or_none(context, request, std::nullopt, deadline)},
                    deadline);
}

void get_book(const RouteContext& context, const ExchangePtr& exchange) {
  const std::string& book_id = exchange->request().path_param("id");
  const auto deadline = context.deadline_after(RouteContext::kReadTimeoutMs);
  const auto listed = context.catalogue.get(book_id, deadline);
  if (absl::IsNotFound(listed.status())) return respond_error(*exchange, "no_such_book");
  if (!listed.ok()) return respond_database_error(*exchange, listed.status());
  // Like the stock, the other offers are optional: the book is served without them on an error.
  const auto offers = context.catalogue.other_offers(listed->book, deadline)
                          .value_or(std::vector<catalogue::Book>());
  std::vector<std::string> book_ids = {book_id};
  for (const catalogue::Book& offer : offers) book_ids.push_back(offer.id);
  const auto stock = available_or_none(context, book_ids, deadline);
  const auto available = find_available(stock, book_id);
  json::Object body = book_json(listed->book, available);
  std::string etag =
      std::to_string(listed->revision) + (available ? "-" + std::to_string(*available) : "");
  if (!offers.empty()) {
    json::Value& items = body["other_offers"] = json::Array();
    for (const catalogue::Book& offer : offers)
      items.as_array().push_back(offer_json(offer, find_available(stock, offer.id)));
    etag += "-" + std::to_string(base::hash64(json::write(items)));
  }
  exchange->respond(conditional_response(exchange->request(), "\"" + etag + "\"",
                                         http::json_response(200, body)));
}

}  // namespace

void add_book_routes(http::Router& router, const RouteContext& context) {
  router.add("GET", "/v1/books", [&context](const ExchangePtr& exchange) {
    auto read = catalogue::read_browse_request(exchange->request().query);
    if (const auto* bad = std::get_if<catalogue::BadParameter>(&read)) {
      return respond_error(*exchange, "invalid_parameter", "",
                           {{"query:" + bad->name, "invalid", bad->reason}});
    }
    auto& request = std::get<catalogue::BrowseRequest>(read);
    if (!request.query.empty()) return search_books(context, exchange, std::move(request));
    if (!request.cursor.empty() && !ids::valid_book_id(request.cursor)) {
      return respond_invalid_cursor(*exchange);
    }
    run_on_catalogue_thread(context, exchange, [&context, exchange, request = std::move(request)] {
      list_books(context, exchange, request);
    });
  });
  router.add("GET", "/v1/books/{id}", [&context](const ExchangePtr& exchange) {
    if (!ids::valid_book_id(exchange->request().path_param("id"))) {
      return respond_error(*exchange, "no_such_book");
    }
    run_on_catalogue_thread(context, exchange,
                            [&context, exchange] { get_book(context, exchange); });
  });
}

}  // namespace bookstore::orchestrator
