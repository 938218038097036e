// The event loop, node lifecycle and fault injection of ShopSimulation.
#include "tests/sim/shop.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/check.h"

namespace bookstore::sim {
namespace {

using order_executor::GroupLog;
using order_executor::OrderMachine;
using order_executor::SimulatedDisk;
using order_executor::Transition;

constexpr uint64_t kShopTickUs = 50 * kMs;
constexpr uint64_t kPatienceUs = 120 * kSecond;  // Time allowed to become quiescent after healing.

}  // namespace

Shop::Conditions Shop::draw(base::Random& random) {
  Conditions drawn;
  for (int i = 0; i <= static_cast<int>(Strike::kParticipantAway); ++i) {
    if (random.below(2) == 0) drawn.strikes.push_back(static_cast<Strike>(i));
  }
  if (drawn.strikes.empty()) drawn.strikes.push_back(Strike::kPowerLoss);
  drawn.strike_every_us = (500 + random.below(2'000)) * kMs;
  drawn.shopper_every_us = (60 + random.below(240)) * kMs;
  drawn.sale_percent = random.below(3) == 0 ? 0 : 1 + random.below(3);
  drawn.lost_percent = random.below(3) == 0 ? 0 : random.below(15);
  drawn.snapshot_every = 20 + random.below(150);
  drawn.queue.executing_capacity = static_cast<uint32_t>(2 + random.below(12));
  return drawn;
}

Shop::Shop(uint64_t seed, uint64_t fault_us, bool keep_text)
    : random_(seed),
      conditions_(draw(random_)),
      fault_us_(fault_us),
      trace_(keep_text),
      participants_({{"rare", 40}, {"common", 1'000'000}}) {
  constexpr raft::NodeId kSizes[] = {1, 3, 3, 3, 5};
  const raft::NodeId size = kSizes[random_.below(5)];
  raft::ConfState group;
  for (raft::NodeId id = 1; id <= size; ++id) group.voters.push_back(id);
  for (const raft::NodeId id : group.voters) {
    Node& node = nodes_[id];
    node.id = id;
    node.disk = std::make_unique<SimulatedDisk>(random_.next());
    node.random = std::make_unique<base::SeededRandom>(random_.next());
    // Every third seed starts on the oldest format and performs a rolling upgrade.
    if (seed % 3 == 0) node.agrees_to = order_executor::kFirstGroupFormat;
    const absl::Status founded =
        GroupLog::found(*node.disk, group, OrderMachine(node.agrees_to).encode());
    BOOKSTORE_CHECK(founded.ok(), founded.ToString());
    start(node);
  }
  at(conditions_.shopper_every_us, [this] { shop(); });
  at(conditions_.strike_every_us, [this] { strike(); });
  at(kSecond, [this] { operate(); });
}

Outcome Shop::run() {
  while (outcome_.violation.empty() && !events_.empty()) {
    std::pop_heap(events_.begin(), events_.end(), std::greater<>());
    const Event event = std::move(events_.back());
    events_.pop_back();
    now_us_ = event.at_us;
    if (!healed_ && now_us_ >= fault_us_) heal();
    event.happen();
    if (!healed_ || now_us_ < look_at_us_) continue;
    look_at_us_ = now_us_ + kShopTickUs;
    const std::string rest = unfinished();
    if (rest.empty()) {
      judge_end();
      break;
    }
    if (now_us_ > fault_us_ + kPatienceUs) violated(absl::StrCat("not quiescent after healing: ", rest));
  }
  outcome_.trace_hash = trace_.hash();
  outcome_.events = trace_.events();
  return outcome_;
}

void Shop::at(uint64_t delay_us, std::function<void()> happen) {
  events_.push_back({now_us_ + delay_us, sequence_++, std::move(happen)});
  std::push_heap(events_.begin(), events_.end(), std::greater<>());
}

void Shop::at(Node& node, uint64_t delay_us, std::function<void()> happen) {
  at(delay_us, [this, &node, life = node.life, happen = std::move(happen)] {
    if (node.life != life || node.replica == nullptr) return;
    if (node.paused_until_us <= now_us_) return happen();
    at(node, node.paused_until_us - now_us_, happen);
  });
}

void Shop::start(Node& node) {
  const bool is_old = node.agrees_to < order_executor::kFormat;
  if (++node.life > 1 && is_old && (healed_ || random_.below(3) == 0)) {
    node.agrees_to = order_executor::kFormat;
  }
  node.turns.reset();
  Replica::Config config;
  config.agrees_to = node.agrees_to;
  config.member.raft.id = node.id;
  // The same values as the executor's own options.
  config.member.raft.election_ticks = 6;
  config.member.raft.heartbeat_ticks = 2;
  config.member.raft.disable_proposal_forwarding = true;
  config.member.log.segment_size = 8'192;
  config.member.snapshot_every = conditions_.snapshot_every;
  config.queue = conditions_.queue;
  std::vector<std::string> notes;
  auto replica = Replica::start(*node.disk, config, *node.random, now_ms(), notes);
  trace_.event(now_us_, "start", node.id, replica.ok() ? 1 : 0);
  if (!replica.ok()) {
    if (!node.disk->died()) violated(absl::StrCat("node failed to start: ", replica.status().ToString()));
    return stop(node);
  }
  node.replica = std::move(*replica);
  at(node, random_.below(kShopTickUs), [this, &node] { tick(node); });
  hear_database(node);
  turn(node);
}

// Simulates a power loss and schedules the restart.
void Shop::stop(Node& node) {
  trace_.event(now_us_, "stop", node.id);
  ++outcome_.restarts;
  ++node.life;
  // A write in flight is interrupted at a random step.
  if (node.write != nullptr && node.replica != nullptr && !node.disk->died()) {
    node.disk->die_after(random_.below(4));
    (void)node.replica->write(*node.write);
  }
  node.write = nullptr;
  node.save = nullptr;
  node.replica.reset();
  node.paused_until_us = 0;
  node.disk->power_loss();
  at(random_.below(3'000) * kMs, [this, &node] { start(node); });
}

void Shop::tick(Node& node) {
  at(node, kShopTickUs, [this, &node] { tick(node); });
  node.replica->tick(now_ms());
  turn(node);
}

void Shop::hear_database(Node& node) {
  node.replica->on_database_time(kShopOpens + now_ms(), kShopOpens + now_ms(), now_ms());
  at(node, kSecond, [this, &node] { hear_database(node); });
}

void Shop::turn(Node& node) {
  node.replica->step(now_ms());
  carry_out(node, node.replica->take_work());
  write(node);
  judge(node);
}

void Shop::carry_out(Node& node, Replica::Work work) {
  for (order_executor::Member::Letter& letter : work.letters) {
    const bool lost = cut_off_.count(node.id) != cut_off_.count(letter.to) || chance(3);
    if (lost) continue;
    Node& to = nodes_.at(letter.to);
    const order_executor::Tidings tidings = node.replica->tidings(now_ms());
    at(to, within(chance(1) ? 3 * kSecond : 8 * kMs),
       [this, &to, tidings, from = node.id, content = std::move(letter.content)] {
         to.replica->hear(from, tidings, now_ms());
         to.replica->receive(from, content, now_ms());
         turn(to);
       });
  }
  for (Replica::OutgoingList& list : work.calls) call(node, std::move(list));
  const bool begins = node.term != node.replica->term() || !work.unretired.empty();
  if (node.replica->leading() && begins) {
    judge_new_leader(node, work.unretired);
  }
  judge_turns(node, work.transitions);
  for (const Transition& order : work.unretired) project(node, order);
  for (const Transition& transition : work.transitions) project(node, transition);
}

void Shop::write(Node& node) {
  if (node.write == nullptr && (node.write = node.replica->next_write()) != nullptr) {
    const bool slow = now_us_ < node.slow_disk_until_us;
    at(node, within((slow ? 400 : 6) * kMs), [this, &node] {
      const auto write = std::exchange(node.write, nullptr);
      const absl::Status status = node.replica->write(*write);
      BOOKSTORE_CHECK(status.ok(), status.ToString());
      node.replica->written(*write, status, now_ms());
      turn(node);
    });
  }
  if (node.save == nullptr && (node.save = node.replica->next_save()) != nullptr) {
    at(node, within(50 * kMs), [this, &node] {
      const auto snapshot = std::exchange(node.save, nullptr);
      ++outcome_.snapshots;
      node.replica->saved(snapshot, node.replica->save(*snapshot));
      turn(node);
    });
  }
}

// Applies a transition to the order row as the database does: an older transition never overwrites
// a newer one. Leaving a terminal state is a violation.
void Shop::project(Node& node, const Transition& transition) {
  trace_.event(now_us_, "transition", node.id, transition.index, static_cast<uint64_t>(transition.to));
  if (trace_.keeps_text()) {
    trace_.note(absl::StrCat(transition.id.value, " ", std::string(orders::to_text(transition.to)),
                             " ", transition.reason));
  }
  Row& row = rows_.try_emplace(transition.id, Row{transition.to, transition.index}).first->second;
  if (transition.index >= row.index) {
    if (orders::terminal(row.state) && row.state != transition.to) {
      return violated(absl::StrCat(transition.id.value, " left its terminal state"));
    }
    row = {transition.to, transition.index};
    judge_order(transition.id, transition.to, transition.reason);
  }
  if (!orders::terminal(transition.to)) return;
  at(node, within(100 * kMs), [this, &node, id = transition.id] {
    node.replica->on_projected({{id, purchases_.at(id).submit.accept_before_ms}});
    turn(node);
  });
}

// Injects one fault and schedules the next. The leader is targeted more often, because its
// successor must finish its incomplete work.
void Shop::strike() {
  if (healed_) return;
  at(within(2 * conditions_.strike_every_us), [this] { strike(); });
  Node& node = random_.below(2) == 0 ? somebody() : nodes_.at(1 + random_.below(nodes_.size()));
  const uint64_t until_us = now_us_ + within(5 * kSecond);
  const Strike strike = conditions_.strikes[random_.below(conditions_.strikes.size())];
  trace_.event(now_us_, "fault", static_cast<uint64_t>(strike), node.id, until_us);
  switch (strike) {
    case Strike::kPowerLoss:
      if (node.replica != nullptr) stop(node);
      return;
    case Strike::kCutOff:
      if (random_.below(2) == 0) cut_off_.clear();
      cut_off_.insert(node.id);
      return at(until_us - now_us_, [this, id = node.id] { cut_off_.erase(id); });
    case Strike::kPause:
      node.paused_until_us = until_us;
      return;
    case Strike::kSlowDisk:
      node.slow_disk_until_us = until_us;
      return;
    case Strike::kSlowCalls:
      node.slow_calls_until_us = until_us;
      return;
    case Strike::kHandOver:
      return at(node, 0, [this, &node] {
        node.replica->hand_over(now_ms());
        turn(node);
      });
    case Strike::kParticipantAway:
      away_until_us_[random_.below(2)] = until_us;
      return;
  }
}

void Shop::heal() {
  healed_ = true;
  look_at_us_ = now_us_ + 2 * kSecond;
  cut_off_.clear();
  participants_.settle();
  std::fill(std::begin(away_until_us_), std::end(away_until_us_), 0);
  for (auto& [id, node] : nodes_) {
    node.slow_disk_until_us = node.slow_calls_until_us = 0;
    node.paused_until_us = std::min(node.paused_until_us, now_us_);
  }
  for (auto& [id, node] : nodes_) {
    if (node.agrees_to < order_executor::kFormat && node.replica != nullptr) stop(node);
  }
}

}  // namespace bookstore::sim
