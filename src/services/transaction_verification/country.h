#pragma once

#include <span>
#include <string_view>

#include "transaction_verification/field_error.h"

namespace bookstore::transaction_verification {

// What ISO 3166-1 says of an alpha-2 code. Only kAssigned is a country here.
enum class CountryCode {
  kUnknown,    // never a country's, or reserved (UK, EU)
  kAssigned,   // officially, in capitals; and XK, Kosovo's, which the world uses without ISO
  kWithdrawn,  // of ISO 3166-3 and not given away again: AN, CS, DD, SU, TP, YU, ZR, …
};
CountryCode country_code(std::string_view code);

// What an address of a country needs. The tables are made by tools/make_address_tables.py, which
// names their source.
struct AddressRule {
  std::string_view country;
  std::string_view required;        // of A line1, C city, P city or region, S region, Z postal code
  std::string_view car_sign;        // that people write before the code; mostly the country's own
  std::string_view postal_pattern;  // postal_pattern.h; empty: there are no codes, or we know none
  std::string_view postal_example;

  constexpr bool requires_field(char field) const {
    return required.find(field) != std::string_view::npos;
  }
};
// Every country has one; null for anything else.
const AddressRule* find_address_rule(std::string_view country);
std::span<const AddressRule> address_rules();

// The errors of "/postal_code" that show what a code of that country looks like. `rule` is one of
// address_rules().
const FieldError& postal_code_missing(const AddressRule& rule);
const FieldError& postal_code_wrong(const AddressRule& rule);

// A region (state, province) whose postal codes begin in known ways.
struct Region {
  std::string_view country;
  std::string_view names;            // that people write, separated by '|'; its code first
  std::string_view postal_prefixes;  // a pattern that its codes begin with
  std::string_view neighbours;       // codes, separated by '|': post comes over borders
};
// Null where the country's regions are not listed or none has this name (ASCII case is ignored).
const Region* find_region(std::string_view country, std::string_view name);
std::span<const Region> regions();
// False only if the code belongs to a region that is neither this one nor next to it. A region that
// is not listed proves nothing: people write it in many ways.
bool may_be_in_region(std::string_view country, std::string_view name, std::string_view code);

// The rule of a territory with a country code of its own that is written as a region of `country`
// (Puerto Rico, Åland, Hong Kong); null for any other region.
const AddressRule* find_territory(std::string_view country, std::string_view region);

}  // namespace bookstore::transaction_verification
