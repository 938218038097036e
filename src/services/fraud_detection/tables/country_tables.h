#pragma once

#include <optional>
#include <string_view>

// Static lookup tables with which fraud scoring finds a card's country and a shopper's local time.
// Thread-safe.
namespace bookstore::fraud_detection {

// Returns the issuing country (ISO 3166-1 alpha-2) if `bin`, the first six digits of a card number,
// belongs to a domestic card scheme (Mir, Troy, Elo, Hipercard, Hiper, Verve, Naranja), or an empty
// string for any other input. The ranges come from
// src/common/validation/iin_ranges.inc.
std::string_view country_of_card(std::string_view bin);

// Returns the standard UTC offset of a country, or nullopt if the country has several offsets or is
// unknown. The first call reads ICU's time zones, which takes a few milliseconds.
std::optional<int> utc_offset_minutes(std::string_view country);

}  // namespace bookstore::fraud_detection
