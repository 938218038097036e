#include "shop/settings/settings.h"

#include <algorithm>
#include <tuple>

#include "absl/strings/ascii.h"
#include "base/text/clean_text.h"

namespace bookstore::shop {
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

}  // namespace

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

std::optional<int32_t> tax_rate_for(const Settings& settings, const Zone& zone,
                                    const Destination& destination, std::string_view binding,
                                    base::WallMs now_ms) {
  if (needs_region(settings, zone, destination)) return std::nullopt;
  const std::string& country = taxing_country(settings, zone, destination);
  const std::string region =
      zone.tax_country == TaxCountry::kSeller ? "" : region_code_of(settings, destination);
  const auto precedence = [](const TaxRate& rate) {
    return std::tuple(rate.country != kAllOthers, !rate.region.empty(), !rate.bindings.empty(),
                      rate.valid_from_ms);
  };
  const TaxRate* best = nullptr;
  for (const TaxRate& rate : settings.tax_rates) {
    const bool applies = rate.valid_from_ms <= now_ms &&
                         (rate.country == country || rate.country == kAllOthers) &&
                         (rate.region.empty() || rate.region == region) &&
                         (rate.bindings.empty() || std::ranges::count(rate.bindings, binding) > 0);
    if (applies && (best == nullptr || precedence(rate) > precedence(*best))) best = &rate;
  }
  return best == nullptr ? std::nullopt : std::optional(best->rate_basis_points);
}

bool have_same_charges(const Settings& settings, const Destination& first,
                       const Destination& second, base::WallMs now_ms) {
  if (first.country == second.country && first.region == second.region) return true;
  const Zone* zone = zone_for(settings, first.country);
  if (zone == nullptr || zone != zone_for(settings, second.country)) return false;
  if (zone->tax_country == TaxCountry::kDestination && first.country != second.country)
    return false;
  const auto has_same_rate = [&](std::string_view binding) {
    return tax_rate_for(settings, *zone, first, binding, now_ms) ==
           tax_rate_for(settings, *zone, second, binding, now_ms);
  };
  return has_same_rate("") && std::ranges::all_of(settings.tax_rates, [&](const TaxRate& rate) {
           return std::ranges::all_of(rate.bindings, has_same_rate);
         });
}

}  // namespace bookstore::shop
