#pragma once

#include <cstdint>

#include "api/call.h"

namespace bookstore::catalogue_routes {

// Bounds the list, which every suggestion query reads. Concurrent calls can exceed it slightly.
inline constexpr int64_t kExclusionsMax = 5'000;

// Adds the routes for the books that the owner has excluded from all suggestions.
void add_exclusion_routes(api::Routes& routes);

}  // namespace bookstore::catalogue_routes
