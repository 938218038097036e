#include "orders/routes/shop_routes.h"

#include <gtest/gtest.h>

#include <regex>

#include "json/json.h"
#include "tests/fakes/base/fake_clock.h"
#include "tests/fakes/orchestrator/platform.h"
#include "validation/address.h"
#include "validation/postal_code.h"

namespace bookstore::orchestrator {
namespace {

json::Object country(std::string_view code) {
  for (const json::Value& each : order_routes::countries_json()) {
    if (each.at("code").as_string() == code) return each.as_object();
  }
  ADD_FAILURE() << code;
  return {};
}

TEST(Countries, ListsRequiredAddressFields) {
  EXPECT_EQ(json::write(country("EE")),
            R"({"code":"EE","required":["line1","city","postal_code"],)"
            R"("postal_code":{"pattern":"^(?:EE|CP|EST)?(?:[0-9][0-9][0-9][0-9][0-9])$",)"
            R"("example":"69501"}})");
  EXPECT_EQ(json::write(country("AE")),
            R"({"code":"AE","required":["line1"],"one_of":["city","region"]})");
}

// A form that uses the patterns must accept each example and agree with checkout validation.
TEST(Countries, PatternsAgreeWithCheckoutValidation) {
  int with_codes = 0;
  for (const auto& rule : validation::address_rules()) {
    const json::Object entry = country(rule.country);
    if (!entry.contains("postal_code")) continue;
    ++with_codes;
    const std::regex pattern(std::string(entry.at("postal_code").at("pattern").as_string()));
    const validation::NormalisedCode example(rule.postal_example);
    EXPECT_TRUE(std::regex_match(std::string(example.text()), pattern)) << rule.country;
    for (const std::string& typed :
         {std::string("12345"), std::string("1"), std::string("SW1Y4JH"), std::string("ABCDEFGH"),
          std::string(rule.country) + std::string(example.text())}) {
      EXPECT_EQ(std::regex_match(typed, pattern), validation::is_postal_code_of(rule, typed))
          << rule.country << " " << typed;
    }
  }
  EXPECT_GT(with_codes, 150);
}

TEST(Countries, ResponseIsCacheable) {
  const base::FakeClock clock;
  const Platform platform(kNoDatabase, clock);
  const auto first = serve(platform.router, {.method = "GET", .path = "/v1/countries"})->response();
  EXPECT_EQ(first.status, 200);
  EXPECT_EQ(first.headers.get("Cache-Control"), "public, max-age=3600");
  EXPECT_EQ(json::parse(first.body)->at("items"), json::Value(order_routes::countries_json()));
}

TEST(Delivery, OptionsDependOnCountryCurrencyAndValue) {
  const base::FakeClock clock;
  Platform platform(kNoDatabase, clock);
  selling::Settings settings = free_delivery_settings();
  settings.zones[0].countries = {"US"};
  settings.zones[0].methods = {{"standard", 2, 4, {{"USD", {395, 3'000}}}}};
  platform.settings.use(settings);
  const auto get = [&](const char* country, const char* currency, const char* goods) {
    const http::Request request{
        .method = "GET",
        .path = "/v1/delivery",
        .query = {{"country", country}, {"currency", currency}, {"goods_minor", goods}}};
    return json::parse(serve(platform.router, request)->response().body).value();
  };
  EXPECT_EQ(get("US", "USD", "2999").at_pointer("/items/0/price/minor"), 395);
  EXPECT_EQ(get("US", "USD", "3000").at_pointer("/items/0/price/minor"), 0);
  EXPECT_TRUE(get("DE", "USD", "1").at("items").as_array().empty());
  EXPECT_TRUE(get("US", "EUR", "1").at("items").as_array().empty());
  EXPECT_EQ(get("", "USD", "1").at("code"), "invalid_parameter");
  EXPECT_EQ(get("US", "*", "1").at("code"), "invalid_parameter");
}

}  // namespace
}  // namespace bookstore::orchestrator
