#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

// Static lookup tables with which fraud scoring (features.h) finds a card's country, a shopper's
// local time, the class of an e-mail domain and an amount in euros. Thread-safe.
namespace bookstore::fraud_detection {

// Returns the issuing country (ISO 3166-1 alpha-2) if `bin`, the first six digits of a card number,
// belongs to a domestic card scheme (Mir, Troy, Elo, Hipercard, Hiper, Verve, Naranja), or an empty
// string for any other input. The ranges come from
// src/common/validation/iin_ranges.inc.
std::string_view country_of_card(std::string_view bin);

// Returns the standard UTC offset of a country, or nullopt if the country has several offsets or is
// unknown. The first call reads ICU's time zones, which takes a few milliseconds.
std::optional<int> utc_offset_minutes(std::string_view country);

// Classification of e-mail domains.
enum class DomainClass {
  kOrdinary,
  kFreeWebmail,  // A free webmail provider. Anonymous, but used by most shoppers.
  kDisposable,   // A provider of temporary, often public, mailboxes.
};

// Returns the text after the last '@' in ASCII lower case, or an empty string if there is no '@'.
std::string email_domain(std::string_view email);

// Returns `email` in ASCII lower case and without a +tag. A Gmail address also loses the dots
// before the '@' and gets the domain gmail.com.
std::string mailbox_of(std::string_view email);

// Classifies a lower-case domain. Subdomains of a disposable domain are also disposable.
DomainClass classify_domain(std::string_view domain);

// Returns the ISO 3166-1 alpha-2 code for the domain's country-code TLD. Returns an empty string
// for generic TLDs and for ccTLDs that are used worldwide (.io, .co, .me).
std::string country_of_domain(std::string_view domain);

// Units of a currency per euro, by ISO 4217 code. Every rate is above 0.
using ExchangeRates = std::map<std::string, double, std::less<>>;

// Returns the approximate value in euros of an amount in minor units. The rate comes from
// `overrides`, or else from the built-in reference rates. A currency without a rate is converted at
// par. The result serves to compare amounts with fraud thresholds, not to charge them. Thread-safe.
double in_euros(int64_t amount_minor, std::string_view currency,
                const ExchangeRates& overrides = {});

}  // namespace bookstore::fraud_detection
