#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>

#include "raft/quorum.h"

namespace bookstore::raft {

// LogRepair tracks the recovery of a node whose log was corrupt (docs/adr/0025). Entries that the
// node acknowledged after index `lost_after` may be missing, or may have reverted to entries that
// were later overwritten, so the length of the log proves nothing. Until the repair is complete the
// node neither grants votes nor campaigns, because a committed entry could otherwise lose its
// quorum.
//
// The repair is complete once a leader has reported its last index and, in the same term, the local
// log durably matches the leader's up to that index. The leader's log contains every entry
// committed in earlier terms and every entry that this node can have acknowledged in this term.
//
// Owned by Core. Not thread-safe.
class LogRepair {
 public:
  // `nonce` is echoed in repair responses. It distinguishes them from responses to requests sent
  // before a restart, whose last index may be out of date.
  LogRepair(Index lost_after, uint64_t nonce) : lost_after_(lost_after), nonce_(nonce) {}

  uint64_t nonce() const { return nonce_; }

  // Discards the leader's last index and the match index, which are valid for one term only.
  void reset_for_new_term();
  // Records the last index that the current term's leader reported in response to this nonce.
  void set_leader_last_index(Index last) { leader_last_ = last; }
  bool has_leader_last_index() const { return leader_last_.has_value(); }
  // Records that the local log matches the leader's up to `index`.
  void record_match(Index index);
  // Returns the last index known to be intact: `lost_after`, or this term's match index if higher.
  Index last_intact_index() const { return std::max(lost_after_, match_); }
  // Returns true if the repair is complete. `durable` is the last durable index of the local log.
  bool is_complete(Index durable) const;

  // Records whether `voter` is repairing its own log.
  void record_voter_state(NodeId voter, bool repairing) { repairing_voters_[voter] = repairing; }
  // Returns true if so many voters, including `self`, are repairing that the rest are not a quorum.
  // No leader can then be elected without operator action.
  bool quorum_lost(NodeId self, const JointVoters& voters) const;

  // Example: "entries after 5 in this node's log may be lost"
  std::string to_string() const;

 private:
  Index lost_after_;
  uint64_t nonce_;
  std::optional<Index> leader_last_;
  Index match_ = 0;
  std::map<NodeId, bool> repairing_voters_;
};

}  // namespace bookstore::raft
