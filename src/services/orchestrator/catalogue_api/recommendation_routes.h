#pragma once

#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// GET /v1/books/{id}/similar, which leaves out what the customer of a token has, and
// GET /v1/customers/me/recommendations, which needs one.
void add_recommendation_routes(http::Router& router, const Shop& shop);

}  // namespace bookstore::orchestrator
