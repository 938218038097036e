#pragma once

#include "base/clock.h"
#include "http/router.h"

namespace bookstore::orchestrator {

// From now on the shelves and books that readers saw in the last half hour are shown again while
// the database cannot be read, instead of a 503: with `Age`, and without what may be over by now,
// the copies that can be sold. Searches are not remembered, and no shelf of books in stock.
void show_last_known_books(http::Router& router, const base::Clock& clock);

}  // namespace bookstore::orchestrator
