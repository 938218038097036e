#include "raft/log_repair.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace bookstore::raft {

void LogRepair::reset_for_new_term() {
  leader_last_.reset();
  match_ = 0;
}

void LogRepair::record_match(Index index) {
  match_ = std::max(match_, index);
}

bool LogRepair::is_complete(Index durable) const {
  return leader_last_.has_value() && std::min(match_, durable) >= *leader_last_;
}

bool LogRepair::quorum_lost(NodeId self, const JointVoters& voters) const {
  const auto lacks_majority = [&](const NodeSet& half) {
    const auto lost = std::count_if(half.begin(), half.end(), [&](NodeId id) {
      const auto found = repairing_voters_.find(id);
      return id == self || (found != repairing_voters_.end() && found->second);
    });
    return !half.empty() && half.size() - static_cast<size_t>(lost) < majority_of(half.size());
  };
  return lacks_majority(voters.incoming) || lacks_majority(voters.outgoing);
}

std::string LogRepair::to_string() const {
  return absl::StrCat("entries after ", lost_after_, " in this node's log may be lost");
}

}  // namespace bookstore::raft
