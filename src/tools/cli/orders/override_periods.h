#pragma once

#include <string>
#include <vector>

#include "cli/orders/order_trace.h"

namespace bookstore::cli {

// A period in which an operator had forced a circuit breaker open (an override), which blocks its
// calls. `logs --why` shows these when it explains an order. Times are log timestamps (RFC 3339),
// and both bounds are inclusive.
struct OverridePeriod {
  std::string peer, traffic_class;  // called service and kind of call, e.g. payment, execution
  std::string from;
  std::string until;  // empty if the override is still active

  bool overlaps(const std::string& begin, const std::string& end) const {
    return from <= end && (until.empty() || begin <= until);
  }
};

// Extracts the periods from the log lines about overrides. Every process logs each change at a
// slightly different time; these duplicates are merged.
std::vector<OverridePeriod> find_override_periods(std::vector<LogLine> lines);

// Removes the lines that result from an override, which would make a healthy service appear
// unavailable.
std::vector<LogLine> remove_override_lines(std::vector<LogLine> lines,
                                           const std::vector<OverridePeriod>& periods);

// Returns e.g. "payment/execution, from 06:36:02 to 06:36:07" or "…, since 06:36:02".
std::string to_text(const OverridePeriod& period);

}  // namespace bookstore::cli
