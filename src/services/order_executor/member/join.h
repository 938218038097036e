#pragma once

#include <cstdint>
#include <string>

#include "raft/types.h"

namespace bookstore::order_executor {

// Sent repeatedly to all peers by a member that has no usable log. See ExecutorPeers.Join in
// peers.proto for the fields.
struct JoinRequest {
  std::string cluster_id;
  raft::NodeId from = raft::kNoNode;
  std::string address;
  uint64_t incarnation = 0;
  uint64_t nonce = 0;
};

struct JoinResponse {
  bool knows_cluster = false;
  raft::Term admitted_term = 0;
  std::string rejection = {};
};

}  // namespace bookstore::order_executor
