#include "orchestrator/backends.h"

#include <utility>

namespace bookstore::orchestrator {
namespace {

// Nice value of the checkout threads, so that accepted orders get the CPU before new ones (see
// platform/service_specs.cc).
constexpr int kCheckoutNiceness = 8;

}  // namespace

Backends::Backends(const Options& options, const crypto::Secret& platform_key,
                   std::shared_ptr<const AdminToken> admin_token,
                   const process::Readiness& readiness, const base::Clock& clock,
                   base::Random& random)
    : pool({options.database, static_cast<size_t>(options.database_threads) + 4}, clock),
      search_pool(postgres::pool_for_searches(options.database), clock),
      forced_breakers(pool, resilience::ActivePolicy::of_process()),
      orders(pool),
      histories({}, pool),
      catalogue(pool),
      database_limit(resilience::AdaptiveLimit::for_pool(
          static_cast<size_t>(options.database_threads), static_cast<size_t>(options.queue))),
      database("database", static_cast<size_t>(options.database_threads),
               static_cast<size_t>(options.queue)),
      checkouts("checkout", static_cast<size_t>(options.checkouts), 0, kCheckoutNiceness),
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
              .facet_counter = std::make_shared<catalogue::FacetCounter>(pool, database),
              .pool = pool,
              .search_pool = search_pool,
              .database_limit = database_limit,
              .database = database,
              .executor = executor,
              .suggestions = suggestions,
              .services = {&verification, &payment, &fraud, &suggestions},
              .leaders = leaders,
              .policies = &resilience::ActivePolicy::of_process(),
              .forced_breakers = forced_breakers,
              .clock = clock,
              .keys = keys,
              .customer_tokens = customer_tokens,
              .admin_token = std::move(admin_token),
              .trusted_proxies = options.trusted_proxies,
              .logs = options.logs,
              .fault_server = options.fault_server},
      status_stream(context, readiness),
      subscriptions(
          {.orders = orders, .limit = database_limit, .database = database, .clock = clock}),
      order_changes(options.database, subscriptions, runner, clock) {}

void Backends::stop_subscriptions() {
  subscriptions.stop();
  status_stream.stop();
}

}  // namespace bookstore::orchestrator
