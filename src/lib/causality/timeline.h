#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "causality/history.h"

namespace bookstore::causality {

// Timeline is the events of one order from all hosts, merged into causal order for display and for
// export to the ShiViz log visualiser.
struct Timeline {
  // Events of one host that other clocks refer to but that are absent, because the process crashed
  // before they were stored or because they are not stored yet.
  struct Missing {
    std::string host;
    uint64_t events = 0;
    friend bool operator==(const Missing&, const Missing&) = default;
  };
  // Sorted consistently with happens-before. If events are missing, the clocks are renumbered so
  // that each host's own counter runs 1, 2, 3, … and every counter refers to an event that is
  // present. Renumbering preserves happens-before and concurrency.
  std::vector<Event> events;
  std::vector<Missing> missing;  // Sorted by host.
  // True if the order is still in progress or its last events are not stored yet. Set by the
  // caller; make_timeline() leaves it false.
  bool in_progress = false;
  bool complete() const { return missing.empty() && !in_progress; }
};

// Builds a timeline from events in any order. Duplicates (same host and own counter) are dropped.
Timeline make_timeline(const std::vector<Event>& events);

// Returns a human-readable description of what is missing, or an empty string if the timeline is
// complete.
std::string missing_text(const Timeline& timeline);

}  // namespace bookstore::causality
