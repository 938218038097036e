#pragma once

#include <string>
#include <vector>

#include "cli/orders/order_trace.h"

namespace bookstore::cli {

// A time in which a person had forced a breaker open. Times are those of the log.
struct Hold {
  std::string peer, work;
  std::string from;
  std::string until;  // empty: it still holds

  bool overlaps(const std::string& begin, const std::string& end) const {
    return from <= end && (until.empty() || begin <= until);
  }
};

// From the `breaker_set` lines of all processes, each of which tells the same a moment apart.
std::vector<Hold> holds_in(std::vector<LogLine> lines);

// Without the lines that only follow from a hold: they would blame a service that is well.
std::vector<LogLine> without_echoes(std::vector<LogLine> lines, const std::vector<Hold>& holds);

// "payment/execution, from 06:36:02 to 06:36:07", or "…, since 06:36:02".
std::string to_text(const Hold& hold);

}  // namespace bookstore::cli
