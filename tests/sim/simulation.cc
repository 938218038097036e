// The event loop of Simulation, which handles events in the order of simulated time.
#include "tests/sim/simulation.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "order_executor/transport/peer_message.h"
#include "raft/describe.h"

namespace bookstore::sim {
namespace {

using order_executor::Member;

constexpr uint64_t kEventsMax = 4'000'000;
constexpr uint64_t kRecoveryUs = 90'000 * kMs;

}  // namespace

Simulation::Simulation(uint64_t seed, uint64_t fault_us, bool keep_text)
    : random_(seed),
      environment_(draw_environment(random_)),
      fault_us_(fault_us),
      trace_(keep_text) {
  trace_.note(environment_.to_string());
  for (raft::NodeId id = 1; id <= environment_.universe; ++id) {
    add_node(id, id <= environment_.founders);
  }
  schedule(spread(environment_.proposal_every_us), EventKind::kPropose, 0);
  schedule(spread(environment_.read_every_us), EventKind::kRead, 0);
  for (int i = 0; i < kFaults; ++i) {
    if (environment_.fault_every_us[i] == 0) continue;
    schedule(spread(environment_.fault_every_us[i]), EventKind::kFault, 0, 0,
             static_cast<uint32_t>(i));
  }
}

Simulation::~Simulation() = default;

Outcome Simulation::run() {
  const uint64_t end_us = fault_us_ + kRecoveryUs;
  while (!events_.empty() && judge_.verdict().empty()) {
    const Event event = events_.top();
    events_.pop();
    if (!healed_ && event.at_us >= fault_us_) {
      now_us_ = fault_us_;
      heal();
      if (!can_recover()) {
        outcome_.halted = true;
        break;
      }
    }
    now_us_ = event.at_us;
    handle(event);
    // A run normally has a few hundred thousand events. Many more indicate an endless message loop.
    if (trace_.events() > kEventsMax) judge_.violated("message storm: too many events");
    if (healed_ && event.kind == EventKind::kTick && recovered()) break;
    if (now_us_ > end_us) {
      outcome_.halted = !can_recover();
      if (outcome_.halted) break;
      judge_.violated(absl::StrCat("no recovery: ", stuck()));
    }
  }
  outcome_.violation = judge_.verdict();
  outcome_.trace_hash = trace_.hash();
  outcome_.events = trace_.events();
  outcome_.acknowledged = judge_.acknowledged();
  outcome_.committed = judge_.committed();
  outcome_.elections = judge_.elections();
  for (const auto& [id, node] : nodes_) outcome_.failed += node.failed ? 1 : 0;
  if (!outcome_.violation.empty()) trace_.note(outcome_.violation);
  return outcome_;
}

void Simulation::schedule(uint64_t delay_us, EventKind kind, raft::NodeId node, raft::NodeId from,
                          uint32_t letter) {
  const uint64_t life = node == 0 ? 0 : nodes_.at(node).life;
  events_.push({now_us_ + delay_us, sequence_++, kind, node, life, from, letter});
}

bool Simulation::chance(double probability) {
  return probability > 0 &&
         static_cast<double>(random_.next() >> 11) < probability * static_cast<double>(1ull << 53);
}

uint64_t Simulation::spread(uint64_t mean_us) {
  return mean_us / 2 + random_.below(mean_us + 1);
}

void Simulation::handle(const Event& event) {
  if (event.kind == EventKind::kPropose) return propose();
  if (event.kind == EventKind::kRead) return read();
  if (event.kind == EventKind::kFault) return inject(static_cast<Fault>(event.letter));
  Node& node = nodes_.at(event.node);
  if (event.kind == EventKind::kRestart) {
    if (node.member == nullptr && !node.failed && event.life == node.life) start(node);
    return;
  }
  std::string bytes;
  if (event.kind == EventKind::kLetter) {
    bytes = std::move(letters_[event.letter]);
    free_letters_.push_back(event.letter);
  } else if (event.life != node.life) {
    return;
  }
  if (node.member == nullptr) return;
  if (now_us_ < node.paused_until) {
    // Postpone the event until the pause ends. The node's own clock does not advance meanwhile.
    if (event.kind == EventKind::kLetter) {
      free_letters_.pop_back();
      letters_[event.letter] = std::move(bytes);
    }
    return schedule(node.paused_until - now_us_, event.kind, event.node, event.from, event.letter);
  }
  switch (event.kind) {
    case EventKind::kTick:
      return handle_tick(node);
    case EventKind::kLetter:
      return deliver(node, event.from, bytes);
    case EventKind::kWritten:
      return finish_write(node);
    case EventKind::kSaved:
      return finish_save(node);
    default:
      return;
  }
}

void Simulation::handle_tick(Node& node) {
  node.member->tick();
  schedule(node.tick_us, EventKind::kTick, node.id);
  settle(node);
}

void Simulation::deliver(Node& node, raft::NodeId from, const std::string& bytes) {
  auto content = order_executor::decode_letter(bytes);
  trace_.event(now_us_, "deliver", node.id, from, static_cast<uint64_t>(bytes[0]), bytes.size());
  const auto* message = content ? std::get_if<raft::Message>(&*content) : nullptr;
  if (message != nullptr && trace_.keeps_text()) trace_.note(raft::describe(*message));
  if (!content) return;  // The checksum detected corruption in transit.
  (void)node.member->receive(from, std::move(*content));
  settle(node);
}

void Simulation::propose() {
  schedule(spread(environment_.proposal_every_us), EventKind::kPropose, 0);
  Node* node = random_.below(2) == 0 ? believed_leader() : nullptr;
  if (node == nullptr) node = pick(true);
  // After the final proposal, propose nothing more so that the cluster becomes quiescent.
  if (node == nullptr || now_us_ < node->paused_until || final_proposal_ != 0) return;
  const uint64_t number = ++proposals_;
  const std::string entry = make_entry(environment_.machine, number, now_us_ / kMs,
                                       random_.below(environment_.payload_max + 1), random_);
  const auto result = node->member->propose(entry);
  trace_.event(now_us_, "propose", node->id, number, static_cast<uint64_t>(result));
  proposed_by_[number] = node->id;
  if (healed_ && final_proposal_ == 0 && result == raft::StepResult::kOk &&
      now_us_ > fault_us_ + 30'000 * kMs) {
    final_proposal_ = number;
  }
  settle(*node);
}

void Simulation::read() {
  schedule(spread(environment_.read_every_us), EventKind::kRead, 0);
  Node* node = random_.below(2) == 0 ? believed_leader() : nullptr;
  if (node == nullptr) node = pick(true);
  if (node == nullptr || now_us_ < node->paused_until) return;
  const std::string context = absl::StrCat("read ", sequence_);
  node->reads[context] = judge_.must_see();
  const auto result = node->member->read_index(context);
  trace_.event(now_us_, "read", node->id, static_cast<uint64_t>(result));
  settle(*node);
}

void Simulation::settle(Node& node) {
  judge_.after_step(*node.member, models_);
  node.configuration = node.member->configuration();
  const raft::Core& core = node.member->node().core();
  trace_.event(now_us_, "step", node.id, core.term(), core.log().committed(),
               static_cast<uint64_t>(core.role()));
  for (const Letter& letter : node.member->take_letters()) {
    judge_.on_send(core, letter, models_.at(node.id));
    send(node, letter);
  }
  for (const raft::ReadState& read : node.member->take_reads()) {
    const auto begun = node.reads.find(std::string(read.context.bytes()));
    if (begun == node.reads.end()) continue;
    judge_.on_read(node.id, begun->second, read.index);
    ++outcome_.reads;
    node.reads.erase(begun);
  }
  if (node.doubts && !core.doubt().has_value()) {
    ++outcome_.repairs;
    node.damaged = false;
    // Uncommitted entries that the node held before the corruption are no longer expected.
    DurableModel now;
    now.take(node.member->log().storage());
    judge_.on_repaired(node.id, models_.at(node.id), now);
    models_.at(node.id) = std::move(now);
  }
  node.doubts = core.doubt().has_value();
  node.loss_is_noted = node.member->log().lost_after().has_value();
  if (node.write == nullptr) {
    node.write = node.member->next_write();
    if (node.write != nullptr) {
      const bool slow = now_us_ < node.slow_until;
      const uint64_t takes = slow ? random_.below(5'000 * kMs) : spread(environment_.sync_us);
      schedule(takes, EventKind::kWritten, node.id);
    }
  }
  if (node.save == nullptr) {
    node.save = node.member->next_save();
    if (node.save != nullptr)
      schedule(spread(environment_.sync_us * 4), EventKind::kSaved, node.id);
  }
}

void Simulation::send(Node& from, const Letter& letter) {
  const auto to = nodes_.find(letter.to);
  if (to == nodes_.end()) return;
  const Link& link = links_[{from.id, letter.to}];
  if (now_us_ < link.cut_until || (!healed_ && chance(environment_.loss))) return;
  std::string bytes = order_executor::encode_letter(letter.content);
  if (letter.content.index() == 1 && !healed_ && chance(environment_.chunk_corruption)) {
    bytes[1 + random_.below(bytes.size() - 1)] ^= static_cast<char>(1 << random_.below(8));
  }
  for (int copies = !healed_ && chance(environment_.duplication) ? 2 : 1; copies > 0; --copies) {
    uint64_t delay = spread(environment_.delay_us);
    if (!healed_ && chance(environment_.tail)) delay *= 10 + random_.below(90);
    if (now_us_ < link.clogged_until) delay += link.clogged_until - now_us_;
    uint32_t place = static_cast<uint32_t>(letters_.size());
    if (free_letters_.empty()) {
      letters_.push_back(bytes);
    } else {
      place = free_letters_.back();
      free_letters_.pop_back();
      letters_[place] = bytes;
    }
    schedule(delay, EventKind::kLetter, letter.to, from.id, place);
  }
}

void Simulation::finish_write(Node& node) {
  if (node.fail_sync) node.disk->fail_next_sync();
  node.fail_sync = false;
  if (std::exchange(node.die_in_write, false)) node.disk->die_after(random_.below(6));
  node.unconfirmed = models_.at(node.id);
  node.unconfirmed->write(*node.write);
  const absl::Status status = node.member->write(*node.write);
  trace_.event(now_us_, "written", node.id, status.ok() ? 1 : 0, node.write->appends.size());
  if (node.disk->died()) return stop(node, true), restart_later(node);
  if (status.ok()) {
    judge_.on_durable(node.id, *node.write, models_.at(node.id), *node.unconfirmed);
    models_.at(node.id) = *std::exchange(node.unconfirmed, std::nullopt);
  }
  const auto write = std::exchange(node.write, nullptr);
  node.member->written(*write, status);
  if (!node.member->health().ok()) {
    // The failed write may or may not be on disk; the model treats it as unacknowledged.
    node.write = nullptr;
    trace_.note(std::string(node.member->health().message()));
    stop(node, chance(0.5));
    return restart_later(node);
  }
  for (const raft::Message& append : write->appends) {
    if (append.snapshot == nullptr) continue;
    ++outcome_.snapshots;
    node.saved = std::max(node.saved, append.snapshot->at.index);
  }
  settle(node);
}

void Simulation::finish_save(Node& node) {
  const raft::SnapshotPtr snapshot = std::exchange(node.save, nullptr);
  const absl::Status status = node.member->save(*snapshot);
  trace_.event(now_us_, "saved", node.id, snapshot->at.index, status.ok() ? 1 : 0);
  if (node.disk->died()) return stop(node, true), restart_later(node);
  if (status.ok()) node.saved = std::max(node.saved, snapshot->at.index);
  node.member->saved(snapshot, status);
  models_.at(node.id).compact(node.member->log().storage().first_index() - 1);
  settle(node);
}

}  // namespace bookstore::sim
