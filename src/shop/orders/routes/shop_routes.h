#pragma once

#include <string>

#include "api/call.h"
#include "catalogue/routes/storefront.h"

namespace bookstore::order_routes {

// Adds GET /v1/shop, /v1/delivery and /v1/countries, which a client reads before a checkout.
// `stripe_publishable_key` is unused with the sandbox provider.
void add_shop_routes(api::Routes& routes, const catalogue_routes::Storefront& storefront,
                     const std::string& stripe_publishable_key);

// Returns the items of GET /v1/countries: the required address fields and the postal code pattern
// of each country. They are generated from the rules that validate addresses at checkout, so that
// forms require exactly the same fields.
json::Array countries_json();

}  // namespace bookstore::order_routes
