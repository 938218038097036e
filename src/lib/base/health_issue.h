#pragma once

#include <string>
#include <string_view>
#include <utility>

namespace bookstore::base {

// The result of a health check: the reason why a component is not ready, or empty if it is healthy.
// Programs must distinguish causes by `code`, because the wording of `reason` may change.
struct HealthIssue {
  static constexpr std::string_view kFailing = "failing";  // No more specific cause is known.
  static constexpr std::string_view kNotChecked = "not_checked";

  HealthIssue() = default;
  // Creates an issue with the code kFailing. Implicit, because most callers have only a message. An
  // empty message means that there is no issue.
  HealthIssue(std::string message) : HealthIssue(kFailing, std::move(message)) {}
  HealthIssue(std::string_view cause, std::string message)
      : code(message.empty() ? "" : cause), reason(std::move(message)) {}
  // Returns the initial result, used until the first check has completed.
  static HealthIssue not_checked() { return {kNotChecked, "not checked yet"}; }

  // Returns true if there is no issue.
  bool empty() const { return reason.empty(); }

  std::string code;  // Machine-readable cause. Empty if and only if `reason` is empty.
  // Human-readable message.
  std::string reason;
};

}  // namespace bookstore::base
