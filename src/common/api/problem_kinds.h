#pragma once

#include <span>
#include <string_view>

#include "base/clock.h"

namespace bookstore::api {

// HTTP status, title and retry behaviour of one error code that a route can return in an
// application/problem+json response.
struct ProblemKind {
  std::string_view code;
  int status;
  std::string_view title;
  bool retryable;                   // The same request with the same key may succeed later.
  base::DurationMs retry_after_ms;  // 0: no Retry-After header.
};

// Returns the entry for `code`. CHECK-fails if the code is unknown.
const ProblemKind& problem_kind(std::string_view code);
// Returns all entries.
std::span<const ProblemKind> problem_kinds();

}  // namespace bookstore::api
