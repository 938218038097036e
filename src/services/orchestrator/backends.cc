#include "orchestrator/backends.h"

#include <utility>

#include "catalogue/routes/routes.h"
#include "fraud_detection/features.h"
#include "fulfilment/routes/outbox_routes.h"
#include "fulfilment/routes/routes.h"
#include "orchestrator/admin_api/breaker_routes.h"
#include "orchestrator/admin_api/diagnostics_routes.h"
#include "orchestrator/admin_api/fault_routes.h"
#include "orchestrator/admin_api/fraud_routes.h"
#include "orchestrator/gateway/openapi.h"
#include "orchestrator/health/health_routes.h"
#include "orders/routes/routes.h"
#include "orders/routes/shop_routes.h"
#include "orders/routes/stripe_webhook.h"
#include "orders/routes/voucher_routes.h"

namespace bookstore::orchestrator {
namespace {

// A quote is one or two index lookups.
constexpr size_t kQuoteThreads = 2;

fulfilment_routes::RefundServices refund_services(Backends& backends) {
  return {.pool = backends.pool,
          .payment = backends.payment,
          .fraud = backends.fraud,
          .policies = backends.policies};
}

// Returns a function, because the settings can be reloaded.
std::function<documents::Shop()> document_shop(const Options& options) {
  return [&site = options.site, &settings = *options.runner.settings] {
    return documents::Shop{site.name, site.url.origin.empty() ? "" : site.url.text(),
                           settings.current(), site.templates};
  };
}

std::vector<std::string> fraud_feature_names() {
  std::vector<std::string> names;
  names.reserve(fraud_detection::kFeatureCount);
  for (size_t i = 0; i < fraud_detection::kFeatureCount; ++i)
    names.emplace_back(fraud_detection::feature_name(i));
  return names;
}

DependencyProbes::Service probe_of(const rpc::Client& client, bool required) {
  return {client.peer(), [&client] { return client.peers(); }, required,
          [&client](auto) { return breaker_issue(client); }};
}

}  // namespace

Backends::Backends(const Options& options_in, const keys::KeyRing& platform_key_in,
                   const std::optional<crypto::Secret>& admin_token,
                   const process::Readiness& readiness, const base::Clock& clock_in,
                   base::Random& random, telemetry::Registry& metrics)
    : options(options_in),
      clock(clock_in),
      platform_key(platform_key_in),
      keys(platform_key),
      customer_tokens(platform_key),
      operator_access(admin_token ? std::make_unique<operators::Access>(
                                        options.values.text("database"), *admin_token, platform_key,
                                        clock, random)
                                  : nullptr),
      pool({options.values.text("database"), options.values.size("database-threads") + 4}, clock),
      catalogue_pool({options.values.text("database"), options.values.size("catalogue-threads")},
                     clock),
      quote_pool({options.values.text("database"), kQuoteThreads}, clock),
      forced_breakers(pool, policies),
      orders(pool),
      histories({}, pool),
      catalogue(catalogue_pool),
      database_limit(failure_policy::AdaptiveLimit::for_pool(
          options.values.size("database-threads"), options.values.size("queue"))),
      catalogue_limit(failure_policy::AdaptiveLimit::for_pool(
          options.values.size("catalogue-threads"), options.values.size("queue"))),
      database("database", options.values.size("database-threads"), options.values.size("queue")),
      catalogue_threads("catalogue", options.values.size("catalogue-threads"),
                        options.values.size("queue")),
      quote_threads("quote", kQuoteThreads, options.values.size("queue")),
      checkouts("checkout", options.values.size("checkouts"), 0),
      verification({"verification", options.values.list("verification")}, clock, random),
      fraud({"fraud", options.values.list("fraud")}, clock, random),
      suggestions({"suggestions", options.values.list("suggestions")}, clock, random),
      payment({"payment", options.values.list("payment")}, clock, random),
      executor({.members = options.values.list("executor")}, clock, random),
      runner(options.runner, {.verification = verification,
                              .fraud = fraud,
                              .suggestions = suggestions,
                              .payment = payment,
                              .executor = executor,
                              .orders = orders,
                              .histories = histories,
                              .pool = pool,
                              .platform_key = platform_key,
                              .threads = checkouts,
                              .clock = clock,
                              .random = random,
                              .metrics = metrics}),
      checkout_stats(clock),
      leaders(clock),
      facet_counter(std::make_shared<catalogue::FacetCounter>(catalogue_pool, catalogue_threads)),
      retention(options.retention, pool),
      refunds(refund_services(*this), metrics),
      backup(pool, clock,
             {.external = options.values.flag("external-backup"),
              .live = options.payments.provider == selling::PaymentProvider::kStripeLive}),
      status_stream({.pool = pool,
                     .executor = executor,
                     .leaders = leaders,
                     .backup = backup,
                     .checkout_stats = checkout_stats,
                     .policies = policies,
                     .readiness = readiness,
                     .operator_access = operator_access.get(),
                     .clock = clock}),
      subscriptions(
          {.orders = orders, .limit = database_limit, .database = database, .clock = clock}),
      order_changes(
          options.values.text("database"), subscriptions, [this] { refunds.wake(); }, clock) {}

api::Routes Backends::api_routes(const process::Readiness& readiness,
                                 telemetry::Registry& metrics) {
  const PaymentOptions& payments = options.payments;
  api::Routes routes;
  order_routes::add_routes(routes, {.runner = runner,
                                    .orders = orders,
                                    .executor = executor,
                                    .payment = payment,
                                    .fraud = fraud,
                                    .keys = keys,
                                    .checkout_stats = checkout_stats,
                                    .subscriptions = subscriptions,
                                    .settings = *options.runner.settings,
                                    .provider = payments.provider,
                                    .languages = options.site.templates->languages()});
  order_routes::add_stripe_webhook_route(
      routes,
      {.runner = runner, .provider = payments.provider, .secrets = payments.stripe_webhook_secrets},
      clock, metrics);
  order_routes::add_personal_data_routes(routes, fraud_feature_names());
  order_routes::add_shop_routes(routes, storefront(), payments.stripe_publishable_key);
  order_routes::add_voucher_routes(routes);
  catalogue_routes::add_routes(
      routes, {.store = catalogue, .facet_counter = *facet_counter, .suggestions = suggestions},
      clock);
  fulfilment_routes::add_routes(routes, refund_services(*this), payments.provider,
                                document_shop(options));
  fulfilment_routes::add_outbox_routes(routes, mailer(), platform_key);

  add_session_routes(routes, gateway_config().auth);
  add_fraud_routes(routes, fraud, orders);
  add_breaker_routes(routes, {.policies = policies,
                              .forced = forced_breakers,
                              .executor = executor,
                              .services = {&verification, &payment, &fraud, &suggestions}});
  add_cluster_routes(routes, executor, leaders, status_stream);
  add_diagnostics_routes(routes, orders, options.values.text("logs"));
  fault_threads = add_fault_routes(routes, options.values.text("fault-server"));
  add_public_health_routes(routes, readiness);
  add_openapi_route(routes, options.site.url.base_path);
  return routes;
}

Gateway::Config Backends::gateway_config() {
  return {.auth = {operator_access.get(), customer_tokens, options.trusted_proxies, clock},
          .general = {pool, database, &database_limit},
          .catalogue = {catalogue_pool, catalogue_threads, &catalogue_limit},
          .quotes = {quote_pool, quote_threads},
          .checkouts_are_shed = [this] { return runner.overloaded(); }};
}

catalogue_routes::Storefront Backends::storefront() const {
  return {.site = {options.site.name, options.site.url},
          .trusted_proxies = options.trusted_proxies,
          .settings = *options.runner.settings,
          .payment_provider = options.payments.provider};
}

fulfilment_routes::Mailer Backends::mailer() const {
  return {
      .options = options.mail, .shop = document_shop(options), .customer_tokens = customer_tokens};
}

std::vector<DependencyProbes::Service> Backends::dependencies() {
  const auto members = [this] {
    std::vector<rpc::Client::Peer> peers;
    for (const std::string& address : executor.addresses()) peers.push_back({"executor", address});
    return peers;
  };
  DependencyProbes::Service fraud_probe = probe_of(fraud, /*required=*/false);
  fraud_probe.required_now = [this] {
    return policies.current()->fraud_fallback == failure_policy::FraudFallback::kRefuse;
  };
  return {probe_of(verification, /*required=*/true),
          probe_of(payment, /*required=*/true),
          {"executor", members, /*required=*/true,
           [this](auto deadline) { return executor_issue(executor, leaders, deadline); }},
          fraud_probe,
          probe_of(suggestions, /*required=*/false)};
}

void Backends::stop_subscriptions() {
  subscriptions.stop();
  status_stream.stop();
}

}  // namespace bookstore::orchestrator
