#pragma once

#include <string>
#include <utility>

#include "base/deadline.h"
#include "checkout/cleanup/trigger.h"
#include "checkout/idempotency/hmac_keys.h"
#include "checkout/idempotency/key_and_price_lookup.h"
#include "checkout/runner.h"
#include "checkout/stock/queue.h"
#include "checkout/validation/client_address.h"
#include "checkout/validation/decline_reports.h"
#include "executor_client/client.h"
#include "keys/customer_token.h"
#include "orders/store.h"
#include "selling/vouchers/voucher_attempts.h"

namespace bookstore::checkout {

// Timeout for statements that are not part of a shopper's request.
inline constexpr base::DurationMs kDatabaseTimeoutMs = 5'000;

// Configuration, services and counters shared by the checkouts and background workers of one
// Runner. Thread-safe.
struct Context {
  Context(Runner::Config config_in, Runner::Services services_in)
      : config(std::move(config_in)),
        services(services_in),
        keys(services.platform_key),
        customer_tokens(services.platform_key),
        lookups(services.pool),
        decline_reports(services.fraud, services.clock, counters) {}

  // Returns the time until which the executor (the Raft cluster that executes orders) may accept an
  // order submitted now, in cluster time. Falls back to the local clock if no leader
  // has reported its time yet, in which case no order can be in flight.
  base::WallMs accept_before_ms() const {
    const auto executor_ms = services.executor.time_ms();
    return executor_ms.value_or(services.clock.wall_ms()) + config.accept_before_ms;
  }

  const Runner::Config config;
  const Runner::Services services;
  const Counters counters{services.metrics};
  const HmacKeys keys;
  const keys::CustomerTokens customer_tokens;
  KeyAndPriceLookup lookups;
  DeclineReports decline_reports;
  MissingAddressWarning missing_addresses{services.clock, config.is_trial};
  selling::VoucherAttempts voucher_attempts{services.clock, services.metrics};
  CleanupTrigger cleanup_trigger;
  StockQueue stock_queue{services.pool, services.clock, counters};
};

}  // namespace bookstore::checkout
