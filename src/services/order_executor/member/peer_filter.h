#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>

#include "absl/status/status.h"
#include "raft/types.h"

namespace bookstore::order_executor {

// Decides whether a peer's messages may reach this member (docs/protocol.md G8). Thread-safe,
// because the transport checks a call before it learns the sender's address from it.
class PeerFilter {
 public:
  // Accepts the members of `cluster_id`.
  void accept(const std::string& cluster_id);

  // Rejects every peer. This is the initial state.
  void reject_all();

  // Returns FailedPrecondition for a peer of another cluster and for a process that a later
  // incarnation of the same member has replaced, and Unavailable after reject_all().
  absl::Status check(raft::NodeId peer, const std::string& cluster_id, uint64_t incarnation);

 private:
  std::mutex mutex_;  // guards the fields below
  bool accepting_ = false;
  std::string cluster_id_;
  std::map<raft::NodeId, uint64_t> newest_incarnations_;
};

}  // namespace bookstore::order_executor
