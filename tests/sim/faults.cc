// Fault injection for Simulation.
#include <algorithm>

#include "absl/strings/str_cat.h"
#include "tests/sim/simulation.h"

namespace bookstore::sim {
namespace {

using order_executor::SimulatedDisk;

}  // namespace

void Simulation::inject(Fault fault) {
  if (healed_) return;
  schedule(spread(environment_.fault_every_us[static_cast<size_t>(fault)]), EventKind::kFault, 0, 0,
           static_cast<uint32_t>(fault));
  trace_.event(now_us_, name_of(fault));
  ++outcome_.faults[static_cast<size_t>(fault)];
  apply_fault(fault);
}

void Simulation::apply_fault(Fault fault) {
  if (fault == Fault::kPartition) return partition();
  if (fault == Fault::kMembershipChange) return change_members();
  if (fault == Fault::kBitFlip) return flip_bit();
  if (fault == Fault::kWriteFault) return inject_write_fault();
  Node* node = pick(true);
  if (node == nullptr) return;
  const raft::NodeId other = 1 + random_.below(environment_.node_count);
  const uint64_t until = now_us_ + (100 + random_.below(6'000)) * kMs;
  trace_.event(now_us_, "fault target", node->id, other, until);
  switch (fault) {
    case Fault::kCrash:
      stop(*node, true);
      return restart_later(*node);
    case Fault::kCrashInWrite:
      node->crash_in_write = true;
      return;
    case Fault::kProcessCrash:
      stop(*node, false);
      return restart_later(*node);
    case Fault::kPause:
      node->paused_until = until;
      return;
    case Fault::kOneWayLink:
      links_[{node->id, other}].cut_until = until;
      return;
    case Fault::kClog:
      links_[{node->id, other}].clogged_until = until;
      return;
    case Fault::kSlowDisk:
      node->slow_until = until;
      return;
    case Fault::kSyncError:
      node->fail_sync = true;
      return;
    case Fault::kFullDisk:
      node->disk->set_no_space(random_.below(3) != 0);
      return;
    case Fault::kTransfer:
      node->driver->transfer_leadership(other);
      return process_output(*node);
    case Fault::kUnreachable:
      node->driver->report_unreachable(other);
      return process_output(*node);
    case Fault::kClockStep:
      node->tick_us =
          static_cast<uint64_t>(static_cast<double>(50 * kMs) *
                                (0.5 + static_cast<double>(random_.below(1'500)) / 1'000));
      return;
    default:
      return;
  }
}

// Splits the nodes into two sides, in both directions or in one. Sometimes a bridge node stays
// connected to both sides.
void Simulation::partition() {
  const uint64_t until = now_us_ + (200 + random_.below(8'000)) * kMs;
  uint64_t side = random_.next();
  const Node* leader = lowest_term_leader();
  // The hardest case is an isolated leader that has not stepped down yet.
  if (leader != nullptr && random_.below(3) == 0) side = uint64_t{1} << leader->id;
  const raft::NodeId bridge = random_.below(environment_.node_count * 2);
  const bool one_way = random_.below(4) == 0;
  for (const auto& [a, node_a] : nodes_) {
    for (const auto& [b, node_b] : nodes_) {
      if (a == bridge || b == bridge) continue;
      const bool apart = ((side >> a) & 1) != ((side >> b) & 1);
      if (apart && (!one_way || ((side >> a) & 1) != 0)) links_[{a, b}].cut_until = until;
    }
  }
}

// Returns true if `id` may become a voter. A node without entries may not, because it would abstain
// from elections (order_executor/replication/membership.h).
static bool has_entries(const raft::Core& core, raft::NodeId id) {
  if (core.tracker().config().voters.contains(id)) return true;
  const auto& progress = core.tracker().progress();
  const auto found = progress.find(id);
  return found != progress.end() && found->second.match() > 0;
}

void Simulation::change_members() {
  Node* node = pick(true);
  if (node == nullptr) return;
  // Shrinking the cluster while a replica is corrupt could make that replica necessary for a
  // quorum.
  for (const auto& [id, other] : nodes_) {
    if (other.corrupted || other.repairing) return;
  }
  raft::ConfChange change;
  change.transition = static_cast<raft::Transition>(random_.below(3));
  const uint64_t count = random_.below(4);  // An empty change leaves a joint configuration.
  for (uint64_t i = 0; i < count; ++i) {
    const raft::NodeId id = 1 + random_.below(environment_.node_count);
    constexpr raft::ConfChangeKind kKinds[] = {
        raft::ConfChangeKind::kAddVoter, raft::ConfChangeKind::kAddVoter,
        raft::ConfChangeKind::kRemove, raft::ConfChangeKind::kAddLearner};
    raft::ConfChangeKind kind = kKinds[random_.below(4)];
    if (nodes_.at(id).failed) kind = raft::ConfChangeKind::kRemove;
    if (kind == raft::ConfChangeKind::kAddVoter && !has_entries(node->driver->node().core(), id)) {
      kind = raft::ConfChangeKind::kAddLearner;
    }
    change.changes.push_back({kind, id});
  }
  const auto result = node->driver->propose_conf_change(change);
  trace_.event(now_us_, "change", node->id, count, static_cast<uint64_t>(result));
  process_output(*node);
}

// Returns true if every configuration that any node has applied keeps its quorum after one more
// replica is lost. A corrupt replica counts as lost until it is repaired.
bool Simulation::may_lose_another() const {
  const auto lost = [this](raft::NodeId id) {
    const auto found = nodes_.find(id);
    if (found == nodes_.end()) return true;
    const Node& node = found->second;
    return node.failed || node.corrupted || node.repairing || node.disk->write_fault_injected();
  };
  for (const auto& [id, node] : nodes_) {
    const raft::ConfState& config = node.configuration;
    for (const auto* half : {&config.voters, &config.voters_outgoing}) {
      const auto lost_count = static_cast<size_t>(std::count_if(half->begin(), half->end(), lost));
      if (!half->empty() && lost_count + 1 > (half->size() - 1) / 2) return false;
    }
  }
  return true;
}

void Simulation::flip_bit() {
  Node* node = pick(random_.below(2) == 0);
  if (node == nullptr || node->corrupted || !may_lose_another()) return;
  if (node->driver != nullptr) stop(*node, true);
  const auto names = node->disk->list();
  std::vector<std::string> logs;
  for (const std::string& name : *names) {
    if (name.starts_with("wal-0") || name.starts_with("snapshot") || name.starts_with("promise")) {
      logs.push_back(name);
    }
  }
  if (!logs.empty()) {
    const std::string& name = logs[random_.below(logs.size())];
    const std::string contents = node->disk->contents(name);
    const size_t end = contents.find_last_not_of('\0') + 1;
    for (uint64_t flips = 1 + random_.below(3); flips > 0 && end > 0; --flips) {
      // Half of the flips hit recently written data.
      const uint64_t at = random_.below(2) == 0
                              ? random_.below(end)
                              : end - 1 - random_.below(std::min<size_t>(end, 400));
      node->disk->flip_bit(name, at);
      trace_.event(now_us_, "flip", node->id, at, flips);
    }
    trace_.note(absl::StrCat("in ", name, " of node ", node->id));
    node->corrupted = true;
  }
  restart_later(*node);
}

void Simulation::inject_write_fault() {
  Node* node = pick(true);
  if (node == nullptr || node->disk->write_fault_injected() || !may_lose_another()) return;
  node->disk->inject_write_fault(random_.below(2) == 0 ? SimulatedDisk::WriteFault::kLost
                                                       : SimulatedDisk::WriteFault::kMisdirected);
  trace_.event(now_us_, "write fault", node->id);
  node->corrupted = true;
}

}  // namespace bookstore::sim
