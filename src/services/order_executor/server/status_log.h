#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "order_executor/server/node.h"

namespace bookstore::order_executor {

// What begins and ends at a node, as lines in the process's log: one when it begins, one when it
// ends, with how long it took. Made of one status after the other; the node's thread.
class StatusLog {
 public:
  explicit StatusLog(const base::Clock& clock) : clock_(clock) {}
  void look(const Node::Status& now);

 private:
  // Since when it is so; empty: it is not.
  using Episode = std::optional<base::SteadyMs>;
  struct News {
    bool began = false, ended = false;
    base::DurationMs lasted_ms = 0;
  };
  static News follow(Episode& episode, bool is_so, base::SteadyMs now_ms);
  void look_at_leader(const Node::Status& now, base::SteadyMs now_ms);
  void look_at_members(const Node::GroupView& group);
  void look_at_agreement(const Node::Status& now);
  void look_at_participant(Episode& episode, std::string_view name, bool paused,
                           base::SteadyMs now_ms);
  void look_at_queue(const Node::Status& now, base::SteadyMs now_ms);
  void look_at_writes(const Node::Status& now, base::SteadyMs now_ms);

  const base::Clock& clock_;
  Episode leading_, disk_full_, inventory_paused_, payment_paused_, skewed_, fenced_off_;
  Episode leaderless_;
  raft::NodeId followed_ = raft::kNobody;
  uint32_t format_ = 0;
  uint64_t differences_ = 0;
  bool outdated_ = false;
  std::string members_;  // as it was last said
  Episode standing_;     // orders wait and none is begun
  uint64_t dispatched_ = 0;
  base::SteadyMs queue_said_ms_ = 0, slow_said_ms_ = 0;
  base::DurationMs slowest_ms_ = 0;  // write since the last line about one
  uint64_t slow_writes_ = 0;
};

}  // namespace bookstore::order_executor
