#pragma once

#include <string>
#include <string_view>

#include "http/router.h"
#include "json/fwd.h"

namespace bookstore::orchestrator {

// Returns the compiled-in text of openapi.json. The responses and headers that the server and
// router add to every route appear once, under "x-every-route".
std::string_view openapi_document();
// Returns the complete OpenAPI 3.1 document, with "x-every-route" merged into every operation.
// Thread-safe.
const json::Value& openapi();

// Registers GET /openapi.json, which names `base_path` as the server unless it is empty.
void add_openapi_route(http::Router& router, const std::string& base_path);

}  // namespace bookstore::orchestrator
