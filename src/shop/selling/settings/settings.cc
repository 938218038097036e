#include "selling/settings/settings.h"

#include <algorithm>
#include <tuple>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "base/text/clean_text.h"

namespace bookstore::selling {
namespace {

const std::string& taxing_country(const Settings& settings, const Zone& zone,
                                  const Destination& destination) {
  return zone.tax_country == TaxCountry::kSeller ? settings.seller.country : destination.country;
}

// Returns the code of the destination's region, or "" if it is not recognised.
std::string region_code_of(const Settings& settings, const Destination& destination) {
  const std::string name = base::clean_text(destination.region);
  const auto codes = settings.region_codes.find(destination.country);
  if (codes == settings.region_codes.end()) return absl::AsciiStrToUpper(name);
  const auto code = codes->second.find(absl::AsciiStrToLower(name));
  return code == codes->second.end() ? "" : code->second;
}

// Returns the length of the rate's longest prefix of `postal_code`, or 0.
size_t matching_prefix_length(const TaxRate& rate, const std::string& postal_code) {
  size_t length = 0;
  for (const std::string& prefix : rate.postal_prefixes)
    if (postal_code.starts_with(prefix)) length = std::max(length, prefix.size());
  return length;
}

const TaxRate* find_tax_rate(const Settings& settings, const Zone& zone,
                             const Destination& destination, std::string_view binding,
                             base::WallMs now_ms) {
  if (needs_region(settings, zone, destination)) return nullptr;
  const std::string& country = taxing_country(settings, zone, destination);
  const bool local = zone.tax_country == TaxCountry::kDestination;
  const std::string region = local ? region_code_of(settings, destination) : "";
  const std::string postal_code = local ? normalise_postal_code(destination.postal_code) : "";
  const auto precedence = [&](const TaxRate& rate) {
    return std::tuple(rate.country != kAllOthers, matching_prefix_length(rate, postal_code),
                      !rate.region.empty() && rate.postal_prefixes.empty(), !rate.bindings.empty(),
                      rate.valid_from_ms);
  };
  const TaxRate* best = nullptr;
  for (const TaxRate& rate : settings.tax_rates) {
    if (rate.country != country && rate.country != kAllOthers) continue;
    const bool has_place = rate.postal_prefixes.empty()
                               ? rate.region.empty() || rate.region == region
                               : matching_prefix_length(rate, postal_code) > 0;
    const bool applies = has_place && rate.valid_from_ms <= now_ms &&
                         (rate.bindings.empty() || std::ranges::count(rate.bindings, binding) > 0);
    if (applies && (best == nullptr || precedence(rate) > precedence(*best))) best = &rate;
  }
  return best;
}

}  // namespace

std::string encode_seller(const Seller& seller) {
  return absl::StrJoin({seller.name, seller.country, seller.email, seller.phone, seller.vat_id,
                        absl::StrJoin(seller.address, "\n")},
                       "\n");
}

std::optional<Seller> decode_seller(const std::string& text) {
  const std::vector<std::string> lines = absl::StrSplit(text, '\n');
  if (lines.size() < 6) return std::nullopt;
  return Seller{.name = lines[0],
                .address = {lines.begin() + 5, lines.end()},
                .country = lines[1],
                .email = lines[2],
                .phone = lines[3],
                .vat_id = lines[4]};
}

std::string normalise_postal_code(std::string_view code) {
  std::string normalised(code);
  std::erase_if(normalised, [](unsigned char c) { return !absl::ascii_isalnum(c); });
  return absl::AsciiStrToUpper(normalised);
}

const Zone* zone_for(const Settings& settings, std::string_view country) {
  for (const std::string_view wanted : {country, kAllOthers}) {
    for (const Zone& zone : settings.zones)
      if (std::ranges::count(zone.countries, wanted) > 0) return &zone;
  }
  return nullptr;
}

std::optional<DeliveryPrice> delivery_price(const DeliveryMethod& method,
                                            std::string_view currency) {
  for (const std::string_view wanted : {currency, kAllOthers}) {
    if (const auto found = method.prices.find(std::string(wanted)); found != method.prices.end())
      return found->second;
  }
  return std::nullopt;
}

bool needs_region(const Settings& settings, const Zone& zone, const Destination& destination) {
  const auto is_regional = [&](const TaxRate& rate) {
    return !rate.region.empty() && rate.country == destination.country;
  };
  return zone.tax_country == TaxCountry::kDestination &&
         std::ranges::any_of(settings.tax_rates, is_regional) &&
         region_code_of(settings, destination).empty();
}

bool needs_postal_code(const Settings& settings, const Zone& zone, const Destination& destination) {
  const std::string code = normalise_postal_code(destination.postal_code);
  const auto extends_code = [&](const std::string& prefix) {
    return prefix.starts_with(code) && prefix != code;
  };
  return zone.tax_country == TaxCountry::kDestination &&
         std::ranges::any_of(settings.tax_rates, [&](const TaxRate& rate) {
           return rate.country == destination.country &&
                  std::ranges::any_of(rate.postal_prefixes, extends_code);
         });
}

std::optional<int32_t> tax_rate_for(const Settings& settings, const Zone& zone,
                                    const Destination& destination, std::string_view binding,
                                    base::WallMs now_ms) {
  const TaxRate* rate = find_tax_rate(settings, zone, destination, binding, now_ms);
  return rate == nullptr ? std::nullopt : std::optional(rate->rate_millipercent);
}

Jurisdiction jurisdiction_of(const Settings& settings, const Zone& zone,
                             const Destination& destination, base::WallMs now_ms) {
  Jurisdiction jurisdiction{taxing_country(settings, zone, destination)};
  if (const TaxRate* rate = find_tax_rate(settings, zone, destination, "", now_ms)) {
    jurisdiction.region = rate->region;
    jurisdiction.name = rate->name;
  }
  return jurisdiction;
}

bool have_same_charges(const Settings& settings, const Destination& first,
                       const Destination& second, base::WallMs now_ms) {
  if (first.country == second.country && first.region == second.region &&
      first.postal_code == second.postal_code)
    return true;
  const Zone* zone = zone_for(settings, first.country);
  if (zone == nullptr || zone != zone_for(settings, second.country)) return false;
  if (needs_postal_code(settings, *zone, second) ||
      jurisdiction_of(settings, *zone, first, now_ms) !=
          jurisdiction_of(settings, *zone, second, now_ms))
    return false;
  const auto has_same_rate = [&](std::string_view binding) {
    return tax_rate_for(settings, *zone, first, binding, now_ms) ==
           tax_rate_for(settings, *zone, second, binding, now_ms);
  };
  return has_same_rate("") && std::ranges::all_of(settings.tax_rates, [&](const TaxRate& rate) {
           return std::ranges::all_of(rate.bindings, has_same_rate);
         });
}

}  // namespace bookstore::selling
