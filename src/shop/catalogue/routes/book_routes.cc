#include <utility>

#include "api/request_headers.h"
#include "base/bytes.h"
#include "catalogue/lists.h"
#include "catalogue/routes/book_json.h"
#include "catalogue/routes/book_search.h"
#include "catalogue/routes/exclusion_routes.h"
#include "catalogue/routes/routes.h"
#include "catalogue/routes/stale_cache.h"
#include "covers/store.h"
#include "ids/ids.h"
#include "json/json.h"

namespace bookstore::catalogue_routes {
namespace {

constexpr api::Route kListBooks{
    .method = "GET",
    .path = "/v1/books",
    .id = "listBooks",
    .tag = "books",
    .summary = "List or search books",
    .description =
        "Without `q`, lists all books, sorted by title unless `sort` is set.\n\n"
        "With `q`, returns the best matches from keyword search, semantic search or both. You can "
        "search by title, by author (surname first or last, or spelled phonetically), by series "
        "and volume (`dune 3`), by ISBN-10 or ISBN-13 in any format, or by a scanned barcode. "
        "Search ignores case and accents, and tolerates a typo. The last word may be unfinished, "
        "and quotation marks mean a phrase, unless no book has it. If the shop has multilingual "
        "search turned on, the query may be in another language than the books. If no book "
        "matches, `items` is empty and `suggestions` lists near matches.\n\n"
        "A search returns at most 150 results. Each page is computed separately, so pages are "
        "consistent only while the catalogue does not change. An unknown query parameter is "
        "rejected with an error that names it.",
    .caller = api::Caller::kAnyone,
    .limit = api::Limit::kSearch,
    .cost = search_cost,
    .dispatch = api::Dispatch::kCatalogue,
    .starts_on_http_thread = true,
    .parameters =
        {{.name = "q",
          .schema = "SearchQuery",
          .description = "The search query: keywords, a title, an author, a series, an ISBN, a "
                         "barcode or a description of the book. Only the first 200 characters "
                         "are used.",
          .example = "a whale and a captain"},
         {"mode", R"({"type": "string", "enum": ["keyword", "semantic", "hybrid"],
                      "default": "hybrid"})",
          "Selects keyword search, semantic search or both. Ignored without `q`."},
         {.name = "language",
          .schema = "string",
          .description = "Returns only books in this language, given as an ISO 639 code or name.",
          .example = "en"},
         {.name = "subject",
          .schema = "SearchText",
          .description = "Returns only books with this subject. Ignores case and accents.",
          .example = "science fiction"},
         {.name = "author",
          .schema = "SearchText",
          .description = "Returns only books with this author or contributor. Accepts a full or "
                         "partial name, with words in any order. Ignores case and accents.",
          .example = "Le Guin"},
         {"publisher", "SearchText",
          "Returns only books from this publisher. Ignores case and accents."},
         {"series", "SearchText",
          "Returns only books of this series, by default in the order of their volumes. Ignores "
          "case and accents."},
         {"binding", "Binding", "Returns only books with this binding."},
         {"condition", "Condition",
          "Returns only books in this condition. `used` matches every grade except `new`."},
         {"supplier_availability", "SupplierAvailability",
          "Returns only books with this availability at the supplier."},
         {"max_price", R"({"type": "integer", "minimum": 0, "maximum": 100000000})",
          "Returns only books that cost at most this amount, in minor units of their currency."},
         {"in_stock", R"({"type": "boolean", "default": false})",
          "If `true`, returns only books that are in stock."},
         {"group", R"({"type": "string", "enum": ["work"]})",
          "Returns one offer for all copies, formats and editions of a work: an available one if "
          "possible, and a new one before a used one. Omits sold used copies. The counts are of "
          "works."},
         {"sort", R"({"type": "string",
                      "enum": ["relevance", "title", "-title", "price", "-price", "year", "-year",
                               "newest", "featured", "available"]})",
          "The sort order of the books or search results. A leading `-` reverses it, and `newest` "
          "is an alias of `-year`. `featured` is `newest`, and `available` is `title`, with the "
          "available books first. With `q`, both are `relevance`. Titles sort without a leading "
          "article, and break ties. The default, `relevance`, puts the best match first, or "
          "without `q` sorts by title, or by volume if `series` is set."},
         api::page_limit(100, 20, "The maximum number of books per page."),
         {"page", R"({"type": "integer", "minimum": 1, "maximum": 1000000, "default": 1})",
          "The page number, as an alternative to `cursor`. A page past the end is empty."},
         {"cursor", "string",
          "The `next_cursor` of the previous page. Keep the other parameters unchanged. Unlike "
          "`page`, a cursor does not skip or repeat books when others are added or removed."},
         {"If-None-Match"}},
    .responses = {{.status = 200,
                   .description = "A page of results.",
                   .schema = "BookPage",
                   .headers = {"ETag", "Cache-Control", "Age", "Link"},
                   .links =
                       R"({
            "book": {"operationId": "getBook",
                     "parameters": {"id": "$response.body#/items/0/id"},
                     "description": "Get the first book on the page."},
            "similar": {"operationId": "listSimilarBooks",
                        "parameters": {"id": "$response.body#/items/0/id"},
                        "description": "List books similar to the first book on the page."}})"},
                  {.status = 304,
                   .description = "The resource has not changed.",
                   .headers = {"ETag", "Cache-Control"}}},
};
api::DeferredResult list_books(const Services& services, api::Call& call) {
  auto read = catalogue::read_browse_request(call.request().query);
  if (const auto* bad = std::get_if<catalogue::BadParameter>(&read))
    return api::invalid_parameter(bad->name, "invalid", bad->reason);
  auto& request = std::get<catalogue::BrowseRequest>(read);
  if (!request.query.empty()) return search_books(services, call, std::move(request));
  if (!request.cursor.empty() && !ids::valid_book_id(request.cursor)) return api::invalid_cursor();
  return call.dispatch([services, request = std::move(request)](api::Call& dispatched) {
    return browse_books(services, dispatched, request);
  });
}

api::Result book_response(catalogue::Store& store, api::Call& call) {
  const std::string& book_id = call.path("id");
  const auto deadline = call.deadline();
  const auto listed = store.get(book_id, deadline);
  if (absl::IsNotFound(listed.status())) return api::problem("no_such_book");
  BOOKSTORE_RETURN_IF_ERROR(listed.status());
  // Like the stock, the other offers are optional: the book is served without them on an error.
  const auto offers =
      store.other_offers(*listed, deadline).value_or(std::vector<catalogue::Book>());
  std::vector<std::string> book_ids = {book_id};
  for (const catalogue::Book& offer : offers) book_ids.push_back(offer.id);
  const auto stock = available_or_none(call.pool(), book_ids, deadline);
  const auto available = find_available(stock, book_id);
  json::Object body = book_json(listed->book, available);
  std::string etag =
      std::to_string(listed->revision) + (available ? "-" + std::to_string(*available) : "");
  if (!listed->book.on_sale_date.empty()) etag += "-embargo";  // It ends without a new revision.
  if (!offers.empty()) {
    json::Value& items = body["other_offers"] = json::Array();
    for (const catalogue::Book& offer : offers)
      items.as_array().push_back(offer_json(offer, find_available(stock, offer.id)));
    etag += "-" + std::to_string(base::hash64(json::write(items)));
  }
  return api::conditional_response(call.request(), "\"" + etag + "\"",
                                   http::json_response(200, body));
}

constexpr api::Route kGetBook{
    .method = "GET",
    .path = "/v1/books/{id}",
    .id = "getBook",
    .tag = "books",
    .summary = "Get a book",
    .description = "Returns a book and the number of copies available.",
    .caller = api::Caller::kAnyone,
    .limit = api::Limit::kBrowse,
    .dispatch = api::Dispatch::kCatalogue,
    .starts_on_http_thread = true,
    .parameters = {{"id", "BookId"}, {"If-None-Match"}},
    .responses = {{200, "The book.", "Book", {"ETag", "Cache-Control", "Age"}},
                  {.status = 304,
                   .description = "The resource has not changed.",
                   .headers = {"ETag", "Cache-Control"}}},
    .problems = {"no_such_book"},
};
api::DeferredResult get_book(catalogue::Store& store, api::Call& call) {
  if (!ids::valid_book_id(call.path("id"))) return api::problem("no_such_book");
  return call.dispatch(
      [&store](api::Call& dispatched) { return book_response(store, dispatched); });
}

constexpr api::Route kGetHighlights{
    .method = "GET",
    .path = "/v1/highlights",
    .id = "getHighlights",
    .tag = "books",
    .summary = "List the books for the home page",
    .description =
        "Returns the staff picks, the bestsellers and the newest books. All are available, and "
        "each list has one offer per work.",
    .caller = api::Caller::kAnyone,
    .limit = api::Limit::kSearch,
    .dispatch = api::Dispatch::kCatalogue,
    .parameters = {api::page_limit(24, 6, "The maximum number of books per list.")},
    .responses = {{200, "The lists, which may be empty.", "Highlights"}},
};
absl::StatusOr<json::Object> get_highlights(api::Call& call) {
  using enum catalogue::Highlight;
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t limit, call.number("limit"));
  const auto deadline = call.deadline();
  json::Object body;
  for (const auto& [name, kind] :
       {std::pair("picks", kPicks), {"bestsellers", kBestsellers}, {"new_books", kNewBooks}}) {
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto books,
        catalogue::list_highlights(call.pool(), kind, static_cast<size_t>(limit), deadline));
    body[name] = books_json(call.pool(), books, /*by_work=*/true, deadline);
  }
  return body;
}

constexpr api::Route kGetCover{
    .method = "GET",
    .path = "/v1/covers/{name}",
    .id = "getCover",
    .tag = "books",
    .summary = "Get a cover image",
    .description =
        "Returns the image that a book's `cover` refers to. The image is immutable and can be "
        "cached indefinitely.",
    .caller = api::Caller::kAnyone,
    .limit = api::Limit::kBrowse,
    .dispatch = api::Dispatch::kCatalogue,
    .parameters = {{"name", R"({"type": "string", "pattern": "^[0-9a-f]{32}$"})"}},
    .responses = {{.status = 200,
                   .description = "The cover image.",
                   .headers = {"Cache-Control"},
                   .media = {"image/jpeg", "image/png", "image/webp"}},
                  {404, "The cover was not found."}},
    .problems = {"no_such_cover"},
};
api::Result get_cover(api::Call& call) {
  auto cover = covers::Store(call.pool()).read(call.path("name"), call.deadline());
  if (absl::IsNotFound(cover.status())) return api::problem("no_such_cover");
  BOOKSTORE_RETURN_IF_ERROR(cover.status());
  // A changed image gets a new name, so the response is immutable. The bytes are untrusted: the
  // headers stop browsers from treating them as anything but an image.
  return http::Response{.status = 200,
                        .headers = {{"Content-Type", std::move(cover->content_type)},
                                    {"Cache-Control", "public, max-age=31536000, immutable"},
                                    {"X-Content-Type-Options", "nosniff"},
                                    {"Content-Security-Policy", "default-src 'none'; sandbox"}},
                        .body = std::move(cover->bytes)};
}

}  // namespace

int64_t search_cost(const http::Request& request) {
  // The time to embed a query grows with its length, so each this many bytes cost another token.
  constexpr size_t kQueryBytesPerToken = 24;
  const size_t query_bytes = request.query_value("q").value_or("").size();
  return 1 + static_cast<int64_t>(query_bytes / kQueryBytesPerToken);
}

void add_routes(api::Routes& routes, const Services& services, const base::Clock& clock) {
  const auto cache = stale_cache(clock);
  routes.add(kListBooks, list_books, services).wrap = cache;
  routes.add(kGetBook, get_book, std::ref(services.store)).wrap = cache;
  routes.add(kGetHighlights, get_highlights);
  routes.add(kGetCover, get_cover);
  add_recommendation_routes(routes, services.suggestions);
  add_edit_routes(routes);
  add_stock_list_route(routes);
  add_import_routes(routes);
  add_exclusion_routes(routes);
}

}  // namespace bookstore::catalogue_routes
