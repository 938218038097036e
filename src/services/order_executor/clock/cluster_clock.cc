#include "order_executor/clock/cluster_clock.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace bookstore::order_executor {
namespace {

// The steady clock and the database clock drift apart by milliseconds per hour. A change above this
// threshold indicates that the database clock was set.
constexpr base::DurationMs kMarkAgainMs = 1'000;

}  // namespace

void TimeKeeper::lead(base::WallMs last_ms, const std::optional<Mark>& left, std::string boot,
                      base::SteadyMs steady_ms) {
  boot_ = std::move(boot);
  if (settled_) {  // This member has already been a follower or the leader.
    ahead_ms_ = std::max(ahead_ms_, last_ms - steady_ms);
    return;
  }
  ahead_ms_ = last_ms - steady_ms;
  // Without a checkpoint, assume that cluster time equals database time. This holds for a new log
  // and for logs written by earlier versions.
  database_ahead_ms_ = left ? left->database_ahead_ms : 0;
  settled_ = left && !boot_.empty() && left->boot == boot_;
  if (settled_) ahead_ms_ = std::max(ahead_ms_, left->ahead_ms);
}

void TimeKeeper::follow(base::WallMs time_ms, const std::string& boot, base::SteadyMs steady_ms) {
  if (boot_ != boot) boot_ = boot;
  ahead_ms_ = time_ms - steady_ms;
  settled_ = true;
}

void TimeKeeper::on_database_time(base::WallMs database_ms, base::WallMs wall_ms,
                                  base::SteadyMs steady_ms) {
  offset_ms_ = database_ms - wall_ms;
  if (!settled_) {
    // If the database clock was set back, continue from the last entry. Time never decreases.
    ahead_ms_ = std::max(ahead_ms_, database_ms - database_ahead_ms_ - steady_ms);
    settled_ = true;
  }
  database_ahead_ms_ = database_ms - now_ms(steady_ms);
}

std::optional<TimeKeeper::Mark> TimeKeeper::take_mark() {
  if (!settled_) return std::nullopt;
  const Mark mark{boot_, ahead_ms_, database_ahead_ms_};
  if (marked_ && std::abs(marked_->database_ahead_ms - database_ahead_ms_) < kMarkAgainMs) {
    return std::nullopt;
  }
  marked_ = mark;
  return mark;
}

}  // namespace bookstore::order_executor
