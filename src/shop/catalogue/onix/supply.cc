#include "catalogue/onix/supply.h"

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/time/civil_time.h"
#include "catalogue/import/book_validation.h"
#include "catalogue/price.h"
#include "money/money.h"

namespace bookstore::catalogue::onix {
namespace {

// The region ECZ of code list 49: the countries that use the euro.
constexpr std::string_view kEurozone =
    "AD AT BE BG CY DE EE ES FI FR GR HR IE IT LT LU LV MC ME MT NL PT SI SK SM VA";

// How specifically a territory includes a country, in ascending order.
enum class Match { kNo, kWorld, kRegion, kCountry };

struct Territory {
  std::set<std::string> included, excluded;  // Countries and regions.
  friend auto operator<=>(const Territory&, const Territory&) = default;

  // Every territory matches an unknown country equally.
  Match match(const std::string& country) const {
    if (country.empty()) return Match::kWorld;
    const bool euro = one_of(country, kEurozone);
    if (excluded.contains(country)) return Match::kNo;
    if (included.contains(country)) return Match::kCountry;
    if (euro && excluded.contains("ECZ")) return Match::kNo;
    if (euro && included.contains("ECZ")) return Match::kRegion;
    const bool world = included.empty() || included.contains("WORLD") || included.contains("ROW");
    return world ? Match::kWorld : Match::kNo;
  }
};

// Reads the <Territory> composite of release 3, or the elements that release 2.1 has instead.
void add_territory(const XmlElement& parent, Territory& territory) {
  for (const XmlElement& child : parent.children) {
    const auto is = [&](std::initializer_list<std::string_view> names) {
      return std::ranges::any_of(names, [&](auto name) { return same_name(child.name, name); });
    };
    if (is({"Territory"})) add_territory(child, territory);
    const bool excludes = is({"CountriesExcluded", "RegionsExcluded", "CountryExcluded",
                              "TerritoryExcluded", "SupplyToCountryExcluded"});
    if (!excludes &&
        !is({"CountriesIncluded", "RegionsIncluded", "CountryCode", "Territory", "SupplyToCountry",
             "SupplyToTerritory", "RightsCountry", "RightsTerritory"}))
      continue;
    for (std::string& place : split(child.text, " \t\r\n,;")) {
      absl::AsciiStrToUpper(&place);
      (excludes ? territory.excluded : territory.included).insert(place == "UK" ? "GB" : place);
    }
  }
}

Territory territory_of(const XmlElement& parent) {
  Territory territory;
  add_territory(parent, territory);
  return territory;
}

// The start and the inclusive end, as results of iso_time(). Empty means unlimited.
struct Period {
  std::string from, until;
  bool valid = true;

  bool contains(const std::string& now) const {
    return from <= now && now.substr(0, until.size()) <= until;
  }
};

// `from` and `until` are the dates that `parent` states outside its date composites.
Period period_of(const XmlElement& parent, const std::string& name, std::string from,
                 std::string until) {
  for (const XmlElement* composite : all(parent, name)) {
    const std::string role = code(*composite, name + "Role"), date = code(*composite, "Date");
    if (role == "14") from = date;
    if (role == "15") until = date;
    if (role != "24") continue;
    from = date.substr(0, date.size() / 2);
    until = date.substr(date.size() / 2);
  }
  Period period{iso_time(from), iso_time(until)};
  // Some senders write an open end as 00000000 or 99999999.
  const auto open = [](const std::string& date) {
    return date.find_first_not_of("09") == std::string::npos;
  };
  period.valid = (open(from) || !period.from.empty()) && (open(until) || !period.until.empty());
  return period;
}

// The arguments are from code lists 65 and 54.
Availability availability_of(const std::string& status, const std::string& old_status) {
  if (one_of(status, "20 21 22 23")) return Availability::kAvailable;
  if (one_of(status, "09 10 11 12")) return Availability::kForthcoming;
  if (one_of(status, "30 31 32 33 34")) return Availability::kTemporarilyUnavailable;
  if (one_of(status, "01 40 41 42 43 46 47 48 49 51 52")) return Availability::kOutOfPrint;
  if (one_of(old_status, "IP MD")) return Availability::kAvailable;
  if (one_of(old_status, "NP NY PP")) return Availability::kForthcoming;
  if (one_of(old_status, "RP RU TP TU UR")) return Availability::kTemporarilyUnavailable;
  if (one_of(old_status, "AB EX OF OI OP OR RM WS")) return Availability::kOutOfPrint;
  return Availability::kUnknown;
}

// The types are from code list 71.
bool is_restricted(const XmlElement& parent, const std::string& now) {
  return std::ranges::any_of(all(parent, "SalesRestriction"), [&](auto* restriction) {
    return one_of(code(*restriction, "SalesRestrictionType"), "01 03 04 05 06 07 08 14") &&
           is_current(*restriction, now);
  });
}

// Returns the first whole day from `date` on as YYYY-MM-DD. Returns an empty string for a
// placeholder such as 99991231, and for an invalid date a text that validate() refuses.
std::string first_whole_day(const std::string& date) {
  absl::CivilDay day;
  if (date.find_first_of("12345678") == std::string::npos || date.starts_with("9999")) return "";
  if (!absl::ParseLenientCivilTime(iso_date(date), &day)) return "invalid";
  if (day.year() < 1'000 || day.year() >= kYearMax) return "";
  const size_t time = date.find('T');
  const bool after_midnight =
      date.find_first_of("123456789", time) < date.find_first_of("+-", time);
  return absl::FormatCivilTime(after_midnight ? day + 1 : day);
}

// Returns the start of sale that `parent` states in a date composite, or an empty string.
std::string embargo_end(const XmlElement& parent, const std::string& composite) {
  return first_whole_day(code(first_of_type(parent, composite, composite + "Role", "02"), "Date"));
}

struct Supply {
  const XmlElement* detail;
  Match match;
  size_t market;  // Equal for supplies with the same territories.
  bool restricted;
  std::string on_sale_from;

  Availability availability() const {
    return availability_of(code(*detail, "ProductAvailability"), code(*detail, "AvailabilityCode"));
  }
};

std::vector<Supply> supplies_of(const XmlElement& product, const Context& context) {
  const std::string& country = context.country;
  std::vector<Supply> supplies;
  std::map<std::vector<Territory>, size_t> markets;
  const auto number = [&](std::vector<Territory> territories) {
    return markets.emplace(std::move(territories), markets.size()).first->second;
  };
  for (const XmlElement* detail : all(product, "SupplyDetail")) {
    const Territory territory = territory_of(*detail);
    supplies.push_back({detail, territory.match(country), number({territory}), false,
                        first_whole_day(code(*detail, "OnSaleDate"))});
  }
  for (const XmlElement* supply : all(product, "ProductSupply")) {
    std::vector<Territory> territories;
    Match match = has(*supply, "Market") ? Match::kNo : Match::kWorld;
    bool restricted = has(*supply, "Market");
    for (const XmlElement* market : all(*supply, "Market")) {
      const Match market_match = territories.emplace_back(territory_of(*market)).match(country);
      match = std::max(match, market_match);
      if (market_match == Match::kNo) continue;
      restricted &= is_restricted(*market, context.now);
    }
    const size_t market = number(std::move(territories));
    const std::string from = embargo_end(first(*supply, "MarketPublishingDetail"), "MarketDate");
    for (const XmlElement* detail : all(*supply, "SupplyDetail"))
      supplies.push_back({detail, match, market, restricted && match != Match::kNo,
                          std::max(from, embargo_end(*detail, "SupplyDate"))});
  }
  return supplies;
}

// The reasons to prefer one applicable price to another, most important first.
struct Preference {
  bool supplied;  // False for the last price of a former supplier.
  Match price_territory, market;
  bool states_currency, usual_tax;
  int occasion;  // 2: a dated offer, 1: the regular price, 0: an undated offer or an export price.
  bool fixed, firm;
  std::string from;  // A later price supersedes an earlier one that has no end date.
  bool ends;
  bool any_class;  // It has no class of trade.
  friend auto operator<=>(const Preference&, const Preference&) = default;
};

struct Candidate {
  std::string amount, currency;
  bool for_consumers, lacks_tax, damaged = false;
  Period period;
  std::pair<size_t, Territory> place;
  Preference preference;
};

// `type` is from code list 58, `qualifier` from list 59, and the condition from list 167.
bool is_consumer_price(const XmlElement& price, const std::string& type,
                       const std::string& qualifier) {
  const std::string quantity = code(price, "MinimumOrderQuantity");
  const bool conditional = std::ranges::any_of(all(price, "PriceCondition"), [](auto* condition) {
    return !one_of(code(*condition, "PriceConditionType"), "00 01 03");
  });
  // The class of trade in release 2.1 is free text, and often only the name of a discount group.
  for (const std::string_view word : {"LIBRAR", "SCHOOL", "WHOLESALE"})
    if (code(price, "ClassOfTrade").find(word) != std::string::npos) return false;
  return (type.empty() || one_of(type, "01 02 03 04 21 22 23 24 41 42")) &&
         (qualifier.empty() || one_of(qualifier, "00 02 05 08 17")) && !conditional &&
         (quantity.empty() || one_of(quantity, "00 01")) && code(price, "PricePer") != "01";
}

Candidate read_candidate(const XmlElement& price, const Supply& supply, const Context& context) {
  Candidate candidate;
  for (const std::string_view name : {"PriceAmount", "CurrencyCode", "PriceType", "PriceTypeCode"})
    candidate.damaged |= all(price, name).size() > 1 || !first(price, name).children.empty();
  candidate.amount = code(price, "PriceAmount");
  candidate.currency = code(price, "CurrencyCode");
  if (candidate.currency.empty()) candidate.currency = context.default_currency;
  const bool states_currency = !candidate.currency.empty();
  if (!states_currency) candidate.currency = context.currency;

  std::string type = code(price, has(price, "PriceType") ? "PriceType" : "PriceTypeCode");
  if (type.empty()) type = context.default_price_type;
  const std::string qualifier = code(price, "PriceQualifier");
  candidate.for_consumers = !supply.restricted && is_consumer_price(price, type, qualifier);
  const bool excludes_tax = one_of(type, "01 03 21 23 41");
  const bool tax_added_at_till = one_of(candidate.currency, "USD CAD");
  candidate.lacks_tax = excludes_tax && !tax_added_at_till;

  const Period& period = candidate.period = period_of(
      price, "PriceDate", code(price, "PriceEffectiveFrom"), code(price, "PriceEffectiveUntil"));
  const bool offer = one_of(qualifier, "08 17") || type.starts_with('2');
  const int occasion = offer ? (period.until.empty() ? 0 : 2) : (qualifier == "02" ? 0 : 1);
  candidate.place = {supply.market, territory_of(price)};
  // A price without a territory has that of its market.
  const Territory& territory = candidate.place.second;
  candidate.preference = {
      .supplied = supply.availability() != Availability::kOutOfPrint,
      .price_territory = territory == Territory{} ? supply.match : territory.match(context.country),
      .market = supply.match,
      .states_currency = states_currency,
      .usual_tax = !type.empty() && excludes_tax == tax_added_at_till,
      .occasion = occasion,
      .fixed = one_of(type, "03 04 23 24 41 42"),
      .firm = code(price, "PriceStatus") != "01",
      .from = period.from,
      .ends = !period.until.empty(),
      .any_class = code(price, "ClassOfTrade").empty()};
  return candidate;
}

std::vector<Candidate> candidates_of(const XmlElement& product, const Context& context) {
  std::vector<Candidate> candidates;
  for (const Supply& supply : supplies_of(product, context)) {
    std::vector<const XmlElement*> prices = all(*supply.detail, "Price");
    if (prices.empty()) prices = {supply.detail};  // Release 2.1 allows an amount without <Price>.
    for (const XmlElement* price : prices) {
      Candidate candidate = read_candidate(*price, supply, context);
      // Senders write 0.00 for a price that is not known yet.
      if (candidate.damaged || candidate.amount.find_first_not_of("0.,") != std::string::npos)
        candidates.push_back(std::move(candidate));
    }
  }
  return candidates;
}

// Removes the prices that do not apply. Returns the reason if none remains.
std::string keep_applicable(std::vector<Candidate>& candidates, const Context& context) {
  const auto keep = [&](auto applies) {
    std::erase_if(candidates, [&](const Candidate& candidate) { return !applies(candidate); });
    return !candidates.empty();
  };
  if (std::ranges::any_of(candidates, &Candidate::damaged))
    return "has markup or a second value in its amount, currency or type; the supplier must "
           "correct it";
  if (!context.currency.empty() && !keep([&](auto& c) { return c.currency == context.currency; }))
    return "is not stated in " + context.currency;
  if (!keep([](auto& c) { return c.for_consumers; }))
    return "is stated only for the trade or for special customers; a retail price is required";
  if (!keep([](auto& c) {
        return c.preference.price_territory != Match::kNo && c.preference.market != Match::kNo;
      }))
    return "is not stated for the country " + context.country;
  if (!keep([&](auto& c) { return !c.period.valid || c.period.contains(context.now); }))
    return "has expired or is not valid yet on " + context.now.substr(0, 10);
  if (!std::ranges::all_of(candidates, [](auto& c) { return c.period.valid; }))
    return "has an invalid date; it must be written as YYYYMMDD";
  if (!std::ranges::all_of(candidates,
                           [&](auto& c) { return c.currency == candidates[0].currency; }))
    return "is stated in several currencies; set the shop's currency (--currency)";
  return "";
}

// Keeps the most preferred prices. Without a country, each territory keeps its own.
void keep_preferred(std::vector<Candidate>& candidates, bool by_territory) {
  std::map<std::pair<size_t, Territory>, Preference> best;
  const auto key = [&](const Candidate& candidate) {
    return by_territory ? candidate.place : std::pair<size_t, Territory>();
  };
  for (const Candidate& candidate : candidates) {
    Preference& preference = best.emplace(key(candidate), candidate.preference).first->second;
    preference = std::max(preference, candidate.preference);
  }
  std::erase_if(candidates, [&](const Candidate& c) { return c.preference < best.at(key(c)); });
}

std::variant<money::Money, std::string> read_amount(std::string amount,
                                                    const std::string& currency) {
  const std::optional<int> decimals = money::currency_decimals(currency);
  if (!currency.empty() && !decimals) return "has a currency that is not an ISO 4217 code";
  if (amount.starts_with('.')) amount.insert(0, "0");
  // In ONIX the point in "12.500" is a decimal point, unless the sender broke the rule for a
  // currency without decimals. Another zero removes the ambiguity for read_price().
  const size_t point = amount.find_first_not_of("0123456789");
  if (point != std::string::npos && amount[point] == '.' && amount.size() == point + 4) {
    if (decimals == 0 && point <= 3) return "has decimals, but " + currency + " has none";
    amount += '0';
  }
  return read_price(amount, currency);
}

}  // namespace

std::variant<ChosenPrice, RowProblem> choose_price(const XmlElement& product,
                                                   const Context& context) {
  std::vector<Candidate> candidates = candidates_of(product, context);
  if (candidates.empty()) return ChosenPrice{};
  if (std::string reason = keep_applicable(candidates, context); !reason.empty())
    return RowProblem{"price", std::move(reason)};
  keep_preferred(candidates, context.country.empty());

  const Candidate& front = candidates.front();
  ChosenPrice chosen{{}, front.lacks_tax};
  for (const Candidate& candidate : candidates) {
    const auto read = read_amount(candidate.amount, candidate.currency);
    if (const auto* error = std::get_if<std::string>(&read)) return RowProblem{"price", *error};
    const money::Money& money = std::get<money::Money>(read);
    if (&candidate == &front) chosen.money = money;
    if (money == chosen.money) continue;
    const bool country_decides = context.country.empty() && candidate.place != front.place;
    return RowProblem{"price", "is both " + money::format_money(chosen.money) + " and " +
                                   money::format_money(money) +
                                   (country_decides ? ", depending on the country; set the shop's "
                                                      "country (--country)"
                                                    : "; the supplier must correct the record")};
  }
  return chosen;
}

Availability read_availability(const XmlElement& product, const Context& context) {
  const XmlElement& publishing = block(product, "PublishingDetail");
  const std::string on_sale_from = embargo_end(publishing, "PublishingDate");
  Availability best = Availability::kUnknown;
  for (const Supply& supply : supplies_of(product, context)) {
    Availability next = supply.availability();
    const std::string& from = supply.on_sale_from.empty() ? on_sale_from : supply.on_sale_from;
    if (next == Availability::kAvailable && from > context.now) next = Availability::kForthcoming;
    if (supply.match == Match::kNo || supply.restricted || next == Availability::kUnknown) continue;
    if (best == Availability::kUnknown || next < best) best = next;
  }
  if (best != Availability::kUnknown) return best;
  const std::string status = code(publishing, "PublishingStatus");
  if (one_of(status, "02 03")) return Availability::kForthcoming;  // Code list 64.
  return one_of(status, "01 06 07 08 11 15 17") ? Availability::kOutOfPrint : best;
}

std::string read_embargo_date(const XmlElement& product, const Context& context) {
  std::string latest;
  for (const Supply& supply : supplies_of(product, context))
    if (supply.match != Match::kNo && !supply.restricted)
      latest = std::max(latest, supply.on_sale_from);
  return latest.empty() ? embargo_end(block(product, "PublishingDetail"), "PublishingDate")
                        : latest;
}

Rights read_rights(const XmlElement& product, const Context& context) {
  constexpr std::string_view kRefusals = "03 04 05 06";  // Code list 46.
  const XmlElement& publishing = block(product, "PublishingDetail");
  if (is_restricted(publishing, context.now)) return Rights::kRestricted;
  if (context.country.empty()) return Rights::kForSale;
  Match allowed = Match::kNo, forbidden = Match::kNo;
  bool restricted = true, granted_anywhere = false, excluded = false;
  for (const XmlElement& rights : publishing.children) {
    const bool not_for_sale = same_name(rights.name, "NotForSale");
    if (!not_for_sale && !same_name(rights.name, "SalesRights")) continue;
    const Territory territory = territory_of(rights);
    if (territory.included.empty()) continue;
    const Match match = territory.match(context.country);
    if (not_for_sale || one_of(code(rights, "SalesRightsType"), kRefusals)) {
      forbidden = std::max(forbidden, match);
      continue;
    }
    allowed = std::max(allowed, match);
    granted_anywhere = true;
    if (match != Match::kNo) restricted &= is_restricted(rights, context.now);
    excluded |= match != Territory{territory.included, {}}.match(context.country);
  }
  if (allowed < forbidden) return Rights::kNotForSale;
  if (allowed != Match::kNo) return restricted ? Rights::kRestricted : Rights::kForSale;
  const std::string elsewhere = code(publishing, "ROWSalesRightsType");
  if (one_of(elsewhere, "01 02")) return Rights::kForSale;
  if (excluded || one_of(elsewhere, kRefusals)) return Rights::kNotForSale;
  return granted_anywhere ? Rights::kUnstated : Rights::kForSale;
}

bool is_current(const XmlElement& content, const std::string& now) {
  return period_of(content, "ContentDate", code(content, "StartDate"), code(content, "EndDate"))
      .contains(now);
}

}  // namespace bookstore::catalogue::onix
