#pragma once

#include "http/router.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Registers GET /v1/books/{id}/similar and GET /v1/customers/me/recommendations, which return up to
// `limit` (1 to 20) books. The first omits books that the customer already has if a customer token
// (the bearer token from a checkout) is sent; the second requires the token. If the suggestions
// service fails, both return an empty list marked `degraded`.
void add_recommendation_routes(http::Router& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
