#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "catalogue/search/browse_request.h"
#include "catalogue/search/rank_fusion.h"

namespace bookstore::catalogue {

// The start of a page of search results, encoded in the API's pagination cursor. The ranking is
// recomputed for each page, so pages are consistent only while the catalogue does not change.
struct SearchPosition {
  size_t offset = 0;     // Results to skip; 1 to kResultsMax in a cursor.
  bool semantic = true;  // False if the first page, and so every page, is ranked without vectors.

  friend bool operator==(const SearchPosition&, const SearchPosition&) = default;
};

// Encodes `position` and a hash of the query, mode, filters and sort order as a hex string.
std::string write_cursor(const SearchPosition& position, const BrowseRequest& request);

// Decodes a cursor. Returns nullopt if it is malformed or belongs to a different search. Cursors
// are not signed, because a forged one reveals nothing that a search would not.
std::optional<SearchPosition> read_cursor(std::string_view cursor, const BrowseRequest& request);

}  // namespace bookstore::catalogue
