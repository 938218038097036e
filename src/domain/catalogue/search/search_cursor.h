#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "catalogue/search/browse_request.h"
#include "catalogue/search/rank_fusion.h"

namespace bookstore::catalogue {

// Where a page of a search begins. The answer is computed anew for each page, so pages follow on
// exactly while the catalogue does not change.
struct SearchPosition {
  size_t offset = 0;     // answers before it; 1 … kAnswersMax in a cursor
  bool semantic = true;  // false: the first page had no vectors, so the next ones use none either

  friend bool operator==(const SearchPosition&, const SearchPosition&) = default;
};

// Letters and digits that name the position and the question, its mode and its filters.
std::string write_cursor(const SearchPosition& position, const BrowseRequest& request);

// Empty when it is no cursor of ours, or one of another question. Nothing in it is secret and a
// forged one shows nothing that a search would not.
std::optional<SearchPosition> read_cursor(std::string_view cursor, const BrowseRequest& request);

}  // namespace bookstore::catalogue
