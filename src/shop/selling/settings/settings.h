#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.h"

// The owner's settings: who sells, where to, at which delivery prices and with which tax. Plain
// values without I/O; settings_file.h reads them from a file.
namespace bookstore::selling {

// In a list of countries or as a currency: all that are not listed elsewhere.
inline constexpr std::string_view kAllOthers = "*";

struct Seller {
  std::string name;                  // The legal name.
  std::vector<std::string> address;  // The lines of the postal address.
  std::string country;               // ISO 3166-1 alpha-2
  std::string email;
  std::string phone;   // May be empty.
  std::string vat_id;  // May be empty.
};

// Convert to and from the form in which an order stores its seller: one field per line.
std::string encode_seller(const Seller& seller);
std::optional<Seller> decode_seller(const std::string& text);

// The price of a delivery method in one currency, in minor units.
struct DeliveryPrice {
  int64_t price_minor = 0;
  // Goods of at least this value, after the discount, are delivered for `floor_minor`.
  std::optional<int64_t> free_from_minor = {};
  int64_t floor_minor = 0;  // Above 0 where free delivery of books is forbidden.
};

struct DeliveryMethod {
  std::string shipping_class;  // "express", "standard" or "economy"
  uint32_t days_min = 0;       // Working days from the order to its delivery.
  uint32_t days_max = 0;
  std::map<std::string, DeliveryPrice> prices;  // By currency. Read with delivery_price().
};

// Whose tax rate applies to the orders of a zone.
enum class TaxCountry : uint8_t { kDestination, kSeller };

struct Zone {
  std::string name;
  std::vector<std::string> countries;  // ISO 3166-1 alpha-2, or kAllOthers.
  TaxCountry tax_country = TaxCountry::kDestination;
  std::vector<DeliveryMethod> methods;  // At least one, each of a different shipping class.
};

struct TaxRate {
  std::string country;                // ISO 3166-1 alpha-2, or kAllOthers.
  std::string region;                 // Such as a US state. Empty for the whole country.
  std::vector<std::string> bindings;  // As named in catalogue/book_names.h. Empty for all.
  int32_t rate_millipercent = 0;      // 8875 is 8.875%.
  base::WallMs valid_from_ms = 0;
  std::string source;  // Where the owner found the rate.
  // Normalised. If there are any, they select the destinations in place of `region`.
  std::vector<std::string> postal_prefixes = {};
  std::string name = {};  // Of the jurisdiction. May be empty.
};

// The pages that a seller must show, in the order of their links.
inline constexpr auto kLegalPageIds =
    std::to_array<std::string_view>({"imprint", "terms", "privacy", "returns"});

struct LegalText {
  std::string language;       // ISO 639
  std::string html;           // Has no scripts, so it can be inserted into a page as it is.
  std::string markdown = {};  // As the owner wrote it.
};

struct Logo {
  std::string content_type;
  std::string bytes;
};

// How the shop's pages look. Every part is optional.
struct Appearance {
  std::optional<Logo> logo = {};
  std::optional<uint32_t> colour = {};                   // 0xRRGGBB
  std::map<std::string, std::string> introduction = {};  // Plain text by ISO 639 language.
};

struct Settings {
  bool example = false;  // These are the example settings, which must not take real money.
  Seller seller;
  bool prices_include_tax = true;  // Applies to book prices, delivery prices and vouchers.
  std::vector<Zone> zones;         // Together they list the countries served, each at most once.
  std::vector<TaxRate> tax_rates;
  // For the countries with regional rates: the code of each region by its lower-case names and
  // code, as in region_codes["US"]["new york"] == "NY".
  std::map<std::string, std::map<std::string, std::string>> region_codes = {};
  // The texts of each page that exists, by id. The first text is the default.
  std::map<std::string, std::vector<LegalText>> legal_pages = {};
  std::string time_zone = "UTC";  // An IANA name. Defines the shop's days.
  bool mail_paid_orders = true;   // The seller gets an e-mail for each paid order.
  Appearance appearance = {};
};

struct Destination {
  std::string country;
  std::string region;            // As the shopper wrote it. May be empty.
  std::string postal_code = {};  // Likewise.
};

// Returns the letters, in upper case, and the digits.
std::string normalise_postal_code(std::string_view code);

// To whom the tax of an order is owed.
struct Jurisdiction {
  std::string country;
  std::string region = {};  // TaxRate::region
  std::string name = {};    // TaxRate::name
  friend bool operator==(const Jurisdiction&, const Jurisdiction&) = default;
};

// Returns the zone that serves `country`, or null. The pointer refers into `settings`.
const Zone* zone_for(const Settings& settings, std::string_view country);

// Returns nullopt if `method` has no price in `currency`.
std::optional<DeliveryPrice> delivery_price(const DeliveryMethod& method,
                                            std::string_view currency);

// Returns true if the tax depends on the destination's region, and the region is missing or not
// recognised. tax_rate_for() then returns nullopt, so that a misspelling cannot avoid a tax.
bool needs_region(const Settings& settings, const Zone& zone, const Destination& destination);
// Returns true if the tax depends on the postal code, and the code is missing or incomplete.
bool needs_postal_code(const Settings& settings, const Zone& zone, const Destination& destination);

// Returns the rate in millipercent for a book of `binding` that is delivered to `destination` in
// `zone`: the most specific one (by country, postal prefix, region, then binding) that is valid at
// `now_ms`, and of those the newest. Returns nullopt if there is none, in which case the shop does
// not sell to the destination.
std::optional<int32_t> tax_rate_for(const Settings& settings, const Zone& zone,
                                    const Destination& destination, std::string_view binding,
                                    base::WallMs now_ms);

// Returns the jurisdiction of the destination's rate for all bindings.
Jurisdiction jurisdiction_of(const Settings& settings, const Zone& zone,
                             const Destination& destination, base::WallMs now_ms);

// Returns true if every cart has the same delivery price, tax and jurisdiction at both
// destinations.
bool have_same_charges(const Settings& settings, const Destination& first,
                       const Destination& second, base::WallMs now_ms);

// The settings that a process currently uses. A request calls current() once, so that a reload
// cannot change its prices halfway. Thread-safe.
class ActiveSettings {
 public:
  explicit ActiveSettings(Settings settings) { use(std::move(settings)); }

  std::shared_ptr<const Settings> current() const {
    const std::lock_guard lock(mutex_);
    return current_;
  }
  void use(Settings settings) {
    auto next = std::make_shared<const Settings>(std::move(settings));
    const std::lock_guard lock(mutex_);
    current_ = std::move(next);
  }

 private:
  mutable std::mutex mutex_;
  std::shared_ptr<const Settings> current_;
};

}  // namespace bookstore::selling
