#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace bookstore::json {

// One invalid part of a request. It never contains the submitted value, which may be sensitive.
struct ProblemError {
  // JSON Pointer (RFC 6901) into the body, or a name like "header:Idempotency-Key" or
  // "query:limit".
  std::string pointer;
  std::string code;    // Stable snake_case identifier.
  std::string detail;  // Human-readable message. May be empty.
  friend bool operator==(const ProblemError&, const ProblemError&) = default;
};

// The body of an HTTP error response (RFC 9457). `code` is the stable identifier that clients
// compare, and the `type` member is derived from it. Empty optional fields are omitted.
struct Problem {
  int status = 500;
  std::string code;
  std::string title;     // The same for every occurrence of `code`.
  std::string detail;    // Specific to this occurrence.
  std::string instance;  // The affected resource, such as "/v1/orders/ord_…".
  std::string order_id;
  std::string trace_id;
  std::vector<ProblemError> errors;
  // True if sending the same request again may succeed.
  bool retryable = false;
  int64_t retry_after_ms = 0;  // Suggested retry delay, or 0 for none.
};

// Returns the `type` URI for a code: "order_declined" becomes "/problems/order-declined". The URI
// is relative, so it resolves against the server that sent it.
std::string problem_type(std::string_view code);

// Serialises `problem` as JSON.
std::string render_problem(const Problem& problem);

// Returns the value of a Retry-After header, in whole seconds. Rounds up, so that the client does
// not retry early.
std::string retry_after_seconds(int64_t retry_after_ms);

}  // namespace bookstore::json
