// The event loop, node lifecycle and fault injection of ShopSimulation.
#include "tests/sim/shop.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "order_executor/replication/state_hash_check.h"

namespace bookstore::sim {
namespace {

using order_executor::OrderStateMachine;
using order_executor::RaftStorage;

constexpr uint64_t kShopTickUs = 50 * kMs;
constexpr uint64_t kQuiescenceTimeoutUs =
    120 * kSecond;  // Time allowed to become quiescent after healing.

}  // namespace

ShopSimulation::Conditions ShopSimulation::draw(base::Random& random) {
  Conditions drawn;
  // Damage causes outages that mask bugs of order execution, so a third of the seeds has none.
  const ShopFault last =
      random.below(3) == 0 ? ShopFault::kDatabaseDown : ShopFault::kForeignDirectory;
  for (int i = 0; i <= static_cast<int>(last); ++i) {
    if (random.below(2) == 0) drawn.faults.push_back(static_cast<ShopFault>(i));
  }
  drawn.damages_many = random.below(3) == 0;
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
  size_ = kSizes[random_.below(5)];
  for (raft::NodeId address = 1; address <= size_ + 1; ++address) {
    Node& node = nodes_[address];
    node.id = node.address = address;
    node.random = std::make_unique<base::SeededRandom>(random_.next());
    if (address > size_) break;
    node.disk = std::make_unique<SimulatedDisk>(random_.next());
    schedule(random_.below(chance(20) ? 2 * kSecond : 100 * kMs), [this, &node] { start(node); });
    // Every third seed starts on the oldest format and performs a rolling upgrade.
    if (seed % 3 == 0) node.max_writable_format = order_executor::kOldestFormat;
  }
  schedule(kSecond, [this] { watch_checkout(); });
  schedule(conditions_.shopper_every_us, [this] { generate_orders(); });
  schedule(conditions_.fault_every_us, [this] { inject_fault(); });
  schedule(kSecond, [this] { run_operator(); });
}

Outcome ShopSimulation::run() {
  run_until(fault_us_, [] { return false; });
  heal();
  run_until(2 * kSecond, [] { return false; });
  run_until_quiescent();
  if (outcome_.violation.empty() && random_.below(4) == 0) {
    check_liveness_on_slow_disks();
    heal();
    run_until_quiescent();
  }
  if (outcome_.violation.empty()) check_final_state();
  if (outcome_.violation.empty() && random_.below(4) == 0) check_restarts_after_changes();
  outcome_.trace_hash = trace_.hash();
  outcome_.events = trace_.events();
  return outcome_;
}

bool ShopSimulation::run_until(uint64_t timeout_us, const std::function<bool()>& done) {
  const uint64_t deadline_us = now_us_ + timeout_us;
  uint64_t next_check_us = 0;
  while (outcome_.violation.empty() && !events_.empty() && now_us_ < deadline_us) {
    std::pop_heap(events_.begin(), events_.end(), std::greater<>());
    const Event event = std::move(events_.back());
    events_.pop_back();
    now_us_ = event.at_us;
    event.action();
    if (now_us_ < next_check_us) continue;
    next_check_us = now_us_ + kShopTickUs;
    if (done()) return true;
  }
  return false;
}

void ShopSimulation::run_until_quiescent() {
  if (run_until(kQuiescenceTimeoutUs, [this] { return unfinished().empty(); })) return;
  report_violation(absl::StrCat("not quiescent after healing: ", unfinished()));
}

void ShopSimulation::schedule(uint64_t delay_us, std::function<void()> action) {
  events_.push_back({now_us_ + delay_us, sequence_++, std::move(action)});
  std::push_heap(events_.begin(), events_.end(), std::greater<>());
}

void ShopSimulation::schedule(Node& node, uint64_t delay_us, std::function<void()> action) {
  schedule(delay_us, [this, &node, incarnation = node.incarnation, action = std::move(action)] {
    if (node.incarnation != incarnation || node.member == nullptr) return;
    if (node.paused_until_us <= now_us_) return action();
    schedule(node, node.paused_until_us - now_us_, action);
  });
}

ShopSimulation::Member::Config ShopSimulation::config_of(const Node& node) const {
  Replica::Config config;
  config.max_writable_format = node.max_writable_format;
  config.driver.raft.id = node.id;
  // The same values as the executor's own options.
  config.driver.raft.election_ticks = 6;
  config.driver.raft.heartbeat_ticks = 2;
  config.driver.raft.piggyback = true;
  config.driver.raft.disable_proposal_forwarding = true;
  config.driver.log.segment_size = 8'192;
  config.driver.snapshot_every = conditions_.snapshot_every;
  config.queue = conditions_.queue;
  return {.replica = config,
          .address = std::to_string(node.address),
          .expected_voters = node.foreign ? 1 : static_cast<uint32_t>(size_)};
}

void ShopSimulation::start(Node& node) {
  if (node.member != nullptr || node.disk == nullptr || node.kept_down) return;
  // The upgrade begins when all members have joined, because only members hold back the format.
  const bool all_joined =
      size_ == 1 || std::ranges::any_of(nodes_, [this](const auto& other) {
        return other.second.member != nullptr &&
               other.second.replica().driver().configuration().voters.size() == size_;
      });
  if (std::exchange(node.has_started, true) && random_.below(3) == 0 && all_joined) {
    node.max_writable_format = order_executor::kFormat;
  }
  std::vector<std::string> notes;
  auto member = Member::start(*node.disk, config_of(node), *node.random, now_ms(), notes);
  trace_.event(now_us_, "start", node.address, node.id, member.ok() ? 1 : 0);
  for (const std::string& note : notes) trace_.note(note);
  if (!member.ok()) {
    on_start_failed(node, member.status());
    return stop(node);
  }
  node.member = std::move(*member);
  node.started_us = now_us_;
  for (raft::NodeId id = 1; id <= size_; ++id) {
    if (id != node.id) node.routes[id] = id;
  }
  schedule(node, random_.below(kShopTickUs), [this, &node] { tick(node); });
  run_iteration(node);
}

// Simulates a power loss and schedules the restart.
void ShopSimulation::stop(Node& node) {
  trace_.event(now_us_, "stop", node.address);
  ++outcome_.restarts;
  ++node.incarnation;
  // A write in flight is interrupted at a random step.
  if (node.write != nullptr && !node.disk->crashed()) {
    node.disk->crash_after(random_.below(4));
    (void)node.replica().write(*node.write);
  }
  static_cast<Process&>(node) = {};
  node.disk->power_loss();
  schedule(random_.below(chance(30) ? 200 : 3'000) * kMs, [this, &node] { start(node); });
}

void ShopSimulation::tick(Node& node) {
  schedule(node, kShopTickUs, [this, &node] { tick(node); });
  node.replica().tick(now_ms());
  check_standing(node);
  run_iteration(node);
}

void ShopSimulation::run_iteration(Node& node) {
  if (node.member->replacement_due() && !node.write && !node.save) replace_log(node);
  if (!node.replica().health().ok()) {
    const bool expected = node.disk->crashed() || (may_fork_ && node.replica().state_diverged());
    const std::string reason = node.replica().health().ToString();
    if (!expected) report_violation(absl::StrCat("node ", node.address, " halted: ", reason));
    if (node.replica().state_diverged()) (void)mark_state_diverged(*node.disk, reason);
    return stop(node);
  }
  node.replica().step(now_ms());
  dispatch_work(node, node.replica().take_work());
  write(node);
  if (auto request = node.member->next_database_request(now_ms()))
    exchange(node, *std::move(request));
  if (const auto request = node.member->next_join_request(now_ms())) send_join(node, *request);
  if (!node.foreign && node.own_disk == nullptr) check_invariants(node);
}

void ShopSimulation::replace_log(Node& node) {
  trace_.event(now_us_, "replace", node.address);
  if (node.member->status(now_ms()).state == Member::State::kLostEntries) ++outcome_.replaced_logs;
  if (chance(5)) node.disk->crash_after(random_.below(60));
  node.member->replace_log(now_ms());
  if (!node.disk->crashed()) node.disk->crash_after(UINT32_MAX);
  node.dispatch_checker.reset();
  node.peer_incarnations.clear();
  node.has_replaced_log = true;
}

void ShopSimulation::dispatch_work(Node& node, Replica::Work work) {
  for (auto& message : work.messages) send(node, std::move(message));
  if (node.foreign) return;
  for (Replica::OutgoingBatch& batch : work.calls) call(node, std::move(batch));
  const bool begins = node.term != node.replica().term() || !work.unretired.empty();
  if (node.replica().leading() && begins) {
    check_new_leader(node, work.unretired);
  }
  check_dispatch_order(node, work.transitions);
  for (const Transition& order : work.unretired) queue_projection(node, order);
  for (const Transition& transition : work.transitions) queue_projection(node, transition);
}

// Injects one fault and schedules the next. The leader is targeted more often, because its
// successor must finish its incomplete work.
void ShopSimulation::inject_fault() {
  if (healed_) return;
  schedule(random_up_to(2 * conditions_.fault_every_us), [this] { inject_fault(); });
  Node& node = random_.below(2) == 0 ? pick_node() : random_member();
  const uint64_t until_us = now_us_ + random_up_to(5 * kSecond);
  const ShopFault fault = conditions_.faults[random_.below(conditions_.faults.size())];
  trace_.event(now_us_, "fault", static_cast<uint64_t>(fault), node.address, until_us);
  if (fault >= ShopFault::kTruncatedWal) return inject_damage(fault, nodes_.at(node.id));
  ++outcome_.faults[static_cast<size_t>(fault)];
  switch (fault) {
    case ShopFault::kPowerLoss:
      if (node.member != nullptr) stop(node);
      return;
    case ShopFault::kPartition:
      if (random_.below(2) == 0) partitioned_.clear();
      partitioned_.insert(node.address);
      return schedule(until_us - now_us_, [this, id = node.address] { partitioned_.erase(id); });
    case ShopFault::kPause:
      if (node.member != nullptr) node.paused_until_us = until_us;
      return;
    case ShopFault::kSlowDisk:
      node.slow_sync_us = random_up_to(400 * kMs);
      node.slow_disk_until_us = until_us;
      return;
    case ShopFault::kAllDisksSlow:
      return slow_down_disks(random_up_to(kSecond), until_us);
    case ShopFault::kStalledDisks:
      node.stalled_until_us = until_us;
      if (random_.below(4) == 0) stall_disks(until_us);
      return;
    case ShopFault::kSlowCalls:
      node.slow_calls_until_us = until_us;
      return;
    case ShopFault::kLeaderTransfer:
      return schedule(node, 0, [this, &node] {
        node.replica().step_down(now_ms());
        run_iteration(node);
      });
    case ShopFault::kParticipantDown:
      down_until_us_[random_.below(2)] = until_us;
      return;
    default:
      node.no_database_until_us = until_us;
      if (random_.below(4) != 0) return;
      for (auto& [address, other] : nodes_) other.no_database_until_us = until_us;
  }
}

void ShopSimulation::heal() {
  healed_ = true;
  stall_disks(0);
  partitioned_.clear();
  participants_.resolve_pending();
  std::fill(std::begin(down_until_us_), std::end(down_until_us_), 0);
  for (auto& [id, node] : nodes_) {
    node.slow_disk_until_us = node.slow_calls_until_us = node.no_database_until_us = 0;
    node.paused_until_us = std::min(node.paused_until_us, now_us_);
  }
  for (auto& [id, node] : nodes_) {
    if (node.max_writable_format < order_executor::kFormat && node.member != nullptr) stop(node);
    node.max_writable_format = order_executor::kFormat;
  }
}

}  // namespace bookstore::sim
