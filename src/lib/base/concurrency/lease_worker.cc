#include "base/concurrency/lease_worker.h"

#include <utility>

namespace bookstore::base {

LeaseWorker::LeaseWorker(const std::vector<Lane>& lanes) : lanes_(lanes.begin(), lanes.end()) {}

void LeaseWorker::start(PeriodicTask::Options options, Callback poll) {
  poller_.start(std::move(options),
                [poll = std::move(poll)](const std::stop_token&) { return poll(); });
}

void LeaseWorker::stop() {
  poller_.stop();
  for (LaneState& lane : lanes_) lane.pool.stop();
}

void LeaseWorker::dispatch(Callback process, size_t lane) {
  if (free_threads(lane) == 0) return;
  LaneState& state = lanes_[lane];
  ++state.in_progress;
  const bool submitted = state.pool.try_submit([this, &state, process = std::move(process)] {
    const DurationMs delay_ms = process();
    --state.in_progress;  // Before the wake-up, so that the poll counts this thread as free.
    poller_.wake(delay_ms);
  });
  if (!submitted) --state.in_progress;
}

size_t LeaseWorker::free_threads(size_t lane) const {
  return lanes_[lane].pool.max_threads() - in_progress(lane);
}

}  // namespace bookstore::base
