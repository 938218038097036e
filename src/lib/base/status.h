#pragma once

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

// Helpers for absl::Status, which the project uses to report I/O and other external failures.

// Returns the status of `expression` from the enclosing function unless it is OK.
#define BOOKSTORE_RETURN_IF_ERROR(expression)                                 \
  do {                                                                        \
    if (::absl::Status status_ = (expression); !status_.ok()) return status_; \
  } while (false)

#define BOOKSTORE_CONCAT_INNER(a, b) a##b
#define BOOKSTORE_CONCAT(a, b) BOOKSTORE_CONCAT_INNER(a, b)
// Assigns the value of an absl::StatusOr to `lhs`, or returns its error from the enclosing
// function. Expands to several statements.
#define BOOKSTORE_ASSIGN_OR_RETURN(lhs, expression) \
  BOOKSTORE_ASSIGN_OR_RETURN_INNER(BOOKSTORE_CONCAT(status_or_, __LINE__), lhs, expression)
// NOLINTBEGIN(bugprone-macro-parentheses): the arguments are declarations.
#define BOOKSTORE_ASSIGN_OR_RETURN_INNER(temporary, lhs, expression) \
  auto temporary = (expression);                                     \
  if (!temporary.ok()) return temporary.status();                    \
  lhs = std::move(temporary).value()
// NOLINTEND(bugprone-macro-parentheses)

namespace bookstore::base {

// In Debian 12, absl::string_view is a different type from std::string_view. These functions
// convert at the Abseil boundary, so that all other code uses only standard types.
inline std::string str(absl::string_view text) {
  return std::string(text.data(), text.size());
}
inline std::string_view view(absl::string_view text) {
  return {text.data(), text.size()};
}
inline absl::string_view absl_view(std::string_view text) {
  return {text.data(), text.size()};
}

// Formats a status for logs and error messages, such as "UNAVAILABLE: connection refused".
std::string describe(const absl::Status& status);

// Returns `status` with "<context>: " prepended to its message. An OK status is returned unchanged.
absl::Status annotate(const absl::Status& status, std::string_view context);

}  // namespace bookstore::base
