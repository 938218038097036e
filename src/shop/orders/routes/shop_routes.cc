#include "orders/routes/shop_routes.h"

#include <memory>

#include "absl/strings/str_format.h"
#include "api/static_response.h"
#include "base/status.h"
#include "catalogue/price.h"
#include "checkout/api/cart_json.h"
#include "documents/documents.h"
#include "json/json.h"
#include "validation/country.h"

namespace bookstore::order_routes {
namespace {

// Returns the rule's pattern with the same optional prefixes as checkout validation, such as the
// country code.
std::string code_pattern(const validation::AddressRule& rule) {
  std::string prefixes = std::string(rule.country) + "|CP";
  if (!rule.vehicle_code.empty()) prefixes += "|" + std::string(rule.vehicle_code);
  return "^(?:" + prefixes + ")?(?:" + std::string(rule.postal_pattern) + ")$";
}

json::Object country_json(const validation::AddressRule& rule) {
  json::Array required;
  const auto need = [&](char field, std::string_view name) {
    if (rule.requires_field(field)) required.emplace_back(name);
  };
  need('A', "line1");
  need('C', "city");
  need('S', "region");
  need('Z', "postal_code");
  json::Object country{{"code", rule.country}, {"required", std::move(required)}};
  if (rule.requires_field('P')) country["one_of"] = {"city", "region"};
  if (!rule.postal_pattern.empty()) {
    country["postal_code"] = {{"pattern", code_pattern(rule)}, {"example", rule.postal_example}};
  }
  return country;
}

constexpr api::Route kListCountries{
    .method = "GET",
    .path = "/v1/countries",
    .id = "listCountries",
    .tag = "orders",
    .summary = "List address rules by country",
    .description =
        "Returns the rules that checkout uses to validate addresses, so that forms can apply them "
        "too. Before you match a postal code against the pattern, convert it to upper case and "
        "remove spaces, hyphens and dots. A country without a pattern does not require a postal "
        "code.",
    .caller = api::Caller::kAnyone,
    .limit = api::Limit::kBrowse,
    .dispatch = api::Dispatch::kNone,
    .parameters = {{"If-None-Match"}},
    .responses =
        {{200, "The address rules of all countries.", "CountryList", {"ETag", "Cache-Control"}},
         {.status = 304,
          .description = "The resource has not changed.",
          .headers = {"ETag", "Cache-Control"}}},
};
api::Deferred list_countries(const std::shared_ptr<const api::StaticResponse>& countries,
                             api::Call& call) {
  countries->respond(call);
  return {};
}

json::Object shop_json(const catalogue_routes::Storefront& storefront,
                       const std::string& publishable_key) {
  const auto settings = storefront.settings.current();
  json::Array countries, pages;
  for (const auto& rule : validation::address_rules())
    if (selling::zone_for(*settings, rule.country) != nullptr) countries.emplace_back(rule.country);
  for (const std::string& id : catalogue_routes::legal_page_ids(*settings))
    pages.push_back(json::Object{
        {"id", id},
        {"url", storefront.site.url.base_path + catalogue_routes::legal_page_path(id)}});
  const bool sandbox = storefront.payment_provider == selling::PaymentProvider::kSandbox;
  json::Object payment{{"provider", sandbox ? "sandbox" : "stripe"}};
  if (!sandbox) payment["publishable_key"] = publishable_key;
  json::Object body{{"seller", documents::seller_json(settings->seller)},
                    {"example", settings->example},
                    {"prices_include_tax", settings->prices_include_tax},
                    {"time_zone", settings->time_zone},
                    {"countries", std::move(countries)},
                    {"legal_pages", std::move(pages)},
                    {"payment", std::move(payment)}};
  const auto& [logo, colour, introduction] = settings->appearance;
  if (logo) body["logo_url"] = storefront.site.url.base_path + catalogue_routes::kLogoPath;
  if (colour) body["colour"] = absl::StrFormat("#%06x", *colour);
  json::Object& texts = body["introduction"].emplace_object();
  for (const auto& [language, text] : introduction) texts[language] = text;
  return body;
}

constexpr api::Route kGetShop{
    .method = "GET",
    .path = "/v1/shop",
    .id = "getShop",
    .tag = "orders",
    .summary = "Get the seller and the shop's settings",
    .description =
        "Returns who sells, to which countries, the legal pages, the shop's appearance, and how a "
        "client collects the card.",
    .caller = api::Caller::kAnyone,
    .limit = api::Limit::kBrowse,
    .dispatch = api::Dispatch::kNone,
    .parameters = {{"If-None-Match"}},
    .responses = {{200, "The current settings.", "Shop", {"ETag", "Cache-Control"}},
                  {.status = 304,
                   .description = "The resource has not changed.",
                   .headers = {"ETag", "Cache-Control"}}},
};
http::Response get_shop(const catalogue_routes::Storefront& storefront,
                        const std::string& publishable_key, api::Call& call) {
  const std::string body = json::write(shop_json(storefront, publishable_key));
  return catalogue_routes::site_response(storefront, call.request(),
                                         http::text_response(200, body, "application/json"));
}

constexpr api::Route kGetDelivery{
    .method = "GET",
    .path = "/v1/delivery",
    .id = "getDelivery",
    .tag = "orders",
    .summary = "Get the delivery times and prices for a country",
    .description =
        "Returns the delivery options of a quote, but needs no cart, region or postal code.",
    .caller = api::Caller::kAnyone,
    .limit = api::Limit::kBrowse,
    .dispatch = api::Dispatch::kNone,
    .parameters = {{"country", R"({"type": "string", "pattern": "^[A-Z]{2}$"})",
                    "An ISO 3166-1 alpha-2 code.", true, "DE"},
                   {"currency", R"({"type": "string", "pattern": "^[A-Z]{3}$"})",
                    "An ISO 4217 code.", true, "EUR"},
                   {.name = "goods_minor",
                    .description = "The value of the goods in minor units.",
                    .range = api::Range{0, catalogue::kPriceMinorMax, 0}}},
    .responses = {{200, "The delivery options.", "DeliveryOptionList"}},
};
api::JsonResult get_delivery(const catalogue_routes::Storefront& storefront, api::Call& call) {
  const std::string country = call.parameter("country").value_or("");
  const std::string currency = call.parameter("currency").value_or("");
  if (validation::country_code(country) != validation::CountryCode::kAssigned)
    return api::invalid_parameter("country", "invalid", "An ISO 3166-1 code, such as DE.");
  if (!money::currency_decimals(currency))
    return api::invalid_parameter("currency", "invalid", "An ISO 4217 code, such as EUR.");
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t goods_minor, call.number("goods_minor"));
  const auto settings = storefront.settings.current();
  json::Array items;
  if (const selling::Zone* const zone = selling::zone_for(*settings, country)) {
    for (const auto& option : selling::delivery_options_of(*zone, currency, goods_minor))
      items.push_back(checkout::delivery_option_json(option, currency));
  }
  return json::Object{{"items", std::move(items)}};
}

}  // namespace

json::Array countries_json() {
  json::Array countries;
  for (const validation::AddressRule& rule : validation::address_rules())
    countries.push_back(country_json(rule));
  return countries;
}

void add_shop_routes(api::Routes& routes, const catalogue_routes::Storefront& storefront,
                     const std::string& stripe_publishable_key) {
  const auto countries = std::make_shared<const api::StaticResponse>(
      "application/json", json::write(json::Object{{"items", countries_json()}}),
      "public, max-age=3600");
  routes.add(kListCountries, list_countries, countries);
  routes.add(kGetDelivery, get_delivery, storefront);
  routes.add(kGetShop, get_shop, storefront, stripe_publishable_key);
}

}  // namespace bookstore::order_routes
