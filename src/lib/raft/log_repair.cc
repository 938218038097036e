#include "raft/log_repair.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace bookstore::raft {

void Doubt::new_term() {
  leader_last_.reset();
  confirmed_ = 0;
}

void Doubt::confirmed(Index index) {
  confirmed_ = std::max(confirmed_, index);
}

bool Doubt::repaired(Index durable) const {
  return leader_last_.has_value() && std::min(confirmed_, durable) >= *leader_last_;
}

bool Doubt::everybody_lost(NodeId self, const JointVoters& voters) const {
  const auto too_few_left = [&](const NodeSet& half) {
    const auto lost = std::count_if(half.begin(), half.end(), [&](NodeId id) {
      const auto answer = doubts_.find(id);
      return id == self || (answer != doubts_.end() && answer->second);
    });
    return !half.empty() && half.size() - static_cast<size_t>(lost) < majority_of(half.size());
  };
  return too_few_left(voters.incoming) || too_few_left(voters.outgoing);
}

std::string Doubt::to_string() const {
  return absl::StrCat("entries after ", after_, " in this node's log may be lost");
}

}  // namespace bookstore::raft
