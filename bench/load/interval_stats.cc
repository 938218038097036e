#include "bench/load/interval_stats.h"

namespace bookstore::bench {

IntervalStats merged(std::span<const IntervalStats> intervals) {
  IntervalStats all;
  for (const IntervalStats& interval : intervals) {
    all.scheduled += interval.scheduled;
    all.accepted.add(interval.accepted);
    all.completed += interval.completed;
  }
  return all;
}

std::optional<size_t> seconds_until_recovered(std::span<const IntervalStats> seconds,
                                              const IntervalStats& baseline) {
  const auto normal = [&](const IntervalStats& second) {
    return second.accepted.count() == second.scheduled && second.p99_ms() <= 2 * baseline.p99_ms();
  };
  for (size_t at = 0; at + 1 < seconds.size(); ++at) {
    if (normal(seconds[at]) && normal(seconds[at + 1])) return at;
  }
  return std::nullopt;
}

}  // namespace bookstore::bench
