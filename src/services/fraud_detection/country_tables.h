#pragma once

#include <optional>
#include <string_view>

// Static lookup tables for the country features of features.h. Thread-safe.
namespace bookstore::fraud_detection {

// Returns the issuing country (ISO 3166-1 alpha-2) for a six-digit IIN of a domestic card scheme
// (Mir, Troy, Elo, Hipercard, Hiper, Verve, Naranja), or an empty string for any other input. The
// ranges come from the IIN table of transaction_verification.
std::string_view country_of_card(std::string_view bin);

// Returns the standard UTC offset of a country, or nullopt if the country has several offsets or is
// unknown. tools/make_utc_offsets.py generates the table from the IANA time zone database.
std::optional<int> utc_offset_minutes(std::string_view country);

}  // namespace bookstore::fraud_detection
