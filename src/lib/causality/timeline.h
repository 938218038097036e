#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "causality/history.h"

namespace bookstore::causality {

// The events of one order from all its hosts, put together.
struct Timeline {
  // What the events know of and nobody has: a process died before it gave them away, or has not
  // yet.
  struct Missing {
    std::string host;
    uint64_t events = 0;
    friend bool operator==(const Missing&, const Missing&) = default;
  };
  // Each event after all that it knows of. Renumbered where events are missing: each host's own
  // counter runs 1, 2, 3, …, every number that is named is there, and two events are ordered
  // exactly as they were.
  std::vector<Event> events;
  std::vector<Missing> missing;  // by host
  // The order goes on, or its last events are not stored yet: whoever asks again sees more.
  bool more_to_come = false;
  bool complete() const { return missing.empty() && !more_to_come; }
};

// Repeats of an event (same host, same own counter) count once.
Timeline make_timeline(std::vector<Event> events);

// A sentence for people, empty when nothing is missing and nothing more to come.
std::string missing_text(const Timeline& timeline);

}  // namespace bookstore::causality
