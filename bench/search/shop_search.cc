#include "bench/search/shop_search.h"

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "json/json.h"

namespace bookstore::bench {

absl::StatusOr<ShopSearch::Result> ShopSearch::search(const std::string& query,
                                                      catalogue::SearchMode mode) {
  constexpr base::DurationMs kTimeoutMs = 30'000;
  const std::string target =
      "/v1/books?" + catalogue::browse_parameters(
                         {.query = query, .mode = mode, .filters = {.by_work = true}, .limit = 10},
                         http::percent_encode);
  const auto response =
      client_.request("GET", target, {}, "", base::Deadline::after(clock_, kTimeoutMs));
  if (!response.ok()) return base::annotate(response.status(), url_);
  const auto page = json::parse(response->body, {.max_bytes = response->body.size()});
  if (response->status != 200 || !page.ok() || !page->is_object() ||
      !page->as_object().contains("degraded")) {
    return absl::UnavailableError(
        absl::StrCat(url_, target, " returned no search results (HTTP ", response->status, ")"));
  }
  Result result{.degraded = !page->at("degraded").as_array().empty()};
  for (const json::Value& book : page->at("items").as_array())
    result.books.emplace_back(book.at("id").as_string());
  return result;
}

}  // namespace bookstore::bench
