#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/clock.h"
#include "order_executor/replication/state_hash_check.h"
#include "order_executor/state_machine/format_version.h"

namespace bookstore::order_executor {

// The metadata that a member sends with every batch of Raft messages, to share the cluster's clock,
// negotiate the format (the version of the entry and snapshot encoding) and detect diverged state
// by comparing hashes. Fields that an older sender does not have keep their defaults.
struct PeerMetadata {
  base::WallMs time_ms = 0;          // the leader's clock for log entries; otherwise 0
  uint32_t max_readable_format = 0;  // newest format that the sender can read
  uint32_t max_writable_format = 0;  // newest format that it allows the cluster to write
  uint32_t cluster_format = 0;       // the cluster's format as of the sender's applied index
  std::string cluster_version;       // an executor version that can read that format
  // The current hash round with the sender's own hash; a leader includes all members' hashes.
  StateHashCheck::Round hash_round;

  bool repairing = false;    // the sender does not vote until its log has been repaired
  bool can_execute = false;  // see Replica::set_can_execute()
  std::vector<raft::NodeId> lagging = {};  // see RaftDriver::lagging_members()

  // The sender's identity; see PeerFilter.
  std::string cluster_id = {};
  uint64_t incarnation = 0;
};

}  // namespace bookstore::order_executor
