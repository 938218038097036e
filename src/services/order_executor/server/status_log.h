#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "order_executor/server/node.h"

namespace bookstore::order_executor {

// Turns successive Node::Status values into log events, so that operators see changes rather than
// repeated states: one when a condition (such as leadership or a full disk) begins and, for most
// conditions, one with its duration when it ends. A stalled queue is logged at most every 30 s, and
// log writes slower than 100 ms at most every 10 s. Not thread-safe; called on the node's thread.
class StatusLog {
 public:
  explicit StatusLog(const base::Clock& clock) : clock_(clock) {}
  // Logs the changes since the previous call.
  void update(const Node::Status& now);

 private:
  // The start time of a condition, or empty while it does not hold.
  using Episode = std::optional<base::SteadyMs>;
  struct Change {
    bool began = false, ended = false;
    base::DurationMs lasted_ms = 0;
  };
  static Change track(Episode& episode, bool condition, base::SteadyMs now_ms);
  void log_leader(const Node::Status& now, base::SteadyMs now_ms);
  void log_membership(const Node::ClusterView& cluster);
  void log_standing(const Node::Status& now);
  void log_consistency(const Node::Status& now);
  void log_participant(Episode& episode, std::string_view name, bool paused, base::SteadyMs now_ms);
  void log_queue(const Node::Status& now, base::SteadyMs now_ms);
  void log_slow_writes(const Node::Status& now, base::SteadyMs now_ms);

  const base::Clock& clock_;
  Episode leading_, disk_full_, inventory_paused_, payment_paused_, skewed_, fenced_off_;
  Episode leaderless_, missing_dependency_;
  raft::NodeId followed_ = raft::kNoNode;
  Member::Status standing_;  // as last logged
  std::string closed_code_;  // as last logged
  uint32_t format_ = 0;
  uint64_t mismatch_count_ = 0;
  bool outdated_ = false;
  std::string members_;    // as last logged
  Episode queue_stalled_;  // orders are waiting and none is dispatched
  uint64_t dispatched_ = 0;
  base::SteadyMs queue_logged_ms_ = 0, slow_write_logged_ms_ = 0;
  base::DurationMs slowest_ms_ = 0;  // slowest write since the last slow_sync event
  uint64_t slow_writes_ = 0;
};

}  // namespace bookstore::order_executor
