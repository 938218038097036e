#pragma once

#include <optional>
#include <string_view>

// Small tables of facts that lead from something an order shows to a country.
namespace bookstore::fraud_detection {

// The country that alone issues cards with these first six digits; empty for all others. The ranges
// are those of transaction_verification's IIN table for schemes of one country (Mir, Troy, Elo,
// Hipercard, Hiper, Verve, Naranja).
std::string_view country_of_card(std::string_view bin);

// Standard time of a country that has one offset from UTC everywhere; empty for the others and for
// unknown codes. Made by tools/make_utc_offsets.py from the IANA time zone database.
std::optional<int> utc_offset_minutes(std::string_view country);

}  // namespace bookstore::fraud_detection
