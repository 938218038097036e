#include "transaction_verification/postal_pattern.h"

#include <cstdint>

#include "transaction_verification/text.h"

namespace bookstore::transaction_verification {
namespace {

// Bit n is set if the first n characters of the value can be matched.
using Positions = uint32_t;
static_assert(kPostalCodeBytesMax < 32);

class Matcher {
 public:
  Matcher(std::string_view pattern, std::string_view value) : pattern_(pattern), value_(value) {}

  // Returns the positions in the value at which the pattern can end.
  Positions run() { return alternatives(1); }

 private:
  bool at_end() const { return offset_ == pattern_.size(); }
  char peek() const { return pattern_[offset_]; }

  // Consumes the pattern up to its end or an unmatched ')'.
  Positions alternatives(Positions from) {
    Positions all = sequence(from);
    while (!at_end() && peek() == '|') {
      ++offset_;
      all |= sequence(from);
    }
    return all;
  }

  Positions sequence(Positions from) {
    while (!at_end() && peek() != '|' && peek() != ')') {
      const Positions next = element(from);
      const bool optional = !at_end() && peek() == '?';
      if (optional) ++offset_;
      from = optional ? from | next : next;
    }
    return from;
  }

  Positions element(Positions from) {
    const char kind = pattern_[offset_++];
    switch (kind) {
      case 'd':
        return step(from, is_digit);
      case 'l':
        return step(from, is_letter);
      case 'c':
        return step(from, [](char c) { return is_digit(c) || is_letter(c); });
      case '[': {
        const size_t end = pattern_.find(']', offset_);
        const std::string_view set = pattern_.substr(offset_, end - offset_);
        offset_ = end + 1;
        return step(from, [set](char c) { return in_set(set, to_upper(c)); });
      }
      case '(': {
        const Positions inside = alternatives(from);
        ++offset_;  // Skips the ')'.
        return inside;
      }
      default:
        return step(from, [kind](char c) { return to_upper(c) == kind; });
    }
  }

  // `set` consists of single characters and ranges.
  static bool in_set(std::string_view set, char c) {
    for (size_t i = 0; i < set.size(); ++i) {
      if (i + 2 < set.size() && set[i + 1] == '-') {
        if (set[i] <= c && c <= set[i + 2]) return true;
        i += 2;
      } else if (set[i] == c) {
        return true;
      }
    }
    return false;
  }

  template <class Accepts>
  Positions step(Positions from, Accepts accepts) const {
    Positions next = 0;
    for (Positions remaining = from; remaining != 0; remaining &= remaining - 1) {
      const auto position = static_cast<size_t>(__builtin_ctz(remaining));
      if (position < value_.size() && accepts(value_[position])) next |= Positions{2} << position;
    }
    return next;
  }

  const std::string_view pattern_;
  const std::string_view value_;
  size_t offset_ = 0;  // Current offset in the pattern.
};

}  // namespace

bool matches_postal_pattern(std::string_view pattern, std::string_view value) {
  if (value.size() > kPostalCodeBytesMax) return false;
  return (Matcher(pattern, value).run() >> value.size() & 1) != 0;
}

bool begins_with_postal_pattern(std::string_view pattern, std::string_view value) {
  if (value.size() > kPostalCodeBytesMax) return false;
  return Matcher(pattern, value).run() != 0;
}

}  // namespace bookstore::transaction_verification
