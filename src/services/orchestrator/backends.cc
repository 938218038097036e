#include "orchestrator/backends.h"

#include <utility>

namespace bookstore::orchestrator {
namespace {

// A quote is one or two index lookups.
constexpr size_t kQuoteThreads = 2;

}  // namespace

Backends::Backends(const Options& options, const keys::KeyRing& platform_key,
                   const std::optional<crypto::Secret>& admin_token,
                   const process::Readiness& readiness, const base::Clock& clock,
                   base::Random& random, telemetry::Registry& metrics)
    : pool({options.values.text("database"), options.values.size("database-threads") + 4}, clock),
      search_pool(postgres::pool_for_searches(options.values.text("database")), clock),
      catalogue_pool({options.values.text("database"), options.values.size("catalogue-threads")},
                     clock),
      quote_pool({options.values.text("database"), kQuoteThreads}, clock),
      forced_breakers(pool, failure_policy::ActivePolicy::of_process()),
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
      keys(platform_key),
      customer_tokens(platform_key),
      context{.runner = runner,
              .checkout_stats = checkout_stats,
              .orders = orders,
              .catalogue = catalogue,
              .facet_counter =
                  std::make_shared<catalogue::FacetCounter>(catalogue_pool, catalogue_threads),
              .pool = pool,
              .search_pool = search_pool,
              .database_limit = database_limit,
              .database = database,
              .catalogue_pool = catalogue_pool,
              .catalogue_limit = catalogue_limit,
              .catalogue_threads = catalogue_threads,
              .quote_pool = quote_pool,
              .quote_threads = quote_threads,
              .limits = options.limits,
              .payments = options.payments,
              .mail = options.mail,
              .executor = executor,
              .fraud = fraud,
              .suggestions = suggestions,
              .payment = payment,
              .services = {&verification, &payment, &fraud, &suggestions},
              .leaders = leaders,
              .policies = &failure_policy::ActivePolicy::of_process(),
              .forced_breakers = forced_breakers,
              .clock = clock,
              .platform_key = platform_key,
              .keys = keys,
              .customer_tokens = customer_tokens,
              .operator_access = admin_token ? std::make_shared<operators::Access>(
                                                   options.values.text("database"), *admin_token,
                                                   platform_key, clock, random)
                                             : nullptr,
              .trusted_proxies = options.trusted_proxies,
              .logs = options.values.text("logs"),
              .options = options.values,
              .site = options.site,
              .settings = *options.runner.settings},
      retention(options.retention, pool),
      refunds(context, metrics),
      status_stream(context, readiness),
      subscriptions(
          {.orders = orders, .limit = database_limit, .database = database, .clock = clock}),
      order_changes(options.values.text("database"), subscriptions, refunds, clock) {}

void Backends::stop_subscriptions() {
  subscriptions.stop();
  status_stream.stop();
}

}  // namespace bookstore::orchestrator
