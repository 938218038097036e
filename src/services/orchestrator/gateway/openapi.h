#pragma once

#include <string>
#include <string_view>

#include "api/call.h"

namespace bookstore::orchestrator {

// Returns the compiled-in text of schemas.json, which is an OpenAPI document without paths.
std::string_view schemas_text();

// Adds GET /openapi.json. Its OpenAPI 3.1 document consists of schemas.json and the declarations in
// `routes`, so call this last. The document names `base_path` as the server unless it is empty.
// CHECK-fails if a declaration has an unknown schema, header or problem, or invalid JSON.
void add_openapi_route(api::Routes& routes, const std::string& base_path);

}  // namespace bookstore::orchestrator
