#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkout/api/problems.h"
#include "http/problem.h"
#include "http/router.h"

namespace bookstore::orchestrator {

// Returns the problem types that the routes define. Those of a checkout are in
// checkout/api/problems.h.
std::span<const checkout::ProblemKind> route_problems();

// Returns the problem details response for `code`, including the request's trace id. `code` must be
// a route problem or a checkout problem.
http::Response error_response(const http::Exchange& exchange, std::string_view code,
                              std::string detail = "", std::vector<http::ProblemError> errors = {});

// Responds with error_response().
void respond_error(http::Exchange& exchange, std::string_view code, std::string detail = "",
                   std::vector<http::ProblemError> errors = {});

}  // namespace bookstore::orchestrator
