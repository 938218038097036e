#include "catalogue/search/search_cursor.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

namespace bookstore::catalogue {
namespace {

BrowseRequest any_request() {
  BrowseRequest request;
  request.query = *rc::gen::element<std::string>("dune", "sea", "dune ii");
  request.mode = *rc::gen::element(SearchMode::kHybrid, SearchMode::kKeyword);
  if (*rc::gen::arbitrary<bool>()) request.filters.language = "en";
  if (*rc::gen::arbitrary<bool>()) request.filters.subject = "en";
  if (*rc::gen::arbitrary<bool>()) request.filters.price_minor_max = *rc::gen::inRange(0, 2);
  if (*rc::gen::arbitrary<bool>()) request.filters.author = "en";
  request.sort = *rc::gen::element(Sort::kDefault, Sort::kPrice);
  request.filters.in_stock = *rc::gen::arbitrary<bool>();
  request.limit = *rc::gen::inRange<size_t>(1, 100);
  return request;
}

bool same_search(const BrowseRequest& a, const BrowseRequest& b) {
  return a.query == b.query && a.mode == b.mode && a.filters == b.filters && a.sort == b.sort;
}

RC_GTEST_PROP(SearchCursor, RoundTripsOnlyForSameSearch, ()) {
  const BrowseRequest request = any_request(), other = any_request();
  const SearchPosition position{*rc::gen::inRange<size_t>(1, kResultsMax + 1),
                                *rc::gen::arbitrary<bool>()};
  const std::string cursor = write_cursor(position, request);
  RC_ASSERT(cursor.size() <= 64u);
  RC_ASSERT(read_cursor(cursor, request) == position);
  RC_ASSERT(read_cursor(cursor, other).has_value() == same_search(request, other));
}

RC_GTEST_PROP(SearchCursor, RejectsArbitraryText, (const std::string& text)) {
  RC_ASSERT(!read_cursor(text, any_request()).has_value());
}

}  // namespace
}  // namespace bookstore::catalogue
