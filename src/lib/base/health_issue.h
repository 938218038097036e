#pragma once

#include <string>
#include <string_view>
#include <utility>

namespace bookstore::base {

// Why something cannot do its work now: a sentence for people, who may reword it, and a code for
// programs, which must never tell causes apart by the sentence.
struct Trouble {
  static constexpr std::string_view kFailing = "failing";  // nothing more exact is known
  static constexpr std::string_view kNotAsked = "not_asked";

  Trouble() = default;
  // Implicit, as most who complain have only a sentence. Empty: there is no trouble.
  Trouble(std::string sentence) : Trouble(kFailing, std::move(sentence)) {}
  Trouble(std::string_view cause, std::string sentence)
      : code(sentence.empty() ? "" : cause), reason(std::move(sentence)) {}
  static Trouble not_asked() { return {kNotAsked, "not asked yet"}; }

  bool none() const { return reason.empty(); }

  std::string code;  // empty exactly when the reason is
  std::string reason;
};

}  // namespace bookstore::base
