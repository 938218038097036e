#include "bench/load/stretch.h"

namespace bookstore::bench {

Stretch joined(std::span<const Stretch> stretches) {
  Stretch all;
  for (const Stretch& stretch : stretches) {
    all.due += stretch.due;
    all.accepted.add(stretch.accepted);
    all.completed += stretch.completed;
  }
  return all;
}

std::optional<size_t> seconds_until_normal(std::span<const Stretch> seconds, const Stretch& usual) {
  const auto normal = [&](const Stretch& second) {
    return second.accepted.count() == second.due && second.p99_ms() <= 2 * usual.p99_ms();
  };
  for (size_t at = 0; at + 1 < seconds.size(); ++at) {
    if (normal(seconds[at]) && normal(seconds[at + 1])) return at;
  }
  return std::nullopt;
}

}  // namespace bookstore::bench
