#pragma once

#include <functional>
#include <string>
#include <vector>

#include "order_executor/member/join.h"
#include "order_executor/replication/raft_driver.h"
#include "order_executor/transport/peer_metadata.h"

namespace bookstore::order_executor {

// Transport to the other Raft members, used by Node. Messages may be dropped, duplicated or
// delayed. Implementations are thread-safe and never wait for the network.
class Transport {
 public:
  virtual ~Transport() = default;
  // Must be called before the first send(). `on_unreachable` is called, on any thread, with the id
  // of a peer whose messages may have been lost.
  virtual void start(std::function<void(raft::NodeId)> on_unreachable) = 0;
  virtual void send(std::vector<RaftDriver::PeerMessage> messages, PeerMetadata metadata) = 0;
  // Sends `request` to every known peer that has none in flight. `on_response` is called, on any
  // thread, for each peer that responds.
  using OnJoinResponse = std::function<void(raft::NodeId, const JoinResponse&)>;
  virtual void join(const JoinRequest& request, OnJoinResponse on_response) = 0;

  // Returns a member's address, or an empty string if it is not known yet.
  virtual std::string address(raft::NodeId id) const = 0;
  // Adds a peer or updates its address.
  virtual void update_peer(raft::NodeId id, const std::string& address) = 0;
  // Returns the cluster name.
  virtual std::string cluster() const = 0;
};

}  // namespace bookstore::order_executor
