#pragma once

#include <string>
#include <string_view>

#include "checkers/order_registry.h"
#include "process/options.h"

namespace bookstore::process {

// Returns the vector clock host of the instance `name` of the service `role`, such as "fraud". The
// result is `role` or starts with "ROLE-", by which timelines recognise the service, and has room
// for a suffix of five characters such as "#c12". A name that is too long or has other characters
// than [a-z0-9_-], such as most pod names, is replaced with a hash of five characters.
std::string clock_host(std::string_view role, std::string_view name);

// Returns clock_host() for --clock-host, and logs the result if it differs from the given name.
std::string read_clock_host(const Options& options, std::string_view role);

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
