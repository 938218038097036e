#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/enum_names.h"
#include "catalogue/book.h"
#include "catalogue/book_fields.h"

// The names of the enumerations of a book in the database, the HTTP API and exported files.
namespace bookstore::catalogue {

// The names of all values of `Enum`, in the order of their declaration. Unknown has the empty name.
template <class Enum>
inline constexpr std::nullptr_t kNames = nullptr;

template <>
inline constexpr auto kNames<Role> = std::to_array<std::string_view>(
    {"editor", "translator", "illustrator", "photographer", "introduction", "narrator", "other"});
template <>
inline constexpr auto kNames<Binding> = std::to_array<std::string_view>(
    {"", "hardcover", "paperback", "board_book", "spiral", "leather", "audio", "other"});
template <>
inline constexpr auto kNames<Availability> = std::to_array<std::string_view>(
    {"", "available", "forthcoming", "temporarily_unavailable", "out_of_print"});
template <>
inline constexpr auto kNames<Condition> = std::to_array<std::string_view>(
    {"new", "like_new", "very_good", "good", "acceptable", "poor", "used"});
template <>
inline constexpr auto kNames<SaleStatus> =
    std::to_array<std::string_view>({"on_sale", "off_sale", "delisted"});
template <>
inline constexpr auto kNames<Field> = [] {
  std::array<std::string_view, base::enumerator_count<Field>()> names = {};
  for_each_book_field(
      [&](Field field, std::string_view name, auto) { names[static_cast<size_t>(field)] = name; });
  return names;
}();

static_assert(base::names_match<Role>(kNames<Role>));
static_assert(base::names_match<Binding>(kNames<Binding>, {Binding::kUnknown}));
static_assert(base::names_match<Availability>(kNames<Availability>, {Availability::kUnknown}));
static_assert(base::names_match<Condition>(kNames<Condition>));
static_assert(base::names_match<SaleStatus>(kNames<SaleStatus>));
static_assert(base::names_match<Field>(kNames<Field>, {Field::kAvailability}),
              "list every Field with its name in for_each_book_field()");

// Returns the name of `value`, e.g. "like_new" for Condition::kLikeNew.
template <class Enum>
constexpr std::string_view name_of(Enum value) {
  return kNames<Enum>[static_cast<size_t>(value)];
}

// Returns the value that has exactly this name, or nullopt.
template <class Enum>
constexpr std::optional<Enum> from_name(std::string_view name) {
  const auto found = std::find(kNames<Enum>.begin(), kNames<Enum>.end(), name);
  if (found == kNames<Enum>.end()) return std::nullopt;
  return static_cast<Enum>(found - kNames<Enum>.begin());
}

// Returns the names of the known values, separated by commas, for an error message.
template <class Enum>
std::string list_names() {
  std::string text;
  for (const std::string_view name : kNames<Enum>)
    text.append(text.empty() ? "" : ", ").append(name);
  return text;
}

}  // namespace bookstore::catalogue
