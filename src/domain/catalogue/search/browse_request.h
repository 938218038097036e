#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "catalogue/search/filters.h"

namespace bookstore::catalogue {

inline constexpr size_t kPageMax = 100;
inline constexpr size_t kPageDefault = 20;
inline constexpr size_t kQuestionCharactersMax = 200;

// What a search looks at.
enum class SearchMode { kKeyword, kSemantic, kHybrid };

// The order of a list. Books that are equal in it follow by title.
enum class Sort { kUsual, kTitle, kTitleDown, kPrice, kPriceDown, kYear, kYearDown };

// What a reader asks the catalogue for: all books, or, with a question, the best answers.
struct BrowseRequest {
  std::string question;  // cleaned; empty: list all
  SearchMode mode = SearchMode::kHybrid;
  Filters filters;
  Sort sort = Sort::kUsual;  // by title, or the best answer first
  size_t limit = kPageDefault;
  size_t page = 1;     // from 1; what a cursor says goes before it
  std::string cursor;  // as it came; empty: the page with that number
};

struct BadParameter {
  std::string name;
  std::string reason;  // one sentence for the person who wrote it
};

// Reads the parameters q, mode, language, subject, author, max_price, in_stock, sort, limit, page
// and cursor of a request, each at most once; others are not looked at. The first wrong one is
// named.
std::variant<BrowseRequest, BadParameter> read_browse_request(
    std::span<const std::pair<std::string, std::string>> parameters);

std::string_view to_string(SearchMode mode);

// The parameters that ask the same again, but for the page and the cursor: "q=dune&limit=5", for a
// link. `encode` percent-encodes a value.
std::string browse_parameters(const BrowseRequest& request,
                              std::string (*encode)(std::string_view));

}  // namespace bookstore::catalogue
