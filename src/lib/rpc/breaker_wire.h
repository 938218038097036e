#pragma once

#include <optional>

#include "contracts/methods.h"
#include "rpc/breaker_report.h"

namespace bookstore::rpc {

// A report on its way to the process that shows it. Of a change, what /admin/v1/breakers shows.
contracts::common::Breaker write_breaker(const BreakerReport& report);
// Empty: of a kind of work or in a state that only a later version knows.
std::optional<BreakerReport> read_breaker(const contracts::common::Breaker& breaker);

}  // namespace bookstore::rpc
