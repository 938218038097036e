#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkout/api/problems.h"
#include "http/problem.h"
#include "http/router.h"

namespace bookstore::orchestrator {

// Returns the error types (code, HTTP status and title) that the orchestrator's routes define.
// Those of a checkout are in src/shop/ordering/checkout/api/problems.h.
std::span<const checkout::ProblemKind> route_problems();

// Returns the problem details response (RFC 9457) for `code`, including the request's trace id.
// `errors` lists the invalid fields. A positive `retry_after_ms` replaces the code's default delay.
// CHECK-fails if `code` is in neither of those two lists.
http::Response error_response(const http::Exchange& exchange, std::string_view code,
                              std::string detail = "", std::vector<http::ProblemError> errors = {},
                              base::DurationMs retry_after_ms = 0);

// Responds with error_response().
void respond_error(http::Exchange& exchange, std::string_view code, std::string detail = "",
                   std::vector<http::ProblemError> errors = {});

}  // namespace bookstore::orchestrator
