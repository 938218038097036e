// The event loop, node lifecycle and fault injection of ShopSimulation.
#include "tests/sim/shop.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/check.h"

namespace bookstore::sim {
namespace {

using order_executor::OrderStateMachine;
using order_executor::RaftStorage;
using order_executor::SimulatedDisk;
using order_executor::Transition;

constexpr uint64_t kShopTickUs = 50 * kMs;
constexpr uint64_t kQuiescenceTimeoutUs =
    120 * kSecond;  // Time allowed to become quiescent after healing.

}  // namespace

ShopSimulation::Conditions ShopSimulation::draw(base::Random& random) {
  Conditions drawn;
  for (int i = 0; i <= static_cast<int>(ShopFault::kParticipantDown); ++i) {
    if (random.below(2) == 0) drawn.faults.push_back(static_cast<ShopFault>(i));
  }
  if (drawn.faults.empty()) drawn.faults.push_back(ShopFault::kPowerLoss);
  drawn.fault_every_us = (500 + random.below(2'000)) * kMs;
  drawn.shopper_every_us = (60 + random.below(240)) * kMs;
  drawn.burst_percent = random.below(3) == 0 ? 0 : 1 + random.below(3);
  drawn.lost_percent = random.below(3) == 0 ? 0 : random.below(15);
  drawn.snapshot_every = 20 + random.below(150);
  drawn.queue.executing_capacity = static_cast<uint32_t>(2 + random.below(12));
  return drawn;
}

ShopSimulation::ShopSimulation(uint64_t seed, uint64_t fault_us, bool keep_text)
    : random_(seed),
      conditions_(draw(random_)),
      fault_us_(fault_us),
      trace_(keep_text),
      participants_({{"rare", 40}, {"common", 1'000'000}}) {
  constexpr raft::NodeId kSizes[] = {1, 3, 3, 3, 5};
  const raft::NodeId size = kSizes[random_.below(5)];
  raft::ConfState cluster;
  for (raft::NodeId id = 1; id <= size; ++id) cluster.voters.push_back(id);
  for (const raft::NodeId id : cluster.voters) {
    Node& node = nodes_[id];
    node.id = id;
    node.disk = std::make_unique<SimulatedDisk>(random_.next());
    node.random = std::make_unique<base::SeededRandom>(random_.next());
    // Every third seed starts on the oldest format and performs a rolling upgrade.
    if (seed % 3 == 0) node.max_writable_format = order_executor::kOldestFormat;
    const absl::Status bootstrapped = RaftStorage::bootstrap(
        *node.disk, cluster, OrderStateMachine(node.max_writable_format).encode());
    BOOKSTORE_CHECK(bootstrapped.ok(), bootstrapped.ToString());
    start(node);
  }
  schedule(conditions_.shopper_every_us, [this] { generate_orders(); });
  schedule(conditions_.fault_every_us, [this] { inject_fault(); });
  schedule(kSecond, [this] { run_operator(); });
}

Outcome ShopSimulation::run() {
  while (outcome_.violation.empty() && !events_.empty()) {
    std::pop_heap(events_.begin(), events_.end(), std::greater<>());
    const Event event = std::move(events_.back());
    events_.pop_back();
    now_us_ = event.at_us;
    if (!healed_ && now_us_ >= fault_us_) heal();
    event.action();
    if (!healed_ || now_us_ < next_check_us_) continue;
    next_check_us_ = now_us_ + kShopTickUs;
    const std::string remaining = unfinished();
    if (remaining.empty()) {
      check_final_state();
      break;
    }
    if (now_us_ > fault_us_ + kQuiescenceTimeoutUs)
      report_violation(absl::StrCat("not quiescent after healing: ", remaining));
  }
  outcome_.trace_hash = trace_.hash();
  outcome_.events = trace_.events();
  return outcome_;
}

void ShopSimulation::schedule(uint64_t delay_us, std::function<void()> action) {
  events_.push_back({now_us_ + delay_us, sequence_++, std::move(action)});
  std::push_heap(events_.begin(), events_.end(), std::greater<>());
}

void ShopSimulation::schedule(Node& node, uint64_t delay_us, std::function<void()> action) {
  schedule(delay_us, [this, &node, incarnation = node.incarnation, action = std::move(action)] {
    if (node.incarnation != incarnation || node.replica == nullptr) return;
    if (node.paused_until_us <= now_us_) return action();
    schedule(node, node.paused_until_us - now_us_, action);
  });
}

void ShopSimulation::start(Node& node) {
  const bool is_old = node.max_writable_format < order_executor::kFormat;
  if (++node.incarnation > 1 && is_old && (healed_ || random_.below(3) == 0)) {
    node.max_writable_format = order_executor::kFormat;
  }
  node.dispatch_checker.reset();
  Replica::Config config;
  config.max_writable_format = node.max_writable_format;
  config.driver.raft.id = node.id;
  // The same values as the executor's own options.
  config.driver.raft.election_ticks = 6;
  config.driver.raft.heartbeat_ticks = 2;
  config.driver.raft.disable_proposal_forwarding = true;
  config.driver.log.segment_size = 8'192;
  config.driver.snapshot_every = conditions_.snapshot_every;
  config.queue = conditions_.queue;
  std::vector<std::string> notes;
  auto replica = Replica::start(*node.disk, config, *node.random, now_ms(), notes);
  trace_.event(now_us_, "start", node.id, replica.ok() ? 1 : 0);
  if (!replica.ok()) {
    if (!node.disk->crashed())
      report_violation(absl::StrCat("node failed to start: ", replica.status().ToString()));
    return stop(node);
  }
  node.replica = std::move(*replica);
  schedule(node, random_.below(kShopTickUs), [this, &node] { tick(node); });
  report_database_time(node);
  run_iteration(node);
}

// Simulates a power loss and schedules the restart.
void ShopSimulation::stop(Node& node) {
  trace_.event(now_us_, "stop", node.id);
  ++outcome_.restarts;
  ++node.incarnation;
  // A write in flight is interrupted at a random step.
  if (node.write != nullptr && node.replica != nullptr && !node.disk->crashed()) {
    node.disk->crash_after(random_.below(4));
    (void)node.replica->write(*node.write);
  }
  node.write = nullptr;
  node.save = nullptr;
  node.replica.reset();
  node.paused_until_us = 0;
  node.disk->power_loss();
  schedule(random_.below(3'000) * kMs, [this, &node] { start(node); });
}

void ShopSimulation::tick(Node& node) {
  schedule(node, kShopTickUs, [this, &node] { tick(node); });
  node.replica->tick(now_ms());
  run_iteration(node);
}

void ShopSimulation::report_database_time(Node& node) {
  node.replica->on_database_time(kShopStartTimeMs + now_ms(), kShopStartTimeMs + now_ms(),
                                 now_ms());
  schedule(node, kSecond, [this, &node] { report_database_time(node); });
}

void ShopSimulation::run_iteration(Node& node) {
  node.replica->step(now_ms());
  dispatch_work(node, node.replica->take_work());
  write(node);
  check_invariants(node);
}

void ShopSimulation::dispatch_work(Node& node, Replica::Work work) {
  for (order_executor::RaftDriver::PeerMessage& peer_message : work.messages) {
    const bool lost =
        partitioned_.count(node.id) != partitioned_.count(peer_message.to) || chance(3);
    if (lost) continue;
    Node& to = nodes_.at(peer_message.to);
    const order_executor::PeerMetadata metadata = node.replica->peer_metadata(now_ms());
    schedule(to, random_up_to(chance(1) ? 3 * kSecond : 8 * kMs),
             [this, &to, metadata, from = node.id, content = std::move(peer_message.content)] {
               to.replica->receive_metadata(from, metadata, now_ms());
               to.replica->receive(from, content, now_ms());
               run_iteration(to);
             });
  }
  for (Replica::OutgoingBatch& batch : work.calls) call(node, std::move(batch));
  const bool begins = node.term != node.replica->term() || !work.unretired.empty();
  if (node.replica->leading() && begins) {
    check_new_leader(node, work.unretired);
  }
  check_dispatch_order(node, work.transitions);
  for (const Transition& order : work.unretired) project(node, order);
  for (const Transition& transition : work.transitions) project(node, transition);
}

void ShopSimulation::write(Node& node) {
  if (node.write == nullptr && (node.write = node.replica->next_write()) != nullptr) {
    const bool slow = now_us_ < node.slow_disk_until_us;
    schedule(node, random_up_to((slow ? 400 : 6) * kMs), [this, &node] {
      const auto write = std::exchange(node.write, nullptr);
      const absl::Status status = node.replica->write(*write);
      BOOKSTORE_CHECK(status.ok(), status.ToString());
      node.replica->written(*write, status, now_ms());
      run_iteration(node);
    });
  }
  if (node.save == nullptr && (node.save = node.replica->next_save()) != nullptr) {
    schedule(node, random_up_to(50 * kMs), [this, &node] {
      const auto snapshot = std::exchange(node.save, nullptr);
      ++outcome_.snapshots;
      node.replica->saved(snapshot, node.replica->save(*snapshot));
      run_iteration(node);
    });
  }
}

// Applies a transition to the order row as the database does: an older transition never overwrites
// a newer one. Leaving a terminal state is a violation.
void ShopSimulation::project(Node& node, const Transition& transition) {
  trace_.event(now_us_, "transition", node.id, transition.index,
               static_cast<uint64_t>(transition.to));
  if (trace_.keeps_text()) {
    trace_.note(absl::StrCat(transition.id.value, " ", std::string(orders::to_text(transition.to)),
                             " ", transition.reason));
  }
  Row& row = rows_.try_emplace(transition.id, Row{transition.to, transition.index}).first->second;
  if (transition.index >= row.index) {
    if (orders::terminal(row.state) && row.state != transition.to) {
      return report_violation(absl::StrCat(transition.id.value, " left its terminal state"));
    }
    row = {transition.to, transition.index};
    check_order(transition.id, transition.to, transition.reason);
  }
  if (!orders::terminal(transition.to)) return;
  schedule(node, random_up_to(100 * kMs), [this, &node, id = transition.id] {
    node.replica->on_projected({{id, purchases_.at(id).submit.accept_before_ms}});
    run_iteration(node);
  });
}

// Injects one fault and schedules the next. The leader is targeted more often, because its
// successor must finish its incomplete work.
void ShopSimulation::inject_fault() {
  if (healed_) return;
  schedule(random_up_to(2 * conditions_.fault_every_us), [this] { inject_fault(); });
  Node& node = random_.below(2) == 0 ? pick_node() : nodes_.at(1 + random_.below(nodes_.size()));
  const uint64_t until_us = now_us_ + random_up_to(5 * kSecond);
  const ShopFault fault = conditions_.faults[random_.below(conditions_.faults.size())];
  trace_.event(now_us_, "fault", static_cast<uint64_t>(fault), node.id, until_us);
  switch (fault) {
    case ShopFault::kPowerLoss:
      if (node.replica != nullptr) stop(node);
      return;
    case ShopFault::kPartition:
      if (random_.below(2) == 0) partitioned_.clear();
      partitioned_.insert(node.id);
      return schedule(until_us - now_us_, [this, id = node.id] { partitioned_.erase(id); });
    case ShopFault::kPause:
      node.paused_until_us = until_us;
      return;
    case ShopFault::kSlowDisk:
      node.slow_disk_until_us = until_us;
      return;
    case ShopFault::kSlowCalls:
      node.slow_calls_until_us = until_us;
      return;
    case ShopFault::kLeaderTransfer:
      return schedule(node, 0, [this, &node] {
        node.replica->step_down(now_ms());
        run_iteration(node);
      });
    case ShopFault::kParticipantDown:
      down_until_us_[random_.below(2)] = until_us;
      return;
  }
}

void ShopSimulation::heal() {
  healed_ = true;
  next_check_us_ = now_us_ + 2 * kSecond;
  partitioned_.clear();
  participants_.resolve_pending();
  std::fill(std::begin(down_until_us_), std::end(down_until_us_), 0);
  for (auto& [id, node] : nodes_) {
    node.slow_disk_until_us = node.slow_calls_until_us = 0;
    node.paused_until_us = std::min(node.paused_until_us, now_us_);
  }
  for (auto& [id, node] : nodes_) {
    if (node.max_writable_format < order_executor::kFormat && node.replica != nullptr) stop(node);
  }
}

}  // namespace bookstore::sim
