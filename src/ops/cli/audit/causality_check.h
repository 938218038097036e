#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "cli/admin_client.h"

namespace bookstore::cli {

// Result of checking the vector clocks in order timelines (`--check-causality`). A timeline holds
// the events that all services recorded for one order.
struct CausalityReport {
  size_t order_count = 0;
  size_t complete_count = 0;    // timelines without missing events
  size_t incomplete_count = 0;  // timelines with events lost or not yet stored
  size_t event_count = 0;
  std::vector<std::string> problems;  // "ORDER_ID: message"; at most one per order and 50 in total
  bool valid() const { return problems.empty(); }
};

// Fetches each order's timeline from `orchestrator`, polling until it is complete, can no longer
// grow, or the deadline passes. Checks that it is a valid log for the ShiViz visualiser and, if it
// is complete, that the required happens-before relations hold, e.g. that the commit decision
// precedes each Commit call (docs/protocol.md V1). Writes all timelines as one ShiViz log to
// `export_to` unless it is empty. Returns an error if a timeline cannot be fetched by the deadline
// or the export fails.
absl::StatusOr<CausalityReport> check_causality(const AdminTarget& orchestrator,
                                                const std::vector<std::string>& order_ids,
                                                const std::filesystem::path& export_to,
                                                const base::Clock& clock, base::Deadline deadline);

// Returns a summary such as "1000 orders, 52311 events: causality holds; 12 have events missing".
std::string causality_summary(const CausalityReport& report);

}  // namespace bookstore::cli
