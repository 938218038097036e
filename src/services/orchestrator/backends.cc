#include "orchestrator/backends.h"

#include <utility>

namespace bookstore::orchestrator {
namespace {

// A quote is one or two index lookups.
constexpr size_t kQuoteThreads = 2;

}  // namespace

Backends::Backends(const Options& options, const crypto::KeyRing& platform_key,
                   const std::optional<crypto::Secret>& admin_token,
                   const process::Readiness& readiness, const base::Clock& clock,
                   base::Random& random)
    : pool({options.database, static_cast<size_t>(options.database_threads) + 4}, clock),
      search_pool(postgres::pool_for_searches(options.database), clock),
      catalogue_pool({options.database, static_cast<size_t>(options.catalogue_threads)}, clock),
      quote_pool({options.database, kQuoteThreads}, clock),
      forced_breakers(pool, resilience::ActivePolicy::of_process()),
      orders(pool),
      histories({}, pool),
      catalogue(catalogue_pool),
      database_limit(resilience::AdaptiveLimit::for_pool(
          static_cast<size_t>(options.database_threads), static_cast<size_t>(options.queue))),
      catalogue_limit(resilience::AdaptiveLimit::for_pool(
          static_cast<size_t>(options.catalogue_threads), static_cast<size_t>(options.queue))),
      database("database", static_cast<size_t>(options.database_threads),
               static_cast<size_t>(options.queue)),
      catalogue_threads("catalogue", static_cast<size_t>(options.catalogue_threads),
                        static_cast<size_t>(options.queue)),
      quote_threads("quote", kQuoteThreads, static_cast<size_t>(options.queue)),
      checkouts("checkout", static_cast<size_t>(options.checkouts), 0),
      verification({"verification", options.verification}, clock, random),
      fraud({"fraud", options.fraud}, clock, random),
      suggestions({"suggestions", options.suggestions}, clock, random),
      payment({"payment", options.payment}, clock, random),
      executor({.members = options.executor}, clock, random),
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
                              .random = random}),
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
              .policies = &resilience::ActivePolicy::of_process(),
              .forced_breakers = forced_breakers,
              .clock = clock,
              .platform_key = platform_key,
              .keys = keys,
              .customer_tokens = customer_tokens,
              .operator_access =
                  admin_token ? std::make_shared<operators::Access>(options.database, *admin_token,
                                                                    platform_key, clock, random)
                              : nullptr,
              .trusted_proxies = options.trusted_proxies,
              .logs = options.logs,
              .fault_server = options.fault_server,
              .site = options.site,
              .settings = *options.runner.settings},
      retention(options.retention, pool),
      refunds(context),
      status_stream(context, readiness),
      subscriptions(
          {.orders = orders, .limit = database_limit, .database = database, .clock = clock}),
      order_changes(options.database, subscriptions, refunds, clock) {}

void Backends::stop_subscriptions() {
  subscriptions.stop();
  status_stream.stop();
}

}  // namespace bookstore::orchestrator
