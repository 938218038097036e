#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "http/problem.h"

// Error responses (RFC 9457) as statuses, so that handlers can use the status macros. Thread-safe.
namespace bookstore::api {

// Returns the status that makes a route respond with the problem `code`. `errors` lists the invalid
// fields. A positive `retry_after_ms` replaces the code's default delay. CHECK-fails unless
// problem_kinds.cc lists `code`.
absl::Status problem(std::string_view code, std::string_view detail = "",
                     const std::vector<http::ProblemError>& errors = {},
                     base::DurationMs retry_after_ms = 0);

// Returns `invalid_parameter` with one error, such as "out_of_range", for the query parameter
// `name`.
absl::Status invalid_parameter(std::string_view name, std::string code, std::string detail);

// Returns the problem in `status`, without a trace id, or nullopt if problem() did not create it.
std::optional<http::Problem> problem_of(const absl::Status& status);

// Returns the response for `status`, which must come from problem(). It includes the request's
// trace id and, for a 401, WWW-Authenticate (RFC 6750).
http::Response error_response(const http::Request& request, const absl::Status& status);

}  // namespace bookstore::api
