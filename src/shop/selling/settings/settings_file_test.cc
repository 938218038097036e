#include "selling/settings/settings_file.h"

#include <gmock/gmock.h>

#include "absl/strings/str_replace.h"
#include "validation/country.h"

namespace bookstore::selling {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

constexpr base::WallMs kNewYear2026Ms = 1'767'225'600'000;
constexpr char kOwnSettings[] = R"(prices_include_tax = false
[seller]
name = "Quill"
address = ["Pikk 1", "Tallinn"]
country = "EE"
email = "hi@quill.test"
[[zones]]
name = "home"
countries = ["EE", "US"]
[[zones.methods]]
shipping_class = "standard"
days_min = 1
days_max = 3
prices.EUR = { price = "4.35", free_from = "35", floor = "0.01" }
prices.JPY = "520"
[[tax_rates]]
valid_from = 2026-01-01
source = "law"
percent = { EE = "9", US-NY = "8.2", US = "0" }
)";

class SettingsFile : public ::testing::Test {
 protected:
  SettingsFile() {
    for (const std::string_view id : kLegalPageIds) files_[std::string(id) + ".en.md"] = "Ours.";
  }
  absl::StatusOr<Settings> read(PaymentProvider provider = PaymentProvider::kSandbox) {
    return read_settings("shop.toml", provider, kNewYear2026Ms,
                         [this](const std::filesystem::path& file) -> absl::StatusOr<std::string> {
                           if (!files_.contains(file)) return absl::NotFoundError("missing");
                           return files_[file];
                         });
  }
  std::string live_error() {
    return std::string(read(PaymentProvider::kStripeLive).status().message());
  }
  void edit(const std::string& from, const std::string& to) {
    files_["shop.toml"] = absl::StrReplaceAll(kOwnSettings, {{from, to}});
  }

  std::map<std::string, std::string> files_ = {{"shop.toml", kOwnSettings}};
};

TEST_F(SettingsFile, AmountsRatesAndTimesAreExact) {
  const Settings settings = read().value();
  const auto& prices = settings.zones[0].methods[0].prices;
  EXPECT_EQ(prices.at("EUR").price_minor, 435);  // 4.35 * 100 is below 435 as a double.
  EXPECT_EQ(prices.at("EUR").free_from_minor, 3'500);
  EXPECT_EQ(prices.at("EUR").floor_minor, 1);
  EXPECT_EQ(prices.at("JPY").price_minor, 520);
  EXPECT_EQ(settings.tax_rates[0].valid_from_ms, kNewYear2026Ms);
  edit("2026-01-01", "2026-01-01T00:00:00+02:00");
  EXPECT_EQ(read()->tax_rates[0].valid_from_ms, kNewYear2026Ms - 2 * 3'600'000);
  edit("[seller]", "time_zone = \"Europe/Berlin\"\n[seller]");
  EXPECT_EQ(read()->tax_rates[0].valid_from_ms, kNewYear2026Ms - 3'600'000);
}

TEST_F(SettingsFile, RegionalRateMatchesEverySpellingAndNeedsAKnownRegion) {
  const Settings settings = read().value();
  const auto rate = [&](const char* region) {
    const Destination destination{"US", region};
    const auto found = tax_rate_for(settings, settings.zones[0], destination, "", kNewYear2026Ms);
    EXPECT_EQ(needs_region(settings, settings.zones[0], destination), !found.has_value());
    return found;
  };
  for (const char* region : {"NY", "ny", " New  York "}) EXPECT_EQ(rate(region), 8'200) << region;
  EXPECT_EQ(rate("Oregon"), 0);
  for (const char* region : {"", "New Yrok"}) EXPECT_EQ(rate(region), std::nullopt) << region;
  EXPECT_FALSE(needs_region(settings, settings.zones[0], {"EE", ""}));
}

TEST_F(SettingsFile, AppearanceIsReadAndTheLogoMustBeAnImage) {
  edit("[seller]",
       "logo = \"logo.svg\"\ncolour = \"#1F5c4a\"\nintroduction.et = \"Tere\"\n[seller]");
  files_["logo.svg"] = "<svg xmlns='http://www.w3.org/2000/svg'/>";
  const Appearance appearance = read().value().appearance;
  EXPECT_EQ(appearance.logo.value().content_type, "image/svg+xml");
  EXPECT_EQ(appearance.colour, 0x1f5c4au);
  EXPECT_EQ(appearance.introduction.at("et"), "Tere");
  files_["logo.svg"] = "<html>";
  EXPECT_THAT(live_error(), StartsWith("shop.toml:2: logo: logo.svg is not"));
}

TEST_F(SettingsFile, ErrorNamesTheLineAndField) {
  const std::string price = "zones[0].methods[0].prices.";
  const std::string second_zone = "[[zones]]\nname = \"far\"\ncountries = [\"US\"]\n[[tax_rates]]";
  const std::vector<std::array<std::string, 3>> cases = {
      {"prices_include_tax = false", "", "1: prices_include_tax: is missing"},
      {"email", "mail", "6: seller.mail: unknown key"},
      {"hi@quill.test", "hi", "6: seller.email"},
      {"Pikk 1", "Pikk\\n1", "4: seller.address[0]"},
      {"days_max = 3", "days_max = 0", "13: zones[0].methods[0].days_max"},
      {"days_max = 3", "days_min = 3", "13: correct the TOML syntax"},
      {"standard", "fast", "11: zones[0].methods[0].shipping_class: must be one of"},
      {"\"US\"]", "\"UK\"]", "9: zones[0].countries[1]: 'UK' is not a country"},
      {"[[tax_rates]]", second_zone, "18: zones[1].countries[0]: US is already in the zone 'home'"},
      {"\"US\"]", "\"FI\"]", "9: zones[0].countries: FI has no tax rate"},
      {"\"US\"]", "\"*\"]", "9: zones[0].countries: AD has no tax rate"},
      {"2026-01-01", "2026-01-02", "9: zones[0].countries: EE has no tax rate"},
      {"US = \"0\" }", "\"*\" = \"0\" }\nbindings = [\"audio\"]", "19: tax_rates[0].percent"},
      {"source", "bindings = [\"audio\"]\nsource", "9: zones[0].countries: EE has no tax rate"},
      {"\"4.35\"", "4.35", "14: " + price + "EUR.price: must be a number"},
      {"4.35", "4.350", "14: " + price + "EUR.price"},
      {"4.35", "-4.35", "14: " + price + "EUR.price"},
      {"4.35", "99999999999999999999", "14: " + price + "EUR.price"},
      {"0.01", "5", "14: " + price + "EUR.floor"},
      {"520", "5.20", "15: " + price + "JPY"},
      {"JPY", "DEM", "15: " + price + "DEM: unknown currency"},
      {"JPY", "\"*\"", "15: " + price + "*: only the price"},
      {"2026-01-01", "2026-01-01T00:00:00", "17: tax_rates[0].valid_from"},
      {"8.2", "100.01", "19: tax_rates[0].percent.US-NY"},
      {"8.2", "8.8751", "19: tax_rates[0].percent.US-NY"},
      {"source", "postal_codes = [\"100-104\"]\nsource", "18: tax_rates[0].postal_codes[0]"},
      {"source", "postal_codes = [\"100\"]\nsource", "20: tax_rates[0].percent: must name the one"},
      {"[seller]", "time_zone = \"EST\"\n[seller]", "2: time_zone: must be an IANA name"},
      {"countries", "tax_country = \"seller\"\ncountries",
       "20: tax_rates[0].percent.US-NY: would never apply"},
      {"US-NY", "US-XX", "19: tax_rates[0].percent.US-XX: unknown region"},
      {"US = ", "US-ny = ", "19: tax_rates[0].percent.US-ny: another rate"},
      {"[seller]", "colour = \"#12345}\"\n[seller]", "2: colour: must be # and six"},
      {"[seller]", "logo = \"../admin.token\"\n[seller]", "2: logo: must be one of"},
      {"[seller]", "logo = \"logo.png\"\n[seller]", "2: logo: missing"},
      {"[seller]", "introduction = \"Hi\"\n[seller]", "2: introduction: must name its language"},
      {"[seller]", "introduction.english = \"Hi\"\n[seller]", "2: introduction.english: must be"},
      {"[seller]", "legal_languages = [\"../x\"]\n[seller]", "2: legal_languages[0]"}};
  for (const auto& [from, to, error] : cases) {
    edit(from, to);
    EXPECT_THAT(std::string(read().status().message()), StartsWith("shop.toml:" + error));
  }
}

TEST_F(SettingsFile, AnyMissingLineGivesSettingsOrAnErrorWithTheFileName) {
  const std::string text = kOwnSettings;
  for (size_t start = 0; start < text.size(); start = text.find('\n', start) + 1) {
    files_["shop.toml"] = text.substr(0, start) + text.substr(text.find('\n', start));
    const std::string error = live_error();
    EXPECT_TRUE(error.empty() || error.starts_with("shop.toml:")) << error;
  }
}

TEST_F(SettingsFile, LiveModeRejectsEveryRemainderOfTheExample) {
  EXPECT_EQ(live_error(), "");
  EXPECT_FALSE(read_settings("", PaymentProvider::kStripeLive, 0).ok());
  EXPECT_TRUE(read_settings("", PaymentProvider::kStripeTest, 0)->example);
  edit("[seller]", "example = true\n[seller]");
  EXPECT_THAT(live_error(), StartsWith("shop.toml:2: example: "));
  edit("hi@quill.test", example_settings().seller.email);
  EXPECT_THAT(live_error(), StartsWith("shop.toml:6: seller.email: "));
  files_["shop.toml"] = kOwnSettings;
  for (const auto& [name, text] : example_files()) {
    if (name == kSettingsFileName) continue;
    files_["terms.en.md"] = "Ours." + text.substr(text.rfind("**") + 2);  // Without the notice.
    EXPECT_THAT(live_error(), StartsWith("terms.en.md:3: this is the example's text")) << name;
  }
  files_.erase("terms.en.md");
  EXPECT_THAT(live_error(), HasSubstr("terms.en.md is missing"));
  EXPECT_EQ(read()->legal_pages.size(), 3u);
}

TEST(ExampleSettings, SellEverywhereInAnyCurrencyWithFreeStandardDeliveryToGermany) {
  const Settings& settings = example_settings();
  EXPECT_TRUE(settings.example && settings.prices_include_tax);
  EXPECT_EQ(settings.legal_pages.size(), kLegalPageIds.size());
  for (const auto& rule : validation::address_rules()) {
    const std::string country(rule.country);
    const Zone* const zone = zone_for(settings, country);
    ASSERT_NE(zone, nullptr) << country;
    EXPECT_TRUE(tax_rate_for(settings, *zone, {country, ""}, "", kNewYear2026Ms).has_value());
    EXPECT_EQ(zone->methods.size(), 3u);
    for (const DeliveryMethod& method : zone->methods) {
      for (const char* currency : {"EUR", "KWD"})
        EXPECT_EQ(delivery_price(method, currency).value().price_minor == 0,
                  country == "DE" && method.shipping_class != "express");
    }
  }
}

}  // namespace
}  // namespace bookstore::selling
