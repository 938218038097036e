#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "platform/state/address.h"

namespace bookstore::cli {

// What the timelines of orders say about their causality: `--check-causality`.
struct CausalityReport {
  size_t orders = 0;
  size_t complete = 0;    // nothing is missing, and the required partial order holds
  size_t incomplete = 0;  // events were lost, or are not stored yet
  size_t events = 0;
  std::vector<std::string> problems;  // "ord_…: …"
  bool sound() const { return problems.empty(); }
};

// Reads the timeline of each order at `orchestrator`, again until it is complete, or nothing can
// come to it any more, or the deadline is over, and checks it: every rule of a ShiViz log, and for
// complete ones the order that docs/protocol.md V1 requires. `export_to` (may be empty) gets all of
// them as one ShiViz log.
absl::StatusOr<CausalityReport> check_causality(const platform::Address& orchestrator,
                                                const std::vector<std::string>& order_ids,
                                                const std::filesystem::path& export_to,
                                                const base::Clock& clock, base::Deadline deadline);

// "1,000 orders, 52,311 events: causality holds; 12 have events missing".
std::string causality_sentence(const CausalityReport& report);

// `check shiviz FILE`: 0 sound, 1 not readable, 2 problems.
int check_shiviz_file(const std::filesystem::path& file);

}  // namespace bookstore::cli
