#pragma once

#include <cstdint>
#include <string>

#include "base/clock.h"
#include "order_executor/replication/state_hash_check.h"
#include "order_executor/state_machine/format_version.h"

namespace bookstore::order_executor {

// The metadata that a member sends with every batch of Raft messages. An older version omits the
// fields that it does not have.
struct Tidings {
  base::WallMs time_ms = 0;  // replicated time from a leader, otherwise 0
  uint32_t reads = 0;  // newest format that the sender can read
  uint32_t agrees_to = 0;  // newest format that it allows the cluster to write
  uint32_t group_format = 0;  // the cluster's format as of the sender's applied index
  std::string group_version;  // an executor version that can read that format
  // The current hash round with the sender's own hash; a leader includes all members' hashes.
  StateCheck::Question states;
};

}  // namespace bookstore::order_executor
