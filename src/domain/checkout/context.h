#pragma once

#include <string>
#include <utility>

#include "base/deadline.h"
#include "checkout/cleanup/trigger.h"
#include "checkout/idempotency/hmac_keys.h"
#include "checkout/idempotency/key_and_price_lookup.h"
#include "checkout/runner.h"
#include "checkout/validation/decline_reports.h"
#include "crypto/customer_token.h"
#include "executor_client/client.h"
#include "orders/store.h"

namespace bookstore::checkout {

inline constexpr base::DurationMs kDatabaseMs = 2'000;  // a statement that no shopper waits for

// What the threads of one runner share. Any thread.
struct Shared {
  Shared(Runner::Config config_in, Runner::Services services_in)
      : config(std::move(config_in)),
        services(services_in),
        keys(services.platform_key),
        customer_tokens(services.platform_key),
        lookups(services.pool),
        decline_reports(services.fraud, services.clock) {}

  // Until when the executor may take an order that is submitted now, by its own time. Where no
  // member ever told it our clock must do: no order can be on its way then.
  base::WallMs accept_before_ms() const {
    const auto executor_ms = services.executor.time_ms();
    return executor_ms.value_or(services.clock.wall_ms()) + config.accept_before_ms;
  }

  const Runner::Config config;
  const Runner::Services services;
  const Keys keys;
  const crypto::CustomerTokens customer_tokens;
  Lookups lookups;
  DeclineReports decline_reports;

  Runner::Counters counters;
  OutcomeSignal outcomes;
};

}  // namespace bookstore::checkout
