#include "selling/settings/settings_file.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "base/check.h"
#include "base/file.h"
#include "base/status.h"
#include "catalogue/book_names.h"
#include "catalogue/price.h"
#include "covers/image_info.h"
#include "i18n/locale_data.h"
#include "markup/markdown.h"
#include "money/money.h"
#include "selling/settings/field.h"
#include "validation/country.h"

namespace bookstore::selling {
namespace {

namespace fs = std::filesystem;

constexpr size_t kOwnerFileBytesMax = 256 * 1024;
constexpr size_t kEntriesMax = 400;  // Of a list of zones, countries, currencies or rates.
constexpr size_t kTaxRatesMax = 2'000;
constexpr size_t kAddressLinesMax = 6;
constexpr size_t kLanguagesMax = 8;
constexpr size_t kIntroductionBytesMax = 1'000;
constexpr int64_t kDeliveryDaysMax = 365;
// A line of a legal page that is at least this long does not equal the example's by chance.
constexpr size_t kCopiedLineBytesMin = 60;

void check_country(const Field& field, const std::string& code) {
  if (validation::country_code(code) != validation::CountryCode::kAssigned)
    field.fail("'" + code + "' is not a country; use its ISO 3166-1 code, such as DE or GB");
}

void check_language(const Field& field, const std::string& code) {
  if (code.size() < 2 || code.size() > 3 || !std::ranges::all_of(code, absl::ascii_islower))
    field.fail("must be an ISO 639 language code, such as \"en\" or \"de\"");
}

Seller read_seller(const Field& field) {
  field.allow_keys({"name", "address", "country", "email", "phone", "vat_id"});
  Seller seller{.name = field["name"].text()};
  for (const Field& line : field["address"].elements(kAddressLinesMax))
    seller.address.push_back(line.text());
  seller.country = field["country"].text();
  check_country(field["country"], seller.country);
  seller.email = field["email"].text();
  const std::vector<std::string> parts = absl::StrSplit(seller.email, '@');
  if (parts.size() != 2 || parts[0].empty() || parts[1].find('.') == std::string::npos ||
      seller.email.find_first_of(" <>\"?&,") != std::string::npos)
    field["email"].fail("must be one e-mail address, such as \"shop@example.com\"");
  if (field["phone"].present()) seller.phone = field["phone"].text();
  if (field["vat_id"].present()) seller.vat_id = field["vat_id"].text();
  return seller;
}

// The key of `field` is the currency.
DeliveryPrice read_delivery_price(const Field& field, bool example) {
  const bool any_currency = field.key() == kAllOthers;
  const std::optional<int> decimals = any_currency ? 2 : money::currency_decimals(field.key());
  if (!decimals) field.fail("unknown currency; use its ISO 4217 code, such as EUR");
  const auto amount = [&](const Field& value) {
    return value.decimal(decimals.value_or(2), catalogue::kPriceMinorMax);
  };
  if (field.is_table()) field.allow_keys({"price", "free_from", "floor"});
  DeliveryPrice price{.price_minor = amount(field.is_table() ? field["price"] : field)};
  if (field["free_from"].present()) price.free_from_minor = amount(field["free_from"]);
  if (const Field floor = field["floor"]; floor.present()) {
    price.floor_minor = amount(floor);
    if (!price.free_from_minor) floor.fail("applies only from a threshold; add free_from");
    if (price.floor_minor > price.price_minor) floor.fail("must not be above the price");
  }
  if (any_currency && !example && price.price_minor != 0)
    field.fail("only the price \"0\" can apply to all currencies; list each currency instead");
  return price;
}

DeliveryMethod read_delivery_method(const Field& field, bool example) {
  field.allow_keys({"shipping_class", "days_min", "days_max", "prices"});
  DeliveryMethod method{.shipping_class =
                            field["shipping_class"].choice({"express", "standard", "economy"})};
  method.days_min = static_cast<uint32_t>(field["days_min"].integer(0, kDeliveryDaysMax));
  method.days_max =
      static_cast<uint32_t>(field["days_max"].integer(method.days_min, kDeliveryDaysMax));
  for (const Field& price : field["prices"].members(kEntriesMax))
    method.prices[price.key()] = read_delivery_price(price, example);
  return method;
}

// Returns true if at least one region of `country` has a rate for every binding.
bool has_tax_rate(const Settings& settings, const Zone& zone, const std::string& country,
                  base::WallMs now_ms) {
  const auto has_rate = [&](const std::string& region) {
    return tax_rate_for(settings, zone, {country, region}, "", now_ms).has_value();
  };
  const auto regions = settings.region_codes.find(country);
  if (regions == settings.region_codes.end()) return has_rate("");
  return std::ranges::any_of(regions->second,
                             [&](const auto& region) { return has_rate(region.second); });
}

void add_zone(const Field& field, Settings& settings) {
  field.allow_keys({"name", "countries", "tax_country", "methods"});
  const std::string name = field["name"].text();
  if (std::ranges::count(settings.zones, name, &Zone::name) > 0)
    field["name"].fail("another zone has this name; rename one of them");
  Zone& zone = settings.zones.emplace_back(Zone{.name = name});
  for (const Field& entry : field["countries"].elements(kEntriesMax)) {
    const std::string country = entry.text();
    if (country != kAllOthers) check_country(entry, country);
    for (const Zone& other : settings.zones) {
      if (std::ranges::count(other.countries, country) > 0)
        entry.fail(country + " is already in the zone '" + other.name + "'; list it only once");
    }
    zone.countries.push_back(country);
  }
  if (field["tax_country"].present() &&
      field["tax_country"].choice({"destination", "seller"}) == "seller")
    zone.tax_country = TaxCountry::kSeller;
  for (const Field& entry : field["methods"].elements(3)) {
    DeliveryMethod method = read_delivery_method(entry, settings.example);
    if (std::ranges::count(zone.methods, method.shipping_class, &DeliveryMethod::shipping_class))
      entry["shipping_class"].fail("the zone already has this class; list it only once");
    zone.methods.push_back(std::move(method));
  }
}

void check_served_countries(const Field& zones, const Settings& settings, base::WallMs now_ms) {
  for (const validation::AddressRule& rule : validation::address_rules()) {
    const std::string country(rule.country);
    const Zone* const zone = zone_for(settings, country);
    if (zone == nullptr || has_tax_rate(settings, *zone, country, now_ms)) continue;
    const bool own = zone->tax_country == TaxCountry::kSeller;
    zones.elements(kEntriesMax)[static_cast<size_t>(zone - settings.zones.data())]["countries"]
        .fail(absl::StrCat(own ? settings.seller.country + ", the seller's country," : country,
                           " has no tax rate for all bindings that is valid today; add one to "
                           "tax_rates (\"0\" if no tax is due)"));
    return;
  }
}

// Sets the country and region of `rate` from a key such as DE, US-NY or *.
void read_tax_place(const Field& field, TaxRate& rate, Settings& settings) {
  const std::pair<std::string, std::string> place =
      absl::StrSplit(field.key(), absl::MaxSplits('-', 1));
  rate.country = place.first;
  if (field.key() != kAllOthers) check_country(field, rate.country);
  if (field.key() == rate.country) return;
  auto& codes = settings.region_codes[rate.country];
  for (const validation::Region& region : validation::regions()) {
    if (region.country != rate.country) continue;
    const std::vector<std::string> names = absl::StrSplit(std::string(region.names), '|');
    for (const std::string& name : names) codes[absl::AsciiStrToLower(name)] = names.front();
  }
  if (const auto code = codes.find(absl::AsciiStrToLower(place.second)); code != codes.end()) {
    rate.region = code->second;
  } else {
    field.fail(codes.empty() ? "the regions of this country are not known; use one rate for it"
                             : "unknown region; use its postal abbreviation, as in US-NY");
  }
}

// Reads what the rates of one entry of tax_rates have in common.
TaxRate read_tax_group(const Field& group, const std::string& time_zone) {
  const auto& names = catalogue::kNames<catalogue::Binding>;
  const std::vector<std::string_view> bindings(names.begin() + 1, names.end());
  group.allow_keys({"valid_from", "source", "name", "postal_codes", "bindings", "percent"});
  TaxRate shared{.valid_from_ms = group["valid_from"].time_ms(time_zone),
                 .source = group["source"].text()};
  if (group["name"].present()) shared.name = group["name"].text();
  if (group["bindings"].present()) {
    for (const Field& binding : group["bindings"].elements(bindings.size()))
      shared.bindings.push_back(binding.choice(bindings));
  }
  if (!group["postal_codes"].present()) return shared;
  for (const Field& entry : group["postal_codes"].elements(kEntriesMax)) {
    const std::string prefix = entry.text();
    if (prefix != normalise_postal_code(prefix))
      entry.fail(
          "must be the start of a postal code in digits and capital letters, such as \"112\"");
    shared.postal_prefixes.push_back(prefix);
  }
  const std::vector<Field> places = group["percent"].members(kEntriesMax);
  if (places.size() != 1 || places[0].key() == kAllOthers)
    group["percent"].fail("must name the one country or region that has these postal_codes");
  return shared;
}

// The country, the region or postal prefix, the binding and the start time.
using TaxKeys = std::set<std::tuple<std::string, std::string, std::string, base::WallMs>>;

// Returns false if one of the rate's keys is already in `keys`.
bool add_tax_keys(const TaxRate& rate, TaxKeys& keys) {
  for (const auto& place :
       rate.postal_prefixes.empty() ? std::vector{"-" + rate.region} : rate.postal_prefixes) {
    for (const auto& binding : rate.bindings.empty() ? std::vector{std::string()} : rate.bindings)
      if (!keys.emplace(rate.country, place, binding, rate.valid_from_ms).second) return false;
  }
  return true;
}

void read_tax_rates(const Field& groups, Settings& settings) {
  TaxKeys keys;
  for (const Field& group : groups.elements(kEntriesMax)) {
    const TaxRate shared = read_tax_group(group, settings.time_zone);
    for (const Field& entry : group["percent"].members(kEntriesMax)) {
      if (settings.tax_rates.size() == kTaxRatesMax)
        return entry.fail(absl::StrCat("there are more than ", kTaxRatesMax,
                                       " rates; remove those that no longer apply"));
      TaxRate rate = shared;
      read_tax_place(entry, rate, settings);
      if (rate.country == kAllOthers && !rate.bindings.empty())
        entry.fail("would not apply to any country with a rate of its own; list the countries");
      const Zone* zone = zone_for(settings, rate.country);
      if ((!rate.region.empty() || !rate.postal_prefixes.empty()) && zone != nullptr &&
          zone->tax_country == TaxCountry::kSeller)
        entry.fail("would never apply; remove tax_country from the zone '" + zone->name + "'");
      rate.rate_millipercent = static_cast<int32_t>(entry.decimal(3, 100'000));
      if (!add_tax_keys(rate, keys))
        entry.fail("another rate has the same place, binding and valid_from; remove one");
      settings.tax_rates.push_back(std::move(rate));
    }
  }
}

std::vector<std::string> read_legal_languages(const Field& field) {
  if (!field.present()) return {"en"};
  std::vector<std::string> languages;
  for (const Field& entry : field.elements(kLanguagesMax)) {
    const std::string code = entry.text();
    check_language(entry, code);
    if (std::ranges::count(languages, code) > 0) entry.fail("is repeated; list it only once");
    languages.push_back(code);
  }
  return languages;
}

std::optional<Logo> read_logo(const Field& field, const fs::path& folder, const FileReader& read) {
  // The names are fixed, so that a backup finds the file and no other file can be published.
  const std::vector<std::string_view> names = {"logo.svg", "logo.png", "logo.jpg", "logo.webp"};
  const std::string name = field.choice(names);
  if (std::ranges::count(names, name) == 0) return std::nullopt;
  const auto bytes = read(folder / name);
  if (!bytes.ok()) {
    field.fail(base::str(bytes.status().message()));
    return std::nullopt;
  }
  if (const auto image = covers::read_image_info(*bytes))
    return Logo{std::string(image->content_type), *bytes};
  // Browsers do not show an SVG file without its namespace.
  if (bytes->find("http://www.w3.org/2000/svg") != std::string::npos)
    return Logo{"image/svg+xml", *bytes};
  field.fail(name + " is not an SVG, PNG, JPEG or WebP image");
  return std::nullopt;
}

uint32_t read_colour(const Field& field) {
  const std::string text = field.text();
  if (text.size() == 7 && text[0] == '#' &&
      std::ranges::all_of(text.substr(1), absl::ascii_isxdigit))
    return static_cast<uint32_t>(std::stoul(text.substr(1), nullptr, 16));
  field.fail("must be # and six hexadecimal digits, such as \"#1f5c4a\"");
  return 0;
}

Appearance read_appearance(const Field& root, const fs::path& folder, const FileReader& read) {
  Appearance appearance;
  if (root["logo"].present()) appearance.logo = read_logo(root["logo"], folder, read);
  if (root["colour"].present()) appearance.colour = read_colour(root["colour"]);
  const Field introduction = root["introduction"];
  if (!introduction.present()) return appearance;
  if (!introduction.is_table())
    introduction.fail("must name its language, as in introduction.en = \"Welcome\"");
  for (const Field& text : introduction.members(kLanguagesMax)) {
    check_language(text, text.key());
    appearance.introduction[text.key()] = text.text(kIntroductionBytesMax);
  }
  return appearance;
}

void check_seller_is_real(const Field& root, const Settings& settings) {
  const std::string refusal = "Stripe's live mode takes real money, so ";
  if (settings.example)
    root["example"].fail(refusal + "it needs your own settings; enter them and remove this line");
  const Seller &own = settings.seller, &example = example_settings().seller;
  for (const auto& [key, copied] : {std::pair{"name", own.name == example.name},
                                    {"address", own.address[0] == example.address[0]},
                                    {"email", own.email == example.email},
                                    {"phone", own.phone == example.phone},
                                    {"vat_id", own.vat_id == example.vat_id}}) {
    if (copied) root["seller"][key].fail(refusal + "replace the example's value with your own");
  }
}

// Returns the number of the first line of `text` that is from one of the example's files, or 0.
size_t first_example_line(const std::string& text) {
  size_t number = 0;
  for (const absl::string_view raw : absl::StrSplit(text, '\n')) {
    ++number;
    const std::string line(absl::StripAsciiWhitespace(raw));
    for (const auto& [name, example] : example_files()) {
      if (line.size() >= kCopiedLineBytesMin && example.find(line) != std::string::npos)
        return number;
    }
  }
  return 0;
}

absl::StatusOr<std::string> legal_html(const fs::path& file, const std::string& text, bool live) {
  const auto invalid = [&](const auto&... parts) {
    return absl::InvalidArgumentError(absl::StrCat(file.string(), ":", parts...));
  };
  if (absl::StripAsciiWhitespace(text).empty())
    return invalid("1: the page is empty; write its text or delete the file");
  if (const size_t line = live ? first_example_line(text) : 0; line != 0)
    return invalid(line, ": this is the example's text; Stripe's live mode needs your own");
  auto html = markup::markdown_to_html(text);
  if (!html.ok()) return invalid(html.status().message());
  return html;
}

absl::Status read_legal_pages(const fs::path& folder, const std::vector<std::string>& languages,
                              bool live, const FileReader& read, Settings& settings) {
  for (const std::string_view id : kLegalPageIds) {
    for (const std::string& language : languages) {
      const fs::path file = folder / (std::string(id) + "." + language + ".md");
      const auto text = read(file);
      if (absl::IsNotFound(text.status())) {
        if (!live || language != languages.front()) continue;
        return absl::InvalidArgumentError(
            file.string() +
            " is missing; write it, because Stripe's live mode needs the pages "
            "imprint, terms, privacy and returns");
      }
      if (!text.ok()) return absl::InvalidArgumentError(text.status().message());
      BOOKSTORE_ASSIGN_OR_RETURN(std::string html, legal_html(file, *text, live));
      settings.legal_pages[std::string(id)].push_back({language, std::move(html), *text});
    }
  }
  return absl::OkStatus();
}

absl::StatusOr<toml::table> read_document(const fs::path& file, const FileReader& read) {
  const auto text = read(file);
  if (!text.ok()) return absl::InvalidArgumentError(text.status().message());
  try {
    return toml::parse(*text);
  } catch (const toml::parse_error& error) {
    // The description may quote the text, and the file may be a key file that was named by mistake.
    const std::string description(error.description());
    return absl::InvalidArgumentError(absl::StrCat(
        file.string(), ":", error.source().begin.line, ": correct the TOML syntax in column ",
        error.source().begin.column, " (", description.substr(0, description.find(", saw")), ")"));
  }
}

}  // namespace

absl::StatusOr<std::string> read_owner_file(const fs::path& file) {
  std::error_code ignored;
  // Reading a pipe could block forever.
  if (const auto status = fs::status(file, ignored);
      fs::exists(status) && !fs::is_regular_file(status))
    return absl::InvalidArgumentError(file.string() + " is not a regular file");
  return base::read_file(file, kOwnerFileBytesMax);
}

absl::StatusOr<Settings> read_settings(const fs::path& file, PaymentProvider provider,
                                       base::WallMs now_ms, const FileReader& read) {
  const bool live = provider == PaymentProvider::kStripeLive;
  if (file.empty()) {
    if (!live) return example_settings();
    return absl::InvalidArgumentError(
        "Stripe's live mode takes real money, so the shop does not start on the example settings; "
        "create your own with 'bookstore settings init DIR', edit them, and pass --shop-settings "
        "DIR/shop.toml");
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const toml::table document, read_document(file, read));
  const std::string name = file.string();
  absl::Status error;
  const Field root(document, name, error);
  root.allow_keys({"example", "prices_include_tax", "time_zone", "mail_paid_orders",
                   "legal_languages", "logo", "colour", "introduction", "seller", "zones",
                   "tax_rates"});
  Settings settings{.example = root["example"].present() && root["example"].flag(),
                    .seller = read_seller(root["seller"]),
                    .prices_include_tax = root["prices_include_tax"].flag()};
  if (root["time_zone"].present()) settings.time_zone = root["time_zone"].text();
  if (!i18n::is_time_zone(settings.time_zone))
    root["time_zone"].fail(
        "must be an IANA name, such as \"Europe/Berlin\" or \"America/New_York\"");
  if (root["mail_paid_orders"].present())
    settings.mail_paid_orders = root["mail_paid_orders"].flag();
  settings.appearance = read_appearance(root, file.parent_path(), read);
  if (live && error.ok()) check_seller_is_real(root, settings);
  const std::vector<std::string> languages = read_legal_languages(root["legal_languages"]);
  for (const Field& zone : root["zones"].elements(kEntriesMax))
    if (error.ok()) add_zone(zone, settings);
  read_tax_rates(root["tax_rates"], settings);
  if (error.ok()) check_served_countries(root["zones"], settings, now_ms);
  BOOKSTORE_RETURN_IF_ERROR(error);
  BOOKSTORE_RETURN_IF_ERROR(read_legal_pages(file.parent_path(), languages, live, read, settings));
  return settings;
}

const Settings& example_settings() {
  static const Settings kExample = [] {
    const auto read = [](const fs::path& file) -> absl::StatusOr<std::string> {
      const auto found = example_files().find(file.string());
      if (found == example_files().end()) return absl::NotFoundError(file.string());
      return found->second;
    };
    auto settings = read_settings(kSettingsFileName, PaymentProvider::kSandbox, INT64_MAX, read);
    BOOKSTORE_CHECK(settings.ok());
    return *std::move(settings);
  }();
  return kExample;
}

}  // namespace bookstore::selling
