// Node start, crash and restart in Simulation, and the checks on the recovered state.
#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "tests/sim/simulation.h"

namespace bookstore::sim {
namespace {

using order_executor::RaftDriver;
using order_executor::RaftStorage;
using order_executor::SimulatedDisk;

constexpr uint64_t kTickUs = 50 * kMs;

}  // namespace

void Simulation::add_node(raft::NodeId id, bool is_initial_voter) {
  Node& node = nodes_[id];
  node.id = id;
  node.disk = std::make_unique<SimulatedDisk>(random_.next());
  node.random = std::make_unique<base::SeededRandom>(random_.next());
  const double off = environment_.clock_spread * static_cast<double>(random_.below(1'000)) / 1'000;
  node.tick_us = static_cast<uint64_t>(static_cast<double>(kTickUs) *
                                       (random_.below(2) == 0 ? 1 + off : 1 / (1 + off)));
  if (is_initial_voter) {
    raft::ConfState config;
    for (raft::NodeId voter = 1; voter <= environment_.initial_voters; ++voter) {
      config.voters.push_back(voter);
    }
    const absl::Status bootstrapped = RaftStorage::bootstrap(
        *node.disk, config, make_state_machine(environment_.state_machine)->encode());
    BOOKSTORE_CHECK(bootstrapped.ok(), bootstrapped.ToString());
  }
  start(node);
}

void Simulation::start(Node& node) {
  ++node.incarnation;
  node.state_machine = make_state_machine(environment_.state_machine);
  RaftDriver::Config config;
  config.raft = environment_.options;
  config.raft.id = node.id;
  config.log = {environment_.segment_size, environment_.retained_entries};
  config.snapshot_every = environment_.snapshot_every;
  config.chunk_bytes = environment_.chunk_bytes;
  config.resend_ticks = 6;
  config.transfer_timeout_ticks = 40;
  std::vector<std::string> notes;
  HashedStateMachine& state_machine = *node.state_machine;
  const bool orders = environment_.state_machine == StateMachineKind::kOrders;
  state_machine.on_applied = [this, &node, &state_machine, orders](raft::Index index,
                                                                   uint64_t number) {
    // The proposing node acknowledges the entry to its client.
    const auto by = proposed_by_.find(number);
    if (by != proposed_by_.end() && by->second == node.id) checker_.on_acknowledged(index);
    // The order state machine's hash covers its whole state, so it is checked every 64 entries.
    if (!orders || index % 64 == 0) checker_.on_applied(node.id, index, state_machine.hash());
  };
  auto driver = RaftDriver::start(*node.disk, config, state_machine, *node.random, notes);
  trace_.event(now_us_, "start", node.id, node.incarnation, driver.ok() ? 1 : 0);
  for (const std::string& note : notes) trace_.note(absl::StrCat(node.id, ": ", note));
  if (!driver.ok()) {
    const bool crashed = node.disk->crashed();
    node.disk->power_loss();
    if (crashed || !absl::IsDataLoss(driver.status())) return restart_later(node);
    if (!node.corrupted && !node.disk->write_fault_injected()) {
      checker_.report_violation(absl::StrCat(
          "node ", node.id,
          " cannot start although its disk is intact: ", std::string(driver.status().message())));
    }
    return fail_permanently(node, std::string(driver.status().message()));
  }
  node.driver = std::move(*driver);
  check_recovery(node);
  if (node.failed || !checker_.violation().empty()) return;
  node.repairing = node.driver->log().lost_after().has_value();
  // Recovery read the whole log and found it intact.
  if (!node.repairing) node.corrupted = false;
  schedule(random_.below(node.tick_us) + 1, EventKind::kTick, node.id);
  process_output(node);
}

// Checks that recovery restored everything that the disk had acknowledged, or detected the loss.
void Simulation::check_recovery(Node& node) {
  DurableModel found;
  found.load(node.driver->log().storage());
  const auto known = models_.find(node.id);
  if (known == models_.end()) {
    models_[node.id] = std::move(found);
    return;
  }
  const auto& lost_after = node.driver->log().lost_after();
  const bool disk_faulted = node.corrupted || node.disk->write_fault_injected();
  if (lost_after && !disk_faulted && !std::exchange(node.loss_recorded, false)) {
    return checker_.report_violation(
        absl::StrCat("node ", node.id, " reports log loss although its disk is intact"));
  }
  const raft::Index snapshot = node.driver->log().newest_snapshot()->last_included.index;
  if (!lost_after && !disk_faulted && snapshot < node.saved) {
    return checker_.report_violation(absl::StrCat("node ", node.id,
                                                  " starts from the snapshot of entry ", snapshot,
                                                  " but had saved that of ", node.saved));
  }
  const bool has_newest_snapshot = snapshot >= node.saved;
  node.saved = snapshot;
  const raft::Index until = lost_after.value_or(raft::kMaxIndex);
  std::string missing = known->second.missing_in(found, until, has_newest_snapshot);
  const auto unconfirmed = std::exchange(node.unconfirmed, std::nullopt);
  if (!missing.empty() && unconfirmed &&
      unconfirmed->missing_in(found, until, has_newest_snapshot).empty()) {
    missing.clear();
  }
  if (missing.empty()) {
    if (lost_after) return known->second.mark_corrupted(std::move(found));
    known->second = std::move(found);
    return;
  }
  const std::string violation =
      absl::StrCat("node ", node.id, " has lost ", missing, " without detecting it");
  if (!node.disk->write_fault_injected()) return checker_.report_violation(violation);
  // A node cannot detect a write that the disk acknowledged and dropped, so it counts as failed.
  node.driver.reset();
  fail_permanently(node, violation);
}

void Simulation::stop(Node& node, bool power_loss) {
  trace_.event(now_us_, "stop", node.id, power_loss ? 1 : 0);
  ++node.incarnation;
  ++outcome_.restarts;
  // A write in flight is interrupted at a random step.
  if (node.write != nullptr && node.driver != nullptr && !node.disk->crashed()) {
    node.unconfirmed = models_.at(node.id);
    node.unconfirmed->write(*node.write);
    node.disk->crash_after(random_.below(5));
    (void)node.driver->write(*node.write);
  }
  node.write = nullptr;
  node.save = nullptr;
  node.driver.reset();
  node.reads.clear();
  checker_.end_incarnation(node.id);
  // After a process crash, written data survives in the page cache. An interrupted disk operation
  // is always simulated as a power loss.
  if (power_loss || node.disk->crashed()) node.disk->power_loss();
}

void Simulation::fail_permanently(Node& node, const std::string& reason) {
  trace_.event(now_us_, "failed permanently", node.id);
  trace_.note(reason);
  node.failed = true;
  ++node.incarnation;
  node.write = nullptr;
  node.save = nullptr;
  node.driver.reset();
  checker_.end_incarnation(node.id);
}

void Simulation::restart_later(Node& node) {
  if (node.failed) return;
  ++node.incarnation;
  const uint64_t delay = healed_ ? 100 * kMs : (50 + random_.below(6'000)) * kMs;
  schedule(delay, EventKind::kRestart, node.id);
}

Simulation::Node* Simulation::pick(bool up) {
  std::vector<Node*> candidates;
  for (auto& [id, node] : nodes_) {
    if ((node.driver != nullptr) == up && !node.failed) candidates.push_back(&node);
  }
  return candidates.empty() ? nullptr : candidates[random_.below(candidates.size())];
}

Simulation::Node* Simulation::lowest_term_leader() {
  Node* leader = nullptr;
  for (auto& [id, node] : nodes_) {
    if (node.driver == nullptr) continue;
    const raft::Core& core = node.driver->node().core();
    if (core.role() != raft::Role::kLeader) continue;
    if (leader == nullptr || core.term() < leader->driver->node().core().term()) leader = &node;
  }
  return leader;
}

}  // namespace bookstore::sim
