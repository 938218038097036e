#pragma once

#include <span>
#include <string_view>

#include "validation/field_error.h"

namespace bookstore::validation {

// Per-country address rules, used by check_address(). The tables are immutable and the functions
// are thread-safe.
//
// CountryCode is the ISO 3166-1 status of an alpha-2 code. Only kAssigned is a valid country.
enum class CountryCode {
  kUnknown,    // Never assigned, or reserved (UK, EU).
  kAssigned,   // Officially assigned, or the widely used XK for Kosovo. Upper case only.
  kWithdrawn,  // In ISO 3166-3 and not reassigned, such as AN, CS, DD, SU, TP, YU and ZR.
};
CountryCode country_code(std::string_view code);

// The address requirements of one country. tools/make_address_tables.py generates the tables and
// documents their source.
struct AddressRule {
  std::string_view country;
  // Letters of the required fields: A line 1, C city, P city or region, S region, Z postal code.
  std::string_view required;
  // International vehicle code, an optional prefix of the postal code ("D-").
  std::string_view vehicle_code;
  // A regular expression that is valid in RE2 and ECMAScript. Empty if the country has no known
  // postal code format.
  std::string_view postal_pattern;
  std::string_view postal_example;

  constexpr bool requires_field(char field) const {
    return required.find(field) != std::string_view::npos;
  }
};
// Returns the rule of an assigned country code, or null for any other input.
const AddressRule* find_address_rule(std::string_view country);
std::span<const AddressRule> address_rules();

// These return the "/postal_code" errors for a missing and an invalid code. Their messages include
// an example for the country. CHECK-fails unless `rule` is an element of address_rules().
const FieldError& missing_postal_code_error(const AddressRule& rule);
const FieldError& invalid_postal_code_error(const AddressRule& rule);

// A state or province with known postal code prefixes.
struct Region {
  std::string_view country;
  std::string_view names;            // The region's code, then its names, separated by '|'.
  std::string_view postal_prefixes;  // Pattern for the start of its postal codes.
  // Codes of adjacent regions, which may serve border towns, separated by '|'.
  std::string_view neighbours;
};
// Returns the region with this name or code, ignoring ASCII case. Returns null if there is none or
// the country's regions are not listed.
const Region* find_region(std::string_view country, std::string_view name);
std::span<const Region> regions();
// Returns false only if the postal code `code` belongs to a region that is neither the one called
// `name` nor adjacent to it. Returns true for an unknown region name, because spellings vary.
bool may_be_in_region(std::string_view country, std::string_view name, std::string_view code);

// Returns the rule of a territory that has its own country code but was entered as a region of
// `country` (Puerto Rico, Åland, Hong Kong). Returns null for any other region.
const AddressRule* find_territory(std::string_view country, std::string_view region);

}  // namespace bookstore::validation
