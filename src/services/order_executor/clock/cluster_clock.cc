#include "order_executor/clock/cluster_clock.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace bookstore::order_executor {
namespace {

// The steady clock and the database clock drift apart by milliseconds per hour. A change above this
// threshold indicates that the database clock was set.
constexpr base::DurationMs kCheckpointDriftMs = 1'000;

}  // namespace

void ClusterClock::lead(base::WallMs last_ms, const std::optional<Checkpoint>& saved,
                        std::string boot, base::SteadyMs steady_ms) {
  boot_ = std::move(boot);
  if (synchronised_) {  // This member has already been a follower or the leader.
    ahead_ms_ = std::max(ahead_ms_, last_ms - steady_ms);
    return;
  }
  ahead_ms_ = last_ms - steady_ms;
  // Without a checkpoint, assume that cluster time equals database time. This holds for a new log.
  database_ahead_ms_ = saved ? saved->database_ahead_ms : 0;
  synchronised_ = saved && !boot_.empty() && saved->boot == boot_;
  if (synchronised_) ahead_ms_ = std::max(ahead_ms_, saved->ahead_ms);
}

void ClusterClock::follow(base::WallMs time_ms, const std::string& boot, base::SteadyMs steady_ms) {
  if (boot_ != boot) boot_ = boot;
  ahead_ms_ = time_ms - steady_ms;
  synchronised_ = true;
}

void ClusterClock::on_database_time(base::WallMs database_ms, base::WallMs wall_ms,
                                    base::SteadyMs steady_ms) {
  offset_ms_ = database_ms - wall_ms;
  if (!synchronised_) {
    // If the database clock was set back, continue from the last entry. Time never decreases.
    ahead_ms_ = std::max(ahead_ms_, database_ms - database_ahead_ms_ - steady_ms);
    synchronised_ = true;
  }
  database_ahead_ms_ = database_ms - now_ms(steady_ms);
}

std::optional<ClusterClock::Checkpoint> ClusterClock::take_checkpoint() {
  if (!synchronised_) return std::nullopt;
  const Checkpoint checkpoint{boot_, ahead_ms_, database_ahead_ms_};
  if (last_checkpoint_ &&
      std::abs(last_checkpoint_->database_ahead_ms - database_ahead_ms_) < kCheckpointDriftMs) {
    return std::nullopt;
  }
  last_checkpoint_ = checkpoint;
  return checkpoint;
}

}  // namespace bookstore::order_executor
