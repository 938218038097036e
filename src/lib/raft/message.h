#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "raft/log/entry.h"
#include "raft/membership/configuration.h"

namespace bookstore::raft {

// HardState is the state that must survive a restart: currentTerm and votedFor (Raft paper, fig.
// 2), plus the commit index, which lets a restarted node apply entries without waiting for a
// leader. It is written as one record.
struct HardState {
  Term term = 0;
  NodeId vote = kNoNode;
  Index commit = 0;

  bool empty() const { return *this == HardState{}; }
  friend bool operator==(const HardState&, const HardState&) = default;
};

// Snapshot is the state machine's serialized state and the configuration as of one log entry.
struct Snapshot {
  EntryId last_included;  // Last included entry.
  ConfState config;
  Payload data;

  bool empty() const { return last_included.index == 0; }
  // Returns false if it is empty, exceeds kCounterMax or has an invalid configuration.
  bool valid() const;
};
using SnapshotPtr = std::shared_ptr<const Snapshot>;

// The comments name the Message fields that each type uses. The numeric values are part of the wire
// format.
enum class MessageType : uint8_t {
  kPropose,            // To the leader: entries.
  kAppend,             // AppendEntries: entries after (log_term, index); commit.
  kAppendResp,         // The log matches up to index; or reject, reject_hint and log_term.
  kVote,               // RequestVote: the candidate's last entry is (log_term, index).
  kVoteResp,           // reject is set if the vote is not granted.
  kPreVote,            // Like kVote, but changes neither term nor vote (thesis §9.6).
  kPreVoteResp,        // Like kVoteResp.
  kSnapshot,           // InstallSnapshot: snapshot.
  kHeartbeat,          // commit, read_round.
  kHeartbeatResp,      // Echoes read_round.
  kTransferLeader,     // To the leader: from is the transferee.
  kTimeoutNow,         // Makes the transferee campaign immediately (thesis §3.10).
  kReadIndex,          // To the leader: entries[0] holds the request context.
  kReadIndexResp,      // index is the read index; entries[0] holds the context.
  kForgetLeader,       // Local: a follower forgets its leader so that it can vote.
  kStorageAppend,      // To kAppendThread: persist hard state, entries and snapshot.
  kStorageAppendResp,  // The log is durable up to (log_term, index).
  kStorageApply,       // To kApplyThread: apply entries.
  kStorageApplyResp,   // entries were applied.
  // Log repair request (raft/log_repair.h): the sender may have lost entries after index.
  kRepair,
  // index is the sender's last index. log_term is its term if it is the leader, otherwise 0. reject
  // is set if the sender is repairing its own log.
  kRepairResp,
};
constexpr int kMessageTypes = 21;

// Message is the single struct for all Raft messages; MessageType lists the fields that each type
// uses. The transport may drop, duplicate and reorder messages, but must not deliver a partial one.
struct Message {
  MessageType type = MessageType::kPropose;
  NodeId from = kNoNode;
  NodeId to = kNoNode;
  Term term = 0;  // 0 for local messages, proposals, reads and repair messages.
  Term log_term = 0;
  Index index = 0;
  std::vector<Entry> entries;
  Index commit = 0;
  NodeId vote = kNoNode;  // kStorageAppend: the hard state's vote.
  bool reject = false;
  Index reject_hint = 0;
  bool by_transfer = false;  // Vote requests: the election is part of a leader transfer.
  uint64_t read_round = 0;   // Heartbeats: ReadIndex round, or 0. Repair messages: the nonce.
  EntryId known_commit;      // Vote requests and responses: the sender's last committed entry.
  SnapshotPtr snapshot;
  std::vector<Message> responses;  // Storage requests: sent, in order, once the work is done.
};

// Returns true if no correct peer can have sent `message`: the sender or a required term is
// missing, a number exceeds kCounterMax, a proposal is empty, the entries cannot be part of the
// sender's log, or a snapshot is missing or invalid. Node::step drops such messages.
bool is_malformed(const Message& message);

// Returns true for appends, heartbeats and snapshots.
bool is_from_leader(MessageType type);
// Returns true for requests that a follower forwards to the leader without changing `from`.
bool is_forwarded(MessageType type);
// Returns true for votes and append responses, which are sent only after a durable write. They are
// the only messages that a node sends to itself.
bool waits_for_append(MessageType type);
// Returns true for messages to and from the storage threads, which never cross the network.
bool is_local(MessageType type);
// Returns true for responses from peers, which Node::step accepts only from members.
bool is_response(MessageType type);

}  // namespace bookstore::raft
