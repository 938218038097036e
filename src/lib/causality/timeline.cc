#include "causality/timeline.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "base/check.h"

namespace bookstore::causality {
namespace {

uint64_t own(const Event& event) {
  return event.clock.at(event.host);
}

// Grows along every way from event to event, so sorting by it is sorting causally.
uint64_t known_events(const Event& event) {
  uint64_t sum = 0;
  for (const VectorClock::Entry& entry : event.clock) sum += entry.count;
  return sum;
}

}  // namespace

Timeline make_timeline(std::vector<Event> events) {
  std::map<std::string, std::map<uint64_t, const Event*>, std::less<>> by_host;
  std::map<std::string, uint64_t, std::less<>> named;  // the highest counter anybody knows
  for (const Event& event : events) {
    by_host[event.host].try_emplace(own(event), &event);
    for (const VectorClock::Entry& entry : event.clock) {
      uint64_t& highest = named[std::string(entry.host())];
      highest = std::max(highest, entry.count);
    }
  }
  // Per host the counters that are there, sorted: a counter's new number is its rank.
  std::map<std::string, std::vector<uint64_t>, std::less<>> present;
  Timeline timeline;
  for (const auto& [host, highest] : named) {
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
        BOOKSTORE_CHECK(done, "a clock has no room for a host that it has");
      }
      timeline.events.push_back(std::move(renumbered));
    }
  }
  std::sort(timeline.events.begin(), timeline.events.end(), [](const Event& a, const Event& b) {
    return std::tuple(known_events(a), std::string_view(a.host), own(a)) <
           std::tuple(known_events(b), std::string_view(b.host), own(b));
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
    return timeline.more_to_come ? "not complete yet: ask again when the order has ended" : "";
  }
  return text + " not here: lost with a process, or not stored yet; the rest is renumbered";
}

}  // namespace bookstore::causality
