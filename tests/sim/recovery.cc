// The liveness phase of Simulation: all faults are healed and the cluster must make progress again.
#include <algorithm>

#include "absl/strings/str_cat.h"
#include "tests/sim/simulation.h"

namespace bookstore::sim {
void Simulation::heal() {
  healed_ = true;
  trace_.event(now_us_, "heal");
  links_.clear();
  for (auto& [id, node] : nodes_) {
    node.paused_until = std::min(node.paused_until, now_us_);
    node.slow_until = 0;
    node.fail_sync = node.crash_in_write = false;
    node.tick_us = 50 * kMs;
    node.disk->set_no_space(false);
    if (node.driver == nullptr) restart_later(node);
  }
}

// Returns false if the cluster has permanently lost its quorum. Only nodes that failed through
// write faults or unrepairable corruption count as lost; after healing, so do nodes that are still
// under log repair.
bool Simulation::can_recover() {
  for (const auto& [id, node] : nodes_) {
    if (node.driver == nullptr) continue;
    const raft::ConfState& config = node.driver->configuration();
    const auto is_lost = [this](raft::NodeId voter) {
      return nodes_.at(voter).failed || (now_us_ > fault_us_ && nodes_.at(voter).repairing);
    };
    for (const auto* half : {&config.voters, &config.voters_outgoing}) {
      const auto failed = static_cast<size_t>(std::count_if(half->begin(), half->end(), is_lost));
      if (!half->empty() && failed > (half->size() - 1) / 2) return false;
    }
  }
  return true;
}

// Returns the time to send the slowest follower its missing entries, one message per round trip.
// The smallest flow control limits replicate more slowly than the clients propose, so the backlog
// can grow for the whole run.
uint64_t Simulation::catch_up_time_us(const Node& leader) const {
  const raft::Core& core = leader.driver->node().core();
  uint64_t backlog = 0;
  for (const auto& [id, progress] : core.tracker().progress()) {
    backlog = std::max(backlog, core.log().last_index() - progress.match());
  }
  const uint64_t entries_per_message =
      std::max<uint64_t>(1, environment_.options.max_append_bytes / environment_.payload_max);
  return backlog / entries_per_message * (2 * environment_.delay_us + environment_.sync_us);
}

// Returns true once a proposal has been made after healing, and the leader and all members that
// have not failed have applied the leader's whole log. Also checks that their states are equal.
bool Simulation::recovered() {
  if (final_proposal_ == 0) return false;
  const Node* leader = nullptr;
  for (const auto& [id, node] : nodes_) {
    if (node.driver == nullptr) continue;
    const raft::Core& core = node.driver->node().core();
    if (core.role() != raft::Role::kLeader) continue;
    if (leader == nullptr || core.term() > leader->driver->node().core().term()) leader = &node;
  }
  if (leader == nullptr) return false;
  const raft::Index applied = leader->driver->applied();
  if (applied < checker_.acknowledged() ||
      leader->driver->node().core().log().last_index() != applied) {
    return false;
  }
  for (const auto& [id, progress] : leader->driver->node().core().tracker().progress()) {
    const auto found = nodes_.find(id);
    if (found == nodes_.end() || found->second.failed) continue;
    const Node& node = found->second;
    if (node.driver == nullptr || node.driver->applied() != applied) return false;
    if (node.state_machine->encode() != leader->state_machine->encode()) {
      checker_.report_violation(absl::StrCat("nodes ", id, " and ", leader->id,
                                             " have the same applied index but different states"));
    }
  }
  return true;
}

std::string Simulation::describe_nodes() const {
  std::string text;
  for (const auto& [id, node] : nodes_) {
    absl::StrAppend(&text, text.empty() ? "" : "; ", "node ", id, " ");
    if (node.driver == nullptr) {
      absl::StrAppend(&text, node.failed ? "failed" : "is down");
      continue;
    }
    const raft::Core& core = node.driver->node().core();
    absl::StrAppend(&text, "term ", core.term(), " role ", static_cast<int>(core.role()),
                    " commit ", core.log().committed(), " last ", core.log().last_index(),
                    " applied ", node.driver->applied(), " ", core.tracker().config().to_string(),
                    " ", node.driver->abstention_reason());
  }
  return text;
}

}  // namespace bookstore::sim
