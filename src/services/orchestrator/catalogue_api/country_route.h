#pragma once

#include "http/router.h"
#include "json/fwd.h"

namespace bookstore::orchestrator {

// GET /v1/countries: what an address needs in each country, for forms. Made of the rules that judge
// addresses at a checkout, so that a form asks for nothing else and for nothing less.
void add_country_route(http::Router& router);

json::Array countries_json();

}  // namespace bookstore::orchestrator
