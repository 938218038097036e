#pragma once

#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers GET /v1/books/{id}/similar and GET /v1/customers/me/recommendations. The first omits
// books that the customer already has if a customer token is sent; the second requires the token.
void add_recommendation_routes(http::Router& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
