#pragma once

#include <optional>
#include <vector>

#include "raft/message.h"

namespace bookstore::raft {

enum class Role : uint8_t { kFollower, kCandidate, kLeader, kPreCandidate };

// SoftState is the volatile state of a node. It need not be persisted.
struct SoftState {
  NodeId lead = kNoNode;
  Role role = Role::kFollower;
  friend bool operator==(const SoftState&, const SoftState&) = default;
};

// The read identified by `context` may be served once the state machine has applied `index`.
struct ReadState {
  Index index = 0;
  Payload context;
};

// Ready is a batch of work that Node returns to the application, to be done in this order:
//   1. Write hard_state, entries and snapshot together, and sync them if must_sync is set.
//   2. Send the messages.
//   3. Apply the snapshot, then committed_entries. Call Node::apply_conf_change() for each
//      configuration change.
//   4. Call Node::advance().
//
// With asynchronous writes, advance() is not called. Step 1 is a kStorageAppend in `messages` and
// step 3 is a kStorageApply. Each storage thread processes its messages in order and then sends the
// responses attached to them. All other messages may be sent immediately. A snapshot may overtake
// entries that are waiting to be applied. Skip the entries at or below its index, including
// configuration changes, which the snapshot's configuration already reflects.
struct Ready {
  std::optional<SoftState> soft_state;  // Set only if changed.
  std::optional<HardState> hard_state;  // Set only if changed.
  std::vector<ReadState> read_states;
  std::vector<Entry> entries;
  SnapshotPtr snapshot;
  std::vector<Entry> committed_entries;
  std::vector<Message> messages;
  // True if the entries, term or vote changed; they must be durable before messages are sent. A
  // change of only the commit index may safely be lost.
  bool must_sync = false;
};

}  // namespace bookstore::raft
