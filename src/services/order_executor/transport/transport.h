#pragma once

#include <functional>
#include <string>
#include <vector>

#include "order_executor/replication/raft_driver.h"
#include "order_executor/transport/peer_metadata.h"

namespace bookstore::order_executor {

// The way to the other members of the group. Letters may be lost, doubled or late. Any thread;
// nothing blocks.
class Peers {
 public:
  virtual ~Peers() = default;
  // Before the first letter. `on_unreachable` hears of letters that were surely or maybe lost.
  virtual void start(std::function<void(raft::NodeId)> on_unreachable) = 0;
  virtual void send(std::vector<Member::Letter> letters, Tidings tidings) = 0;
  // Where a member is reached; empty: nobody has said yet.
  virtual std::string address(raft::NodeId id) const = 0;
  virtual void meet(raft::NodeId id, const std::string& address) = 0;
  // The name that all members share.
  virtual std::string group() const = 0;
};

}  // namespace bookstore::order_executor
