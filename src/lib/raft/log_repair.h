#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>

#include "raft/quorum/joint.h"

namespace bookstore::raft {

// A member whose log was damaged: what it acknowledged after entry `after` may be gone from this
// copy, or be there as it was before it was replaced. A long log is therefore no proof. While it
// does not know better the member neither votes nor campaigns, lest a committed entry lose its
// quorum. It knows better once a leader has said where its own log ends, and has then confirmed
// ours up to there in the same term: that log has whatever was committed in earlier terms, and
// whatever we can have acknowledged in this one (docs/adr/0025). A value; Core owns it.
class Doubt {
 public:
  // `question` tells the answers of this life from those of an earlier one, whose leader may have
  // grown its log since.
  Doubt(Index after, uint64_t question) : after_(after), question_(question) {}

  uint64_t question() const { return question_; }

  // What a leader said and confirmed counts in its term only.
  void new_term();
  // The leader of our term was asked in this life, and its log ends at `last`.
  void leader_ends_at(Index last) { leader_last_ = last; }
  bool knows_leaders_end() const { return leader_last_.has_value(); }
  // Our log is the leader's up to `index`.
  void confirmed(Index index);
  // What we can answer for: what is certain, or confirmed in this term.
  Index holds_until() const { return std::max(after_, confirmed_); }
  // `durable`: the last entry of ours that is.
  bool repaired(Index durable) const;

  // A voter says whether it is in doubt itself.
  void heard(NodeId voter, bool doubts) { doubts_[voter] = doubts; }
  // So many voters are in doubt that the others are no quorum: nobody can be elected, ever.
  bool everybody_lost(NodeId self, const JointVoters& voters) const;

  // "entries after 5 of this copy may be lost"
  std::string to_string() const;

 private:
  Index after_;
  uint64_t question_;
  std::optional<Index> leader_last_;
  Index confirmed_ = 0;
  std::map<NodeId, bool> doubts_;
};

}  // namespace bookstore::raft
