#pragma once

#include <string_view>

#include "checkers/order_registry.h"
#include "process/clock_host.h"
#include "process/options.h"

namespace bookstore::process {

// Returns the configuration of a checker's per-order state. The checkers are the verification,
// fraud and suggestions services, which examine an order during checkout. A checker keeps state for
// each order until the orchestrator requests its deletion (clean-up), and then a tombstone that
// rejects late calls. `role` is the host name in vector clocks, unless --clock-host overrides it.
inline checkers::OrderRegistry::Config registry_config(const Options& options,
                                                       std::string_view role) {
  return {.host = read_clock_host(options, role),
          .tombstone_ms = options.integer("tombstone-seconds") * 1'000,
          .orders_max = options.size("orders-max")};
}

}  // namespace bookstore::process
