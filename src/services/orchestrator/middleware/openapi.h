#pragma once

#include <string_view>

#include "http/router.h"
#include "json/fwd.h"

namespace bookstore::orchestrator {

// openapi.json of this folder, as it was compiled in: what each route says by itself, and under
// "x-every-route" what the listener and the router say for all of them.
std::string_view openapi_document();
// The whole description, OpenAPI 3.1: every route with those answers and headers, too.
const json::Value& openapi();

// GET /openapi.json.
void add_openapi_route(http::Router& router);

}  // namespace bookstore::orchestrator
