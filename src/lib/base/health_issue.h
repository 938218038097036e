#pragma once

#include <string>
#include <string_view>
#include <utility>

namespace bookstore::base {

// The result of a health check: the reason why a component is not ready, or empty if it is healthy.
// Programs must distinguish causes by `code`, because the wording of `reason` may change.
struct Trouble {
  static constexpr std::string_view kFailing = "failing";  // No more specific cause is known.
  static constexpr std::string_view kNotAsked = "not_checked";

  Trouble() = default;
  // Creates an issue with the code kFailing. Implicit, because most callers have only a message. An
  // empty message means that there is no issue.
  Trouble(std::string sentence) : Trouble(kFailing, std::move(sentence)) {}
  Trouble(std::string_view cause, std::string sentence)
      : code(sentence.empty() ? "" : cause), reason(std::move(sentence)) {}
  // Returns the initial result, used until the first check has completed.
  static Trouble not_asked() { return {kNotAsked, "not checked yet"}; }

  // Returns true if there is no issue.
  bool none() const { return reason.empty(); }

  std::string code;  // Machine-readable cause. Empty if and only if `reason` is empty.
  // Human-readable message.
  std::string reason;
};

}  // namespace bookstore::base
