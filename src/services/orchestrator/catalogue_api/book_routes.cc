#include "orchestrator/catalogue_api/book_routes.h"

#include "base/ids.h"
#include "json/json.h"
#include "orchestrator/catalogue_api/book_json.h"
#include "orchestrator/catalogue_api/book_page.h"
#include "orchestrator/catalogue_api/book_search.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"

namespace bookstore::orchestrator {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;

void list_books(const Shop& shop, const ExchangePtr& exchange,
                const catalogue::BrowseRequest& request) {
  const auto deadline = shop.within(Shop::kReadMs);
  auto page = shop.catalogue.list(request, deadline);
  if (page.status().code() == absl::StatusCode::kInvalidArgument) {
    return refuse_cursor(*exchange);
  }
  if (!page.ok()) return refuse_read(*exchange, page.status());
  answer_page(shop, exchange, request,
              {.books = std::move(page->books),
               .next_cursor = std::move(page->next_cursor),
               .counts = counts_or_none(shop, request, std::nullopt, deadline)},
              deadline);
}

void get_book(const Shop& shop, const ExchangePtr& exchange) {
  const std::string& book_id = exchange->request().path_param("id");
  const auto deadline = shop.within(Shop::kReadMs);
  const auto listed = shop.catalogue.get(book_id, deadline);
  if (absl::IsNotFound(listed.status())) return refuse(*exchange, "no_such_book");
  if (!listed.ok()) return refuse_read(*exchange, listed.status());
  const auto available = find_available(available_or_none(shop, {book_id}, deadline), book_id);
  const std::string etag = "\"" + std::to_string(listed->revision) +
                           (available ? "-" + std::to_string(*available) : "") + "\"";
  exchange->respond(conditional(exchange->request(), etag,
                                http::json_response(200, book_json(listed->book, available))));
}

}  // namespace

void add_book_routes(http::Router& router, const Shop& shop) {
  router.add("GET", "/v1/books", [&shop](const ExchangePtr& exchange) {
    auto read = catalogue::read_browse_request(exchange->request().query);
    if (const auto* bad = std::get_if<catalogue::BadParameter>(&read)) {
      return refuse(*exchange, "invalid_parameter", "",
                    {{"query:" + bad->name, "invalid", bad->reason}});
    }
    auto& request = std::get<catalogue::BrowseRequest>(read);
    if (!request.question.empty()) return search_books(shop, exchange, std::move(request));
    if (!request.cursor.empty() && !base::valid_book_id(request.cursor)) {
      return refuse_cursor(*exchange);
    }
    on_database(shop, exchange, [&shop, exchange, request = std::move(request)] {
      list_books(shop, exchange, request);
    });
  });
  router.add("GET", "/v1/books/{id}", [&shop](const ExchangePtr& exchange) {
    if (!base::valid_book_id(exchange->request().path_param("id"))) {
      return refuse(*exchange, "no_such_book");
    }
    on_database(shop, exchange, [&shop, exchange] { get_book(shop, exchange); });
  });
}

}  // namespace bookstore::orchestrator
