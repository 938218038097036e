// The event loop of Simulation, which handles events in the order of simulated time.
#include "tests/sim/simulation.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "order_executor/transport/peer_message.h"
#include "raft/describe.h"

namespace bookstore::sim {
namespace {

using order_executor::RaftDriver;

constexpr uint64_t kEventsMax = 4'000'000;
constexpr uint64_t kRecoveryUs = 90'000 * kMs;

}  // namespace

Simulation::Simulation(uint64_t seed, uint64_t fault_us, bool keep_text)
    : random_(seed),
      environment_(draw_environment(random_)),
      fault_us_(fault_us),
      trace_(keep_text) {
  trace_.note(environment_.to_string());
  for (raft::NodeId id = 1; id <= environment_.node_count; ++id) {
    add_node(id, id <= environment_.initial_voters);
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
  while (!events_.empty() && checker_.violation().empty()) {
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
    if (trace_.events() > kEventsMax) checker_.report_violation("message storm: too many events");
    if (healed_ && event.kind == EventKind::kTick && recovered()) break;
    if (now_us_ > fault_us_ + kRecoveryUs + catch_up_us_) {
      outcome_.halted = !can_recover();
      if (outcome_.halted) break;
      checker_.report_violation(absl::StrCat("no recovery: ", describe_nodes()));
    }
  }
  outcome_.violation = checker_.violation();
  outcome_.trace_hash = trace_.hash();
  outcome_.events = trace_.events();
  outcome_.acknowledged = checker_.acknowledged();
  outcome_.committed = checker_.committed();
  outcome_.elections = checker_.elections();
  for (const auto& [id, node] : nodes_) outcome_.failed += node.failed ? 1 : 0;
  if (!outcome_.violation.empty()) trace_.note(outcome_.violation);
  return outcome_;
}

void Simulation::schedule(uint64_t delay_us, EventKind kind, raft::NodeId node, raft::NodeId from,
                          uint32_t peer_message) {
  const uint64_t incarnation = node == 0 ? 0 : nodes_.at(node).incarnation;
  events_.push({now_us_ + delay_us, sequence_++, kind, node, incarnation, from, peer_message});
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
  if (event.kind == EventKind::kFault) return inject(static_cast<Fault>(event.payload));
  Node& node = nodes_.at(event.node);
  if (event.kind == EventKind::kRestart) {
    if (node.driver == nullptr && !node.failed && event.incarnation == node.incarnation)
      start(node);
    return;
  }
  std::string bytes;
  if (event.kind == EventKind::kMessage) {
    bytes = std::move(messages_[event.payload]);
    free_message_slots_.push_back(event.payload);
  } else if (event.incarnation != node.incarnation) {
    return;
  }
  if (node.driver == nullptr) return;
  if (now_us_ < node.paused_until) {
    // Postpone the event until the pause ends. The node's own clock does not advance meanwhile.
    if (event.kind == EventKind::kMessage) {
      free_message_slots_.pop_back();
      messages_[event.payload] = std::move(bytes);
    }
    return schedule(node.paused_until - now_us_, event.kind, event.node, event.from, event.payload);
  }
  switch (event.kind) {
    case EventKind::kTick:
      return handle_tick(node);
    case EventKind::kMessage:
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
  node.driver->tick();
  schedule(node.tick_us, EventKind::kTick, node.id);
  process_output(node);
}

void Simulation::deliver(Node& node, raft::NodeId from, const std::string& bytes) {
  auto content = order_executor::decode_peer_message(bytes);
  trace_.event(now_us_, "deliver", node.id, from, static_cast<uint64_t>(bytes[0]), bytes.size());
  const auto* message = content ? std::get_if<raft::Message>(&*content) : nullptr;
  if (message != nullptr && trace_.keeps_text()) trace_.note(raft::describe(*message));
  if (!content) return;  // The checksum detected corruption in transit.
  const raft::StepResult result = node.driver->receive(from, std::move(*content));
  // A node that loses entries in this workload either repairs its log or fails permanently.
  if (result == raft::StepResult::kLogInconsistent || result == raft::StepResult::kSecondLeader) {
    checker_.report_violation(absl::StrCat("node ", node.id, ": ", raft::name_of(result)));
  }
  process_output(node);
}

void Simulation::propose() {
  schedule(spread(environment_.proposal_every_us), EventKind::kPropose, 0);
  Node* node = random_.below(2) == 0 ? lowest_term_leader() : nullptr;
  if (node == nullptr) node = pick(true);
  // After the final proposal, propose nothing more so that the cluster becomes quiescent.
  if (node == nullptr || now_us_ < node->paused_until || final_proposal_ != 0) return;
  const uint64_t number = ++proposals_;
  const std::string entry = make_entry(environment_.state_machine, number, now_us_ / kMs,
                                       random_.below(environment_.payload_max + 1), random_);
  const auto result = node->driver->propose(entry);
  trace_.event(now_us_, "propose", node->id, number, static_cast<uint64_t>(result));
  proposed_by_[number] = node->id;
  if (healed_ && final_proposal_ == 0 && result == raft::StepResult::kOk &&
      now_us_ > fault_us_ + 30'000 * kMs) {
    final_proposal_ = number;
    catch_up_us_ = catch_up_time_us(*node);
  }
  process_output(*node);
}

void Simulation::read() {
  schedule(spread(environment_.read_every_us), EventKind::kRead, 0);
  Node* node = random_.below(2) == 0 ? lowest_term_leader() : nullptr;
  if (node == nullptr) node = pick(true);
  if (node == nullptr || now_us_ < node->paused_until) return;
  const std::string context = absl::StrCat("read ", sequence_);
  node->reads[context] = checker_.min_read_index();
  const auto result = node->driver->read_index(context);
  trace_.event(now_us_, "read", node->id, static_cast<uint64_t>(result));
  process_output(*node);
}

void Simulation::process_output(Node& node) {
  checker_.after_step(*node.driver, models_);
  node.configuration = node.driver->configuration();
  const raft::Core& core = node.driver->node().core();
  trace_.event(now_us_, "step", node.id, core.term(), core.log().committed(),
               static_cast<uint64_t>(core.role()));
  for (const PeerMessage& peer_message : node.driver->take_messages()) {
    checker_.on_send(core, peer_message, models_.at(node.id));
    send(node, peer_message);
  }
  for (const raft::ReadState& read : node.driver->take_reads()) {
    const auto begun = node.reads.find(std::string(read.context.bytes()));
    if (begun == node.reads.end()) continue;
    checker_.on_read(node.id, begun->second, read.index);
    ++outcome_.reads;
    node.reads.erase(begun);
  }
  if (node.repairing && !core.log_repair().has_value()) {
    ++outcome_.repairs;
    node.corrupted = false;
    // Uncommitted entries that the node held before the corruption are no longer expected.
    DurableModel now;
    now.load(node.driver->log().storage());
    checker_.on_repaired(node.id, models_.at(node.id), now);
    models_.at(node.id) = std::move(now);
  }
  node.repairing = core.log_repair().has_value();
  node.loss_recorded = node.driver->log().lost_after().has_value();
  if (node.write == nullptr) {
    node.write = node.driver->next_write();
    if (node.write != nullptr) {
      const bool slow = now_us_ < node.slow_until;
      const uint64_t duration_us = slow ? random_.below(5'000 * kMs) : spread(environment_.sync_us);
      schedule(duration_us, EventKind::kWritten, node.id);
    }
  }
  if (node.save == nullptr) {
    node.save = node.driver->next_save();
    if (node.save != nullptr)
      schedule(spread(environment_.sync_us * 4), EventKind::kSaved, node.id);
  }
}

void Simulation::send(Node& from, const PeerMessage& peer_message) {
  const auto to = nodes_.find(peer_message.to);
  if (to == nodes_.end()) return;
  const Link& link = links_[{from.id, peer_message.to}];
  if (now_us_ < link.cut_until || (!healed_ && chance(environment_.loss))) return;
  std::string bytes = order_executor::encode_peer_message(peer_message.content);
  if (peer_message.content.index() == 1 && !healed_ && chance(environment_.chunk_corruption)) {
    bytes[1 + random_.below(bytes.size() - 1)] ^= static_cast<char>(1 << random_.below(8));
  }
  for (int copies = !healed_ && chance(environment_.duplication) ? 2 : 1; copies > 0; --copies) {
    uint64_t delay = spread(environment_.delay_us);
    if (!healed_ && chance(environment_.tail)) delay *= 10 + random_.below(90);
    if (now_us_ < link.clogged_until) delay += link.clogged_until - now_us_;
    uint32_t slot = static_cast<uint32_t>(messages_.size());
    if (free_message_slots_.empty()) {
      messages_.push_back(bytes);
    } else {
      slot = free_message_slots_.back();
      free_message_slots_.pop_back();
      messages_[slot] = bytes;
    }
    schedule(delay, EventKind::kMessage, peer_message.to, from.id, slot);
  }
}

void Simulation::finish_write(Node& node) {
  if (node.fail_sync) node.disk->fail_next_sync();
  node.fail_sync = false;
  if (std::exchange(node.crash_in_write, false)) node.disk->crash_after(random_.below(6));
  node.unconfirmed = models_.at(node.id);
  node.unconfirmed->write(*node.write);
  const absl::Status status = node.driver->write(*node.write);
  trace_.event(now_us_, "written", node.id, status.ok() ? 1 : 0, node.write->appends.size());
  if (node.disk->crashed()) return stop(node, true), restart_later(node);
  if (status.ok()) {
    checker_.on_durable(node.id, *node.write, models_.at(node.id), *node.unconfirmed);
    models_.at(node.id) = *std::exchange(node.unconfirmed, std::nullopt);
  }
  const auto write = std::exchange(node.write, nullptr);
  node.driver->written(*write, status);
  if (!node.driver->health().ok()) {
    // The failed write may or may not be on disk; the model treats it as unacknowledged.
    node.write = nullptr;
    trace_.note(std::string(node.driver->health().message()));
    stop(node, chance(0.5));
    return restart_later(node);
  }
  for (const raft::Message& append : write->appends) {
    if (append.snapshot == nullptr) continue;
    ++outcome_.snapshots;
    node.saved = std::max(node.saved, append.snapshot->last_included.index);
  }
  process_output(node);
}

void Simulation::finish_save(Node& node) {
  const raft::SnapshotPtr snapshot = std::exchange(node.save, nullptr);
  const absl::Status status = node.driver->save(*snapshot);
  trace_.event(now_us_, "saved", node.id, snapshot->last_included.index, status.ok() ? 1 : 0);
  if (node.disk->crashed()) return stop(node, true), restart_later(node);
  if (status.ok()) node.saved = std::max(node.saved, snapshot->last_included.index);
  node.driver->saved(snapshot, status);
  models_.at(node.id).compact(node.driver->log().storage().first_index() - 1);
  process_output(node);
}

}  // namespace bookstore::sim
