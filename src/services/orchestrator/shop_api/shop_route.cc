#include "orchestrator/shop_api/shop_route.h"

#include "documents/documents.h"
#include "json/json.h"
#include "orchestrator/storefront/legal_page.h"
#include "orchestrator/storefront/site_response.h"
#include "validation/country.h"

namespace bookstore::orchestrator {
namespace {

json::Object shop_json(const RouteContext& context) {
  const auto settings = context.settings.current();
  json::Array countries, pages;
  for (const auto& rule : validation::address_rules())
    if (shop::zone_for(*settings, rule.country) != nullptr) countries.emplace_back(rule.country);
  for (const std::string& id : legal_page_ids(*settings))
    pages.push_back(
        json::Object{{"id", id}, {"url", context.site.url.base_path + legal_page_path(id)}});
  const bool sandbox = context.payments.provider == shop::PaymentProvider::kSandbox;
  json::Object payment{{"provider", sandbox ? "sandbox" : "stripe"}};
  if (!sandbox) payment["publishable_key"] = context.payments.stripe_publishable_key;
  return {{"seller", documents::seller_json(settings->seller)},
          {"example", settings->example},
          {"prices_include_tax", settings->prices_include_tax},
          {"countries", std::move(countries)},
          {"legal_pages", std::move(pages)},
          {"payment", std::move(payment)}};
}

}  // namespace

void add_shop_route(http::Router& router, const RouteContext& context) {
  router.add("GET", "/v1/shop", [&context](const std::shared_ptr<http::Exchange>& exchange) {
    exchange->respond(site_response(
        context, exchange->request(),
        http::text_response(200, json::write(shop_json(context)), "application/json")));
  });
}

}  // namespace bookstore::orchestrator
