#include "raft/quorum.h"

#include <algorithm>
#include <functional>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace bookstore::raft {

NodeSet::NodeSet(std::initializer_list<NodeId> ids) : NodeSet(std::vector<NodeId>(ids)) {}

NodeSet::NodeSet(const std::vector<NodeId>& ids) : ids_(ids) {
  std::sort(ids_.begin(), ids_.end());
  ids_.erase(std::unique(ids_.begin(), ids_.end()), ids_.end());
}

void NodeSet::insert(NodeId id) {
  const auto position = std::lower_bound(ids_.begin(), ids_.end(), id);
  if (position == ids_.end() || *position != id) ids_.insert(position, id);
}

void NodeSet::erase(NodeId id) {
  const auto position = std::lower_bound(ids_.begin(), ids_.end(), id);
  if (position != ids_.end() && *position == id) ids_.erase(position);
}

bool NodeSet::contains(NodeId id) const {
  return std::binary_search(ids_.begin(), ids_.end(), id);
}

std::string NodeSet::to_string() const {
  return absl::StrCat("(", absl::StrJoin(ids_, " "), ")");
}

const char* to_string(VoteResult result) {
  switch (result) {
    case VoteResult::kPending:
      return "VotePending";
    case VoteResult::kLost:
      return "VoteLost";
    case VoteResult::kWon:
      return "VoteWon";
  }
  return "VoteResult(?)";
}

Index majority_index(std::span<Index> acked) {
  const auto position = acked.begin() + static_cast<std::ptrdiff_t>(majority_of(acked.size()) - 1);
  std::nth_element(acked.begin(), position, acked.end(), std::greater<>());
  return *position;
}

VoteResult vote_result(size_t voters, size_t granted, size_t rejected) {
  if (voters == 0) return VoteResult::kWon;
  const size_t needed = majority_of(voters);
  if (granted >= needed) return VoteResult::kWon;
  return voters - rejected >= needed ? VoteResult::kPending : VoteResult::kLost;
}

NodeSet JointVoters::all() const {
  NodeSet ids = incoming;
  for (const NodeId id : outgoing) ids.insert(id);
  return ids;
}

std::string JointVoters::to_string() const {
  if (!joint()) return incoming.to_string();
  return absl::StrCat(incoming.to_string(), "&&", outgoing.to_string());
}

VoteResult combine_vote_results(VoteResult incoming, VoteResult outgoing) {
  if (incoming == outgoing) return incoming;
  if (incoming == VoteResult::kLost || outgoing == VoteResult::kLost) return VoteResult::kLost;
  return VoteResult::kPending;
}

}  // namespace bookstore::raft
