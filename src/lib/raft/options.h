#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "raft/types.h"

namespace bookstore::raft {

// How a leader confirms its leadership before serving a read ("thesis": Ongaro 2014).
// - kQuorum: a quorum acknowledges a round of heartbeats (thesis §6.4).
// - kLease: the leader assumes that no other leader is elected within one election timeout. This is
//   safe only with bounded clock drift (§6.4.1) and requires check_quorum.
enum class ReadMode : uint8_t { kQuorum, kLease };

// Options configures a Node.
struct Options {
  NodeId id = kNoNode;
  // A follower campaigns after a random number of ticks in [election_ticks, 2 * election_ticks)
  // without a message from the leader.
  int election_ticks = 10;
  // Interval between heartbeats; at least 1 and below election_ticks.
  int heartbeat_ticks = 1;
  // Last index applied to the state machine before a restart. 0 means the snapshot's index.
  Index applied = 0;
  // Set if entries acknowledged after this index may be missing from storage. The node then neither
  // votes nor campaigns until a leader has restored them (raft/log_repair.h).
  std::optional<Index> lost_after = {};

  // If true, writes and applies are sent as messages to the pseudo node ids kAppendThread and
  // kApplyThread, which the application serves, and several may be in flight. If false, each Ready
  // is persisted and applied before Node::advance().
  bool asynchronous_writes = false;

  uint64_t max_append_bytes = 1 << 20;        // Entry bytes per append message.
  uint64_t max_committed_bytes = 0;           // Entry bytes being applied; 0: max_append_bytes.
  uint64_t max_uncommitted_bytes = 64 << 20;  // Leader drops proposals beyond this; 0: no limit.
  size_t max_inflight_messages = 256;         // Unacknowledged appends per follower.
  uint64_t max_inflight_bytes = 0;            // Their payload bytes; 0: no limit.
  size_t max_pending_reads = 4096;            // Reads waiting for leadership confirmation.

  // Together, these stop a partitioned node from deposing a healthy leader and make a partitioned
  // leader step down (thesis §6.2, §9.6).
  bool check_quorum = true;
  bool pre_vote = true;
  ReadMode read_mode = ReadMode::kQuorum;

  // If true, the leader sends fewer messages. Followers receive a new commit index with the next
  // entries or heartbeat (skip_bcast_commit in raft-rs), and new entries postpone the heartbeat.
  bool piggyback = false;
  // If true, a follower drops proposals instead of forwarding them to the leader.
  bool disable_proposal_forwarding = false;
  // If true, the leader appends configuration changes without checking them against the current
  // configuration. For applications that validate changes themselves.
  bool disable_conf_change_validation = false;
  // If true, a leader steps down when it applies a change that removes or demotes it. If false, it
  // continues to lead until it is deposed.
  bool step_down_on_removal = true;

  // Returns a description of the first invalid field, or an empty string if all are valid.
  std::string validation_error() const;
};

}  // namespace bookstore::raft
