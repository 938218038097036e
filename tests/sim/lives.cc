// Node start, crash and restart in Simulation, and the checks on the recovered state.
#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "tests/sim/simulation.h"

namespace bookstore::sim {
namespace {

using order_executor::GroupLog;
using order_executor::Member;
using order_executor::SimulatedDisk;

constexpr uint64_t kTickUs = 50 * kMs;

}  // namespace

void Simulation::add_node(raft::NodeId id, bool founder) {
  Node& node = nodes_[id];
  node.id = id;
  node.disk = std::make_unique<SimulatedDisk>(random_.next());
  node.random = std::make_unique<base::SeededRandom>(random_.next());
  const double off = environment_.clock_spread * static_cast<double>(random_.below(1'000)) / 1'000;
  node.tick_us = static_cast<uint64_t>(static_cast<double>(kTickUs) *
                                       (random_.below(2) == 0 ? 1 + off : 1 / (1 + off)));
  if (founder) {
    raft::ConfState config;
    for (raft::NodeId voter = 1; voter <= environment_.founders; ++voter) {
      config.voters.push_back(voter);
    }
    const absl::Status founded =
        GroupLog::found(*node.disk, config, make_machine(environment_.machine)->encode());
    BOOKSTORE_CHECK(founded.ok(), founded.ToString());
  }
  start(node);
}

void Simulation::start(Node& node) {
  ++node.life;
  node.machine = make_machine(environment_.machine);
  Member::Config config;
  config.raft = environment_.options;
  config.raft.id = node.id;
  config.log = {environment_.segment_size, environment_.kept_entries};
  config.snapshot_every = environment_.snapshot_every;
  config.chunk_bytes = environment_.chunk_bytes;
  config.resend_ticks = 6;
  config.silent_ticks = 40;
  std::vector<std::string> notes;
  JudgedMachine& machine = *node.machine;
  const bool orders = environment_.machine == MachineKind::kOrders;
  machine.on_applied = [this, &node, &machine, orders](raft::Index index, uint64_t number) {
    // The proposing node acknowledges the entry to its client.
    const auto by = proposed_by_.find(number);
    if (by != proposed_by_.end() && by->second == node.id) judge_.on_acknowledged(index);
    // The order state machine's hash covers its whole state, so it is checked every 64 entries.
    if (!orders || index % 64 == 0) judge_.on_applied(node.id, index, machine.hash());
  };
  auto member = Member::start(*node.disk, config, machine, *node.random, notes);
  trace_.event(now_us_, "start", node.id, node.life, member.ok() ? 1 : 0);
  for (const std::string& note : notes) trace_.note(absl::StrCat(node.id, ": ", note));
  if (!member.ok()) {
    const bool died = node.disk->died();
    node.disk->power_loss();
    if (died || !absl::IsDataLoss(member.status())) return restart_later(node);
    if (!node.damaged && !node.disk->has_lied()) {
      judge_.violated(absl::StrCat("node ", node.id,
                                   " cannot start although its disk is intact: ",
                                   std::string(member.status().message())));
    }
    return give_up(node, std::string(member.status().message()));
  }
  node.member = std::move(*member);
  judge_recovery(node);
  if (node.failed || !judge_.verdict().empty()) return;
  node.doubts = node.member->log().lost_after().has_value();
  // Recovery read the whole log and found it intact.
  if (!node.doubts) node.damaged = false;
  schedule(random_.below(node.tick_us) + 1, EventKind::kTick, node.id);
  settle(node);
}

// Checks that recovery restored everything that the disk had acknowledged, or detected the loss.
void Simulation::judge_recovery(Node& node) {
  DurableModel found;
  found.take(node.member->log().storage());
  const auto known = models_.find(node.id);
  if (known == models_.end()) {
    models_[node.id] = std::move(found);
    return;
  }
  const auto& lost_after = node.member->log().lost_after();
  const bool touched = node.damaged || node.disk->has_lied();
  if (lost_after && !touched && !std::exchange(node.loss_is_noted, false)) {
    return judge_.violated(
        absl::StrCat("node ", node.id, " reports log loss although its disk is intact"));
  }
  const raft::Index snapshot = node.member->log().newest_snapshot()->at.index;
  if (!lost_after && !touched && snapshot < node.saved) {
    return judge_.violated(absl::StrCat("node ", node.id, " starts from the snapshot of entry ",
                                        snapshot, " but had saved that of ", node.saved));
  }
  const bool newest_is_there = snapshot >= node.saved;
  node.saved = snapshot;
  const raft::Index until = lost_after.value_or(raft::kEveryIndex);
  std::string missing = known->second.missing_in(found, until, newest_is_there);
  const auto unconfirmed = std::exchange(node.unconfirmed, std::nullopt);
  if (!missing.empty() && unconfirmed &&
      unconfirmed->missing_in(found, until, newest_is_there).empty()) {
    missing.clear();
  }
  if (missing.empty()) {
    if (lost_after) return known->second.damaged(std::move(found));
    known->second = std::move(found);
    return;
  }
  const std::string what =
      absl::StrCat("node ", node.id, " has lost ", missing, " without detecting it");
  if (!node.disk->has_lied()) return judge_.violated(what);
  // A node cannot detect a write that the disk acknowledged and dropped, so it counts as failed.
  node.member.reset();
  give_up(node, what);
}

void Simulation::stop(Node& node, bool power_loss) {
  trace_.event(now_us_, "stop", node.id, power_loss ? 1 : 0);
  ++node.life;
  ++outcome_.restarts;
  // A write in flight is interrupted at a random step.
  if (node.write != nullptr && node.member != nullptr && !node.disk->died()) {
    node.unconfirmed = models_.at(node.id);
    node.unconfirmed->write(*node.write);
    node.disk->die_after(random_.below(5));
    (void)node.member->write(*node.write);
  }
  node.write = nullptr;
  node.save = nullptr;
  node.member.reset();
  node.reads.clear();
  judge_.forget_life(node.id);
  // After a process crash, written data survives in the page cache. An interrupted disk operation
  // is always simulated as a power loss.
  if (power_loss || node.disk->died()) node.disk->power_loss();
}

void Simulation::give_up(Node& node, const std::string& why) {
  trace_.event(now_us_, "failed permanently", node.id);
  trace_.note(why);
  node.failed = true;
  ++node.life;
  node.write = nullptr;
  node.save = nullptr;
  node.member.reset();
  judge_.forget_life(node.id);
}

void Simulation::restart_later(Node& node) {
  if (node.failed) return;
  ++node.life;
  const uint64_t delay = healed_ ? 100 * kMs : (50 + random_.below(6'000)) * kMs;
  schedule(delay, EventKind::kRestart, node.id);
}

Simulation::Node* Simulation::pick(bool up) {
  std::vector<Node*> some;
  for (auto& [id, node] : nodes_) {
    if ((node.member != nullptr) == up && !node.failed) some.push_back(&node);
  }
  return some.empty() ? nullptr : some[random_.below(some.size())];
}

Simulation::Node* Simulation::believed_leader() {
  Node* leader = nullptr;
  for (auto& [id, node] : nodes_) {
    if (node.member == nullptr) continue;
    const raft::Core& core = node.member->node().core();
    if (core.role() != raft::Role::kLeader) continue;
    if (leader == nullptr || core.term() < leader->member->node().core().term()) leader = &node;
  }
  return leader;
}

}  // namespace bookstore::sim
