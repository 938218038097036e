#include "validation/country.h"

#include <algorithm>
#include <array>

#include "base/check.h"
#include "validation/postal_code.h"
#include "validation/text.h"

namespace bookstore::validation {
namespace {

struct Territory {
  std::string_view country;
  std::string_view names;  // Separated by '|'.
  std::string_view code;
};

#include "validation/address_tables.inc"

template <class Row>
constexpr bool by_country(const Row& row, const Row& other) {
  return row.country < other.country;
}
static_assert(std::size(kRules) == 249 + 1, "expected 249 ISO 3166-1 codes and Kosovo");
static_assert(std::is_sorted(std::begin(kRules), std::end(kRules), by_country<AddressRule>));
static_assert(std::is_sorted(std::begin(kRegions), std::end(kRegions), by_country<Region>));

// A fixed-size error message. The messages for all rules are built at compile time, so that checks
// do not allocate.
struct MessageBuffer {
  std::array<char, 100> text{};
  size_t size = 0;

  constexpr void add(std::string_view part) {
    for (const char c : part) text[size++] = c;
  }
  constexpr std::string_view view() const { return {text.data(), size}; }
};

template <class Write>
constexpr auto make_messages(Write write) {
  std::array<MessageBuffer, std::size(kRules)> all{};
  for (size_t i = 0; i < all.size(); ++i) write(kRules[i], all[i]);
  return all;
}
constexpr auto kMissingMessages =
    make_messages([](const AddressRule& rule, MessageBuffer& message) {
      message.add("The postal code is required. In this country it looks like ");
      message.add(rule.postal_example);
      message.add(".");
    });
constexpr auto kInvalidMessages =
    make_messages([](const AddressRule& rule, MessageBuffer& message) {
      message.add("A postal code in this country looks like ");
      message.add(rule.postal_example);
      message.add(rule.requires_field('Z') ? "." : "; it can be left out.");
    });

constexpr auto make_errors(std::string_view code,
                           const std::array<MessageBuffer, std::size(kRules)>& all) {
  std::array<FieldError, std::size(kRules)> result{};
  for (size_t i = 0; i < result.size(); ++i) result[i] = {"/postal_code", code, all[i].view()};
  return result;
}
constexpr auto kMissingErrors = make_errors("required", kMissingMessages);
constexpr auto kInvalidErrors = make_errors("invalid", kInvalidMessages);

size_t index_of(const AddressRule& rule) {
  const auto index = static_cast<size_t>(&rule - kRules);
  BOOKSTORE_CHECK(index < std::size(kRules), "the rule is not an element of address_rules()");
  return index;
}

// Formerly used codes (ISO 3166-3), except those that were reassigned (AI, BQ, BY, GE, SK). "FX"
// was France without its overseas territories.
constexpr std::string_view kWithdrawn[] = {"AN", "BU", "CS", "CT", "DD", "DY", "FQ", "FX", "HV",
                                           "JT", "MI", "NH", "NQ", "NT", "PC", "PU", "PZ", "RH",
                                           "SU", "TP", "VD", "WK", "YD", "YU", "ZR"};
static_assert(std::is_sorted(std::begin(kWithdrawn), std::end(kWithdrawn)));

bool equals_ignore_case(std::string_view a, std::string_view b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [](char x, char y) { return to_upper(x) == to_upper(y); });
}

bool is_one_of(std::string_view names, std::string_view name) {
  while (true) {
    const size_t bar = names.find('|');
    if (equals_ignore_case(names.substr(0, bar), name)) return true;
    if (bar == std::string_view::npos) return false;
    names.remove_prefix(bar + 1);
  }
}

}  // namespace

CountryCode country_code(std::string_view code) {
  if (find_address_rule(code) != nullptr) return CountryCode::kAssigned;
  return std::binary_search(std::begin(kWithdrawn), std::end(kWithdrawn), code)
             ? CountryCode::kWithdrawn
             : CountryCode::kUnknown;
}

const AddressRule* find_address_rule(std::string_view country) {
  const auto* const found = std::lower_bound(
      std::begin(kRules), std::end(kRules), country,
      [](const AddressRule& rule, std::string_view code) { return rule.country < code; });
  return found != std::end(kRules) && found->country == country ? found : nullptr;
}

std::span<const AddressRule> address_rules() {
  return kRules;
}

const FieldError& missing_postal_code_error(const AddressRule& rule) {
  return kMissingErrors[index_of(rule)];
}

const FieldError& invalid_postal_code_error(const AddressRule& rule) {
  return kInvalidErrors[index_of(rule)];
}

const Region* find_region(std::string_view country, std::string_view name) {
  const auto* region = std::lower_bound(
      std::begin(kRegions), std::end(kRegions), country,
      [](const Region& candidate, std::string_view code) { return candidate.country < code; });
  for (; region != std::end(kRegions) && region->country == country; ++region) {
    if (is_one_of(region->names, name)) return region;
  }
  return nullptr;
}

std::span<const Region> regions() {
  return kRegions;
}

bool may_be_in_region(std::string_view country, std::string_view name, std::string_view code) {
  const Region* named = find_region(country, name);
  if (named == nullptr || begins_with_postal_pattern(named->postal_prefixes, code)) return true;
  bool in_other_region = false;
  for (const Region& region : kRegions) {
    if (region.country != country || !begins_with_postal_pattern(region.postal_prefixes, code)) {
      continue;
    }
    if (is_one_of(named->neighbours, region.names.substr(0, region.names.find('|')))) return true;
    in_other_region = true;
  }
  return !in_other_region;
}

const AddressRule* find_territory(std::string_view country, std::string_view region) {
  if (region.empty()) return nullptr;
  for (const Territory& territory : kTerritories) {
    if (territory.country == country && is_one_of(territory.names, region)) {
      return find_address_rule(territory.code);
    }
  }
  return nullptr;
}

}  // namespace bookstore::validation
