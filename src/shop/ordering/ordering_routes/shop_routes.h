#pragma once

#include "http/router.h"
#include "json/fwd.h"

namespace bookstore::orchestrator {

// Registers GET /v1/countries, which lists the required address fields and the postal code pattern
// of each country. It is generated from the rules that validate addresses at checkout, so that
// forms require exactly the same fields.
void add_country_route(http::Router& router);

// Returns the items of that response.
json::Array countries_json();

}  // namespace bookstore::orchestrator
