#pragma once

#include <cstddef>
#include <initializer_list>
#include <iterator>
#include <string_view>

// Compile-time checks for a table that is indexed by an `enum class` with the values 0, 1, 2, ….
namespace bookstore::base {

// Returns the identifier of an enumerator, such as "kVotedNo", or an empty string if the value has
// none. GCC and Clang end the function's name with "State::kVotedNo]" or "(State)7]".
template <auto kValue>
constexpr auto enumerator_name() {
  std::string_view name = __PRETTY_FUNCTION__;
  name.remove_suffix(1);
  name.remove_prefix(name.find_last_of(":) ") + 1);
  return name.starts_with('k') ? name : std::string_view();
}

// Returns the number of enumerators.
template <class Enum, size_t kCounted = 0>
constexpr size_t enumerator_count() {
  if constexpr (enumerator_name<static_cast<Enum>(kCounted)>().empty())
    return kCounted;
  else
    return enumerator_count<Enum, kCounted + 1>();
}

// Returns true if the texts are equal apart from underscores and the case of ASCII letters.
constexpr bool same_identifier(std::string_view snake_case, std::string_view camel_case) {
  constexpr char kCaseBit = 'a' - 'A';
  for (const char c : snake_case) {
    if (c == '_') continue;
    if (camel_case.empty() || (c | kCaseBit) != (camel_case.front() | kCaseBit)) return false;
    camel_case.remove_prefix(1);
  }
  return camel_case.empty();
}

// Returns true if `names` has exactly the names of the enumerators, in their order: "voted_no" for
// kVotedNo. Those in `renamed` may have any name.
//   static_assert(base::names_match<State>(kStateNames));
template <class Enum, size_t kIndex = 0>
constexpr bool names_match(const auto& names, std::initializer_list<Enum> renamed = {}) {
  constexpr auto kValue = static_cast<Enum>(kIndex);
  if constexpr (enumerator_name<kValue>().empty()) {
    return std::size(names) == kIndex;
  } else {
    if (std::size(names) <= kIndex) return false;
    bool matches = same_identifier(names[kIndex], enumerator_name<kValue>().substr(1));
    for (const Enum value : renamed) matches = matches || value == kValue;
    return matches && names_match<Enum, kIndex + 1>(names, renamed);
  }
}

}  // namespace bookstore::base
