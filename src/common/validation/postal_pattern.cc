#include "validation/postal_pattern.h"

#include <re2/re2.h>

#include <map>
#include <mutex>
#include <string>

#include "base/check.h"

namespace bookstore::validation {
namespace {

const RE2& compiled(std::string_view pattern) {
  static std::mutex mutex;
  static std::map<std::string, RE2, std::less<>> expressions;
  const std::lock_guard lock(mutex);
  if (const auto found = expressions.find(pattern); found != expressions.end())
    return found->second;
  RE2::Options options(RE2::Latin1);  // In UTF-8, "K" would also match the Kelvin sign.
  options.set_case_sensitive(false);
  const std::string text(pattern);
  const RE2& expression = expressions.try_emplace(text, text, options).first->second;
  BOOKSTORE_CHECK(expression.ok(), "malformed postal pattern ", text);
  return expression;
}

bool matches_anchored(std::string_view pattern, std::string_view value, RE2::Anchor anchor) {
  return value.size() <= kPostalCodeBytesMax &&
         compiled(pattern).Match({value.data(), value.size()}, 0, value.size(), anchor, nullptr, 0);
}

}  // namespace

bool matches_postal_pattern(std::string_view pattern, std::string_view value) {
  return matches_anchored(pattern, value, RE2::ANCHOR_BOTH);
}

bool begins_with_postal_pattern(std::string_view pattern, std::string_view value) {
  return matches_anchored(pattern, value, RE2::ANCHOR_START);
}

}  // namespace bookstore::validation
