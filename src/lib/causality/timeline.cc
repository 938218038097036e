#include "causality/timeline.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "base/check.h"

namespace bookstore::causality {
namespace {

uint64_t own_counter(const Event& event) {
  return event.clock.at(event.host);
}

// The sum of a clock's counters strictly increases along happens-before, so sorting by it yields a
// causal order.
uint64_t counter_sum(const Event& event) {
  uint64_t sum = 0;
  for (const VectorClock::Entry& entry : event.clock) sum += entry.count;
  return sum;
}

}  // namespace

Timeline make_timeline(const std::vector<Event>& events) {
  std::map<std::string, std::map<uint64_t, const Event*>, std::less<>> by_host;
  std::map<std::string, uint64_t, std::less<>>
      highest_counters;  // Highest counter of each host in any clock.
  for (const Event& event : events) {
    by_host[event.host].try_emplace(own_counter(event), &event);
    for (const VectorClock::Entry& entry : event.clock) {
      uint64_t& highest = highest_counters[std::string(entry.host())];
      highest = std::max(highest, entry.count);
    }
  }
  // The sorted counters of each host's events. A counter's new value is its rank in this list.
  std::map<std::string, std::vector<uint64_t>, std::less<>> present;
  Timeline timeline;
  for (const auto& [host, highest] : highest_counters) {
    std::vector<uint64_t>& counters = present[host];
    if (const auto found = by_host.find(host); found != by_host.end()) {
      for (const auto& [counter, event] : found->second) counters.push_back(counter);
    }
    if (counters.size() < highest) timeline.missing.push_back({host, highest - counters.size()});
  }
  for (const auto& [host, kept] : by_host) {
    for (const auto& [counter, event] : kept) {
      Event renumbered{event->host, event->clock, event->text};
      for (const VectorClock::Entry& entry : event->clock) {
        const std::vector<uint64_t>& counters = present.find(entry.host())->second;
        const auto rank = static_cast<uint64_t>(
            std::upper_bound(counters.begin(), counters.end(), entry.count) - counters.begin());
        const bool done = renumbered.clock.set(entry.host(), rank);
        BOOKSTORE_CHECK(done, "cannot update an existing host in a clock");
      }
      timeline.events.push_back(std::move(renumbered));
    }
  }
  std::sort(timeline.events.begin(), timeline.events.end(), [](const Event& a, const Event& b) {
    return std::tuple(counter_sum(a), std::string_view(a.host), own_counter(a)) <
           std::tuple(counter_sum(b), std::string_view(b.host), own_counter(b));
  });
  return timeline;
}

std::string missing_text(const Timeline& timeline) {
  std::string text;
  for (const auto& [host, events] : timeline.missing) {
    text += (text.empty() ? "" : ", ") + std::to_string(events) +
            (events == 1 ? " event of " : " events of ") + host;
  }
  if (text.empty()) {
    return timeline.in_progress ? "incomplete: try again when the order has finished" : "";
  }
  return text + " missing (lost in a crash or not stored yet); the rest are renumbered";
}

}  // namespace bookstore::causality
