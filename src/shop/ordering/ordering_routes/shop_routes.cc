#include "orchestrator/catalogue_api/country_route.h"

#include <memory>

#include "json/json.h"
#include "orchestrator/middleware/static_response.h"
#include "validation/country.h"

namespace bookstore::orchestrator {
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

}  // namespace

json::Array countries_json() {
  json::Array countries;
  for (const validation::AddressRule& rule : validation::address_rules())
    countries.push_back(country_json(rule));
  return countries;
}

void add_country_route(http::Router& router) {
  const auto response = std::make_shared<const StaticResponse>(
      "application/json", json::write(json::Object{{"items", countries_json()}}),
      "public, max-age=3600");
  router.add("GET", "/v1/countries", [response](const std::shared_ptr<http::Exchange>& exchange) {
    response->respond(*exchange);
  });
}

}  // namespace bookstore::orchestrator
