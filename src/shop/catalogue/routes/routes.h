#pragma once

#include <cstddef>
#include <cstdint>

#include "api/call.h"
#include "catalogue/search/facet_counts.h"
#include "catalogue/store.h"
#include "postgres/pool.h"
#include "rpc/client.h"

namespace bookstore::catalogue_routes {

// What the shoppers' routes use. The objects must outlive the server.
struct Services {
  catalogue::Store& store;  // On the connections of api::Dispatch::kCatalogue.
  catalogue::FacetCounter& facet_counter;
  rpc::Client& suggestions;
};

// Adds the catalogue's API: books, covers, exclusions and the groups below. The web pages are
// in storefront.h.
void add_routes(api::Routes& routes, const Services& services, const base::Clock& clock);

// Adds the lists of similar and recommended books.
void add_recommendation_routes(api::Routes& routes, rpc::Client& suggestions);
// Adds the routes with which an operator adds, reads, replaces and removes one book or its cover.
void add_edit_routes(api::Routes& routes);
// Adds the operator's list of books with their stock.
void add_stock_list_route(api::Routes& routes);
// Adds the import and the export of books and stock. A process runs one of the two at a time; a
// second request gets 503.
void add_import_routes(api::Routes& routes);

// Maximum size of an imported file, in bytes.
inline constexpr size_t kImportBytesMax = 4 << 20;

// Returns the tokens of api::Limit::kSearch that a request takes.
int64_t search_cost(const http::Request& request);

}  // namespace bookstore::catalogue_routes
