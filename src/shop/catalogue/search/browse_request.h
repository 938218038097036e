#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "catalogue/book.h"

namespace bookstore::catalogue {

// Restrictions on a book list or search. A book must match every filter that is set.
struct Filters {
  std::optional<std::string> language;  // Normalized code, e.g. "en".
  std::optional<std::string> subject;   // Ignores case and accents.
  // Inclusive; in minor units of the book's own currency.
  std::optional<int64_t> price_minor_max;
  bool in_stock = false;  // Requires at least one copy that is available for sale.
  // Words of the name of one author or contributor.
  std::optional<std::string> author = std::nullopt;
  std::optional<Binding> binding = std::nullopt;
  std::optional<Condition> condition = std::nullopt;    // kUsed matches every grade but kNew.
  std::optional<std::string> publisher = std::nullopt;  // Ignores case and accents.
  std::optional<std::string> series = std::nullopt;     // Ignores case and accents.
  std::optional<Availability> availability = std::nullopt;
  // Omits sold used copies. Lists and counts then have one entry per work (work.h).
  bool by_work = false;
  std::vector<std::string> phrases = {};  // Set by KeywordSearch; each must occur in one field.

  bool any() const { return *this != Filters{.by_work = by_work}; }
  friend bool operator==(const Filters&, const Filters&) = default;
};

// The maximum and default number of books per page, and the code points at which a query is cut.
inline constexpr size_t kPageSizeMax = 100;
inline constexpr size_t kPageSizeDefault = 20;
inline constexpr size_t kQueryCharactersMax = 200;

// Retrieval method: full-text search, vector similarity, or a fusion of both.
enum class SearchMode { kKeyword, kSemantic, kHybrid };

// Sort order of a result list. Ties are broken by title.
enum class Sort {
  kDefault,
  kTitle,
  kTitleDescending,
  kPrice,
  kPriceDescending,
  kYear,
  kYearDescending,
  kFeatured,  // Available books first, each part newest first. Only without a query.
  kAvailable  // The same, but each part by title.
};

constexpr bool lists_available_first(Sort sort) {
  return sort == Sort::kFeatured || sort == Sort::kAvailable;
}

// A validated request to list or search the catalogue (GET /v1/books).
struct BrowseRequest {
  std::string query;  // Normalized search query; empty lists all books.
  SearchMode mode = SearchMode::kHybrid;
  Filters filters;
  Sort sort = Sort::kDefault;  // Default: by title, or by relevance if there is a query.
  // Books per page; 1 to kPageSizeMax.
  size_t limit = kPageSizeDefault;
  size_t page = 1;     // 1-based; ignored if `cursor` is set.
  std::string cursor;  // Opaque value from the client; empty selects `page`.
};

struct BadParameter {
  std::string name;
  std::string reason;  // Error message for the API client.
};

// Parses the URL parameters q, mode, sort, limit, page, cursor and those of the filters, and
// ignores all others. Returns the first parameter that is invalid or repeated, if any. `page` and
// `cursor` are mutually exclusive.
std::variant<BrowseRequest, BadParameter> read_browse_request(
    std::span<const std::pair<std::string, std::string>> parameters);

std::string_view to_string(SearchMode mode);

// Returns the parts of `query` between pairs of quotation marks.
std::vector<std::string> quoted_phrases(const std::string& query);
std::string without_quotation_marks(const std::string& query);

// Returns a text that is equal only for requests with the same results, whatever the page.
std::string request_key(BrowseRequest request);

// Formats `request` as a URL query string without page and cursor, e.g. "q=dune&limit=5", for
// pagination links. `encode` percent-encodes a value.
std::string browse_parameters(const BrowseRequest& request,
                              std::string (*encode)(std::string_view));

}  // namespace bookstore::catalogue
