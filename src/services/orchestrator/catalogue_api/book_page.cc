#include "orchestrator/catalogue_api/book_page.h"

#include "base/bytes.h"
#include "base/status.h"
#include "json/json.h"
#include "orchestrator/catalogue_api/book_json.h"
#include "orchestrator/catalogue_api/stock_levels.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"
#include "telemetry/throttle.h"

namespace bookstore::orchestrator {
namespace {

template <class Value>
json::Array pairs(const catalogue::FacetCounts::CountsByValue<Value>& counts) {
  json::Array array;
  for (const auto& [value, books] : counts) array.push_back(json::Array{value, books});
  return array;
}

// The keys are the names of the filters' query parameters.
json::Object counts_json(const catalogue::FacetCounts& counts) {
  return {{"language", pairs(counts.languages)},
          {"subject", pairs(counts.subjects)},
          {"binding", pairs(counts.bindings)},
          {"condition", pairs(counts.conditions)},
          {"max_price", pairs(counts.prices)},
          {"in_stock", json::Array{json::Array{"true", counts.in_stock}}}};
}

}  // namespace

void respond_invalid_cursor(http::Exchange& exchange) {
  respond_error(exchange, "invalid_parameter", "",
                {{"query:cursor", "invalid", "Must be the next_cursor value of a previous page."}});
}

std::map<std::string, int64_t> available_or_none(const RouteContext& context,
                                                 const std::vector<std::string>& book_ids,
                                                 base::Deadline deadline) {
  auto available = read_available(context.catalogue_pool, book_ids, deadline);
  return available.ok() ? std::move(*available) : std::map<std::string, int64_t>{};
}

std::optional<int64_t> find_available(const std::map<std::string, int64_t>& available,
                                      const std::string& book_id) {
  const auto found = available.find(book_id);
  return found == available.end() ? std::nullopt : std::optional(found->second);
}

std::optional<catalogue::FacetCounts> counts_or_none(
    const RouteContext& context, const catalogue::BrowseRequest& request,
    const std::optional<std::vector<std::string>>& among, base::Deadline deadline) {
  if (request.page > 1 || !request.cursor.empty()) return std::nullopt;
  catalogue::FacetCounter& counter = *context.facet_counter;
  auto counts = among ? counter.count_among(*among, request.filters, deadline)
                      : counter.count(request.filters, deadline);
  if (counts.ok()) return *std::move(counts);
  telemetry::Throttle("filter_count_failed", "", 5'000)
      .log(telemetry::Level::kWarning, {{"reason", base::describe(counts.status())}});
  return std::nullopt;
}

void respond_with_page(const RouteContext& context, const std::shared_ptr<http::Exchange>& exchange,
                       const catalogue::BrowseRequest& request, const BookPage& page,
                       base::Deadline deadline) {
  std::vector<std::string> book_ids;
  for (const auto* books : {&page.books, &page.near_misses})
    for (const auto& listed : *books) book_ids.push_back(listed.book.id);
  const auto available = available_or_none(context, book_ids, deadline);
  const auto to_json = [&](const catalogue::ListedBook& listed) {
    return book_json(listed.book, find_available(available, listed.book.id));
  };
  json::Array items, near_misses;
  for (const auto& listed : page.books) items.push_back(to_json(listed));
  for (const auto& listed : page.near_misses)
    near_misses.push_back(json::Object{{"reason", "near in meaning"}, {"book", to_json(listed)}});
  json::Object body;
  body["items"] = std::move(items);
  body["next_cursor"] =
      page.next_cursor.empty() ? json::Value(nullptr) : json::Value(page.next_cursor);
  if (page.counts) {
    body["total"] = page.counts->total;
    body["counts"] = counts_json(*page.counts);
  }
  if (page.degraded) {
    json::Array degraded;
    for (const std::string& part : *page.degraded) degraded.emplace_back(part);
    body["degraded"] = std::move(degraded);
  }
  if (!page.corrected_query.empty()) body["did_you_mean"] = page.corrected_query;
  if (!near_misses.empty()) body["suggestions"] = std::move(near_misses);
  http::Response response = http::json_response(200, body);
  if (!page.next_cursor.empty()) {
    response.headers.set(
        "Link", "</v1/books?" + catalogue::browse_parameters(request, http::percent_encode) +
                    "&cursor=" + http::percent_encode(page.next_cursor) + ">; rel=\"next\"");
  }
  base::ByteWriter hash;
  hash.u64(base::hash64(response.body));
  exchange->respond(conditional_response(
      exchange->request(), "\"" + base::to_hex(hash.bytes()) + "\"", std::move(response)));
}

}  // namespace bookstore::orchestrator
