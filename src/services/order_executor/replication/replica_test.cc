// Tests a single replica under power loss and unreliable participants. Every accepted order must be
// executed exactly once.
#include "order_executor/replication/replica.h"

#include <gtest/gtest.h>

#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/status.h"
#include "order_executor/storage/bootstrap.h"
#include "tests/fakes/order_executor/fake_participants.h"
#include "tests/fakes/order_executor/simulated_disk.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::order_executor {
namespace {

constexpr base::WallMs kStart = 1'790'000'000'000;

Replica::Config small() {
  Replica::Config config;
  config.driver.log.segment_size = 2'048;  // forces frequent segment rollover
  config.driver.snapshot_every = 30;
  return config;
}

// Starts a replica the same way as Node::start().
absl::StatusOr<std::unique_ptr<Replica>> start(Disk& disk, base::Random& random,
                                               base::SteadyMs now_ms = 0) {
  std::vector<std::string> notes;
  BOOKSTORE_RETURN_IF_ERROR(bootstrap_if_empty(disk, small().driver));
  return Replica::start(disk, small(), random, now_ms, notes);
}

// Simulates clients, participants, the projection and one host that loses power repeatedly.
class World {
 public:
  explicit World(uint64_t seed)
      : random_(seed), disk_(seed), participants_({{"rare", 5}, {"common", 10'000}}) {}

  // Restores power if needed and starts the replica. Returns false if power is lost during
  // recovery.
  bool boot() {
    if (disk_.crashed()) disk_.power_loss();
    calls_.clear();
    auto started = start(disk_, random_, now_ms_);
    if (!started.ok()) {
      EXPECT_TRUE(disk_.crashed()) << started.status();
      return false;
    }
    replica_ = std::move(*started);
    replica_->on_database_time(kStart + now_ms_, kStart + now_ms_, now_ms_);
    check_accepted_orders();
    dispatch_work(replica_->take_work());
    return true;
  }

  void lose_power_after(uint64_t operations) { disk_.crash_after(operations); }
  bool powered() const { return !disk_.crashed(); }
  void submit_orders(uint64_t orders) {
    for (uint64_t i = 0; i < orders; ++i) {
      Submit submit{{absl::StrCat("order-", ++submitted_)}, {}, {"EUR", 500}, "good"};
      const char* books[] = {"rare", "common"};
      const char* tokens[] = {"good", "declined", "pending", "no_capture"};
      submit.lines.push_back(
          {books[random_.below(2)], static_cast<uint32_t>(1 + random_.below(2))});
      submit.card_token = tokens[random_.below(4)];
      submit.shipping_class = static_cast<ShippingClass>(random_.below(3));
      submit.accept_before_ms = kStart + now_ms_ + 120'000;
      inbox_.push_back(std::move(submit));
    }
  }
  // Runs one iteration of the node's event loop. Returns false if power was lost.
  bool turn(bool reliable_participants) {
    now_ms_ += static_cast<base::DurationMs>(random_.below(300));
    for (Submit& submit : std::exchange(inbox_, {})) {
      replica_->submit(
          submit, false,
          [this, id = submit.id](const auto& result) {
            // At this point the shopper would receive 202.
            if (result.ok() && result->outcome == Replica::Outcome::kAccepted) accepted_.insert(id);
          },
          now_ms_);
    }
    replica_->step(now_ms_);
    dispatch_work(replica_->take_work());
    while (const auto write = replica_->next_write()) {
      replica_->written(*write, replica_->write(*write), now_ms_);
    }
    dispatch_work(replica_->take_work());
    if (const auto snapshot = replica_->next_save()) {
      replica_->saved(snapshot, replica_->save(*snapshot));
    }
    if (!replica_->health().ok() || disk_.crashed()) return false;
    complete_calls(reliable_participants);
    EXPECT_EQ(participants_.audit(), "");
    return true;
  }

  bool idle() const {
    return inbox_.empty() && calls_.empty() && replica_->state_machine().waiting() == 0 &&
           replica_->state_machine().executing().empty();
  }

  void settle_payments() { participants_.resolve_pending(); }
  Replica& replica() { return *replica_; }
  const FakeParticipants& participants() const { return participants_; }
  size_t accepted_orders() const { return accepted_.size(); }
  size_t boots_with_orders() const { return boots_with_orders_; }

  // Checks that every accepted order is terminal or needs attention, and that the participants'
  // state matches.
  void check_final_states() {
    std::map<State, int> ends;
    for (const ids::OrderId& id : accepted_) {
      const auto row = rows_.find(id);
      ASSERT_NE(row, rows_.end()) << id.value;
      const State state = row->second;
      ASSERT_TRUE(orders::terminal(state) || state == State::kNeedsAttention) << id.value;
      const auto [authorised, captured, voided] = participants_.effects(id);
      EXPECT_EQ(captured, state == State::kCompleted ? 1 : 0) << id.value;
      EXPECT_EQ(participants_.inventory_state(id) == inventory::State::kCommitted, captured == 1)
          << id.value;
      if (state == State::kFailed) {
        EXPECT_EQ(authorised, voided) << id.value;
      }
      EXPECT_EQ(participants_.audit(id), "");
      ++ends[state];
    }
    EXPECT_EQ(participants_.audit(), "");
  }

 private:
  void dispatch_work(const Replica::Work& work) {
    for (const Replica::OutgoingBatch& list : work.calls) calls_.push_back(list);
    // A new leader projects all unretired orders.
    for (const Transition& order : work.unretired) project(order.id, order.to);
    for (const Transition& transition : work.transitions) project(transition.id, transition.to);
  }

  // Updates the projected row. A terminal state must not change, even when a new leader projects it
  // again.
  void project(const ids::OrderId& id, State state) {
    const auto [row, fresh] = rows_.try_emplace(id, state);
    if (!fresh && orders::terminal(row->second)) {
      EXPECT_EQ(row->second, state) << id.value << " left its terminal state";
    }
    row->second = state;
    if (orders::terminal(state)) replica_->on_projected({{id, 0}});
  }

  void check_accepted_orders() {
    for (const ids::OrderId& id : accepted_) {
      const auto known = replica_->state_machine().find(id);
      const auto row = rows_.find(id);
      // A retired order remains only as its terminal row.
      const bool done = row != rows_.end() && orders::terminal(row->second);
      ASSERT_TRUE(known.has_value() || done) << "lost: " << id.value;
    }
    boots_with_orders_ += replica_->state_machine().orders().empty() ? 0 : 1;
  }

  // Completes every call in flight. Unless `reliable`, the request or its response may be lost.
  void complete_calls(bool reliable) {
    for (const auto& [send, call, coordinator] : std::exchange(calls_, {})) {
      const uint64_t fault = reliable ? 0 : random_.below(4);
      absl::StatusOr<std::vector<ClockedResult>> reply = absl::UnavailableError("lost");
      if (fault != 3) {
        auto results = participants_.call(call);
        if (fault != 2) reply = std::move(results);
      }
      replica_->on_reply(send, coordinator, reply, now_ms_);
    }
  }

  base::SeededRandom random_;
  SimulatedDisk disk_;
  FakeParticipants participants_;
  std::unique_ptr<Replica> replica_;
  base::DurationMs now_ms_ = 0;
  uint64_t submitted_ = 0;
  std::vector<Submit> inbox_;
  std::vector<Replica::OutgoingBatch> calls_;
  std::set<ids::OrderId> accepted_;
  std::map<ids::OrderId, State> rows_;
  size_t boots_with_orders_ = 0;
};

void run_until_idle(World& world) {
  for (int turn = 0; turn < 2'000; ++turn) {
    if (!world.turn(true)) FAIL() << "unexpected power loss";
    if (world.idle()) return;
  }
  FAIL() << "the executor never became idle";
}

TEST(Replica, AcceptedOrdersExecuteExactlyOnceAcrossPowerLoss) {
  size_t accepted_orders = 0;
  size_t boots_with_orders = 0;
  for (uint64_t crash_at = 0; crash_at < 80; ++crash_at) {
    World world(crash_at);
    base::SeededRandom random(crash_at);
    world.lose_power_after(crash_at);
    for (int run = 0; run < 6; ++run) {
      if (!world.boot()) {
        continue;
      }
      for (int turn = 0; turn < 25; ++turn) {
        world.submit_orders(random.below(3));
        if (!world.turn(false)) break;
      }
      if (world.powered()) world.lose_power_after(random.below(60));
    }
    // No more faults are injected from here on.
    world.settle_payments();
    bool booted = world.boot();
    // A power loss that was already scheduled can interrupt at most one more boot.
    if (!booted) booted = world.boot();
    ASSERT_TRUE(booted && world.powered()) << "crash at " << crash_at;
    world.lose_power_after(UINT32_MAX);
    run_until_idle(world);
    world.check_final_states();
    accepted_orders += world.accepted_orders();
    boots_with_orders += world.boots_with_orders();
    if (HasFatalFailure() || HasFailure()) FAIL() << "crash at " << crash_at;
  }
  EXPECT_GT(accepted_orders, 1'500u);
  EXPECT_GT(boots_with_orders, 150u);
}

std::string newer_hard_state_file(const SimulatedDisk& disk) {
  const auto sequence = [&](const char* name) {
    const std::string bytes = disk.contents(name);
    return base::ByteReader(std::string_view(bytes).substr(12)).u64();
  };
  return sequence("hard-state-0.bin") > sequence("hard-state-1.bin") ? "hard-state-0.bin"
                                                                     : "hard-state-1.bin";
}

TEST(Replica, RestartUsesNewTermEvenAfterTornBatch) {
  base::SeededRandom random(1);
  for (const bool corrupt_hard_state : {false, true}) {
    SimulatedDisk disk(1);
    ASSERT_OK(start(disk, random));
    const uint64_t term = start(disk, random).value()->term();
    EXPECT_EQ(term, 2u);
    const std::string name = segment_name(1);
    disk.flip_bit(name, disk.contents(name).find_last_not_of('\0'));
    if (corrupt_hard_state) disk.flip_bit(newer_hard_state_file(disk), 20);
    const auto restarted = start(disk, random);
    ASSERT_OK(restarted);
    EXPECT_GT((*restarted)->term(), term) << corrupt_hard_state;
  }
}

TEST(Replica, StartFailsOnEntryFromNewerVersion) {
  SimulatedDisk disk(1);
  base::SeededRandom random(1);
  ASSERT_OK(bootstrap_if_empty(disk, small().driver));
  {
    Wal::Recovered recovered;
    auto wal = Wal::open(
        disk, {}, [](const LogEntry&) {}, recovered);
    const std::string first = encode_entry({kStart, AdvanceTime{}});
    ASSERT_OK((*wal)->append(std::nullopt, {{1, 1, first}, {1, 2, "from the future"}}));
  }
  const auto replica = start(disk, random);
  EXPECT_EQ(replica.status().code(), absl::StatusCode::kDataLoss);
  EXPECT_NE(replica.status().message().find("entry 2"), std::string::npos) << replica.status();
}

TEST(Replica, UnreadableFormatErrorNamesRequiredVersion) {
  SimulatedDisk disk(1);
  base::SeededRandom random(1);
  ASSERT_OK(bootstrap_if_empty(disk, small().driver));
  {
    Wal::Recovered recovered;
    auto wal = Wal::open(
        disk, {}, [](const LogEntry&) {}, recovered);
    const std::string first = encode_entry({kStart, AdvanceTime{}});
    // The format upgrade entry itself uses the old format and is therefore readable.
    const std::string raise = encode_entry({kStart, RaiseFormat{kFormat + 1, "9.1 (abc)"}});
    ASSERT_OK((*wal)->append(std::nullopt, {{1, 1, first}, {1, 2, raise}, {1, 3, "new"}}));
  }
  const auto replica = start(disk, random);
  EXPECT_EQ(replica.status().code(), absl::StatusCode::kFailedPrecondition);
  EXPECT_NE(replica.status().message().find("install version 9.1 (abc) or a newer one"),
            std::string::npos)
      << replica.status();
}

TEST(Replica, OutdatedMemberDoesNotJoinCluster) {
  SimulatedDisk disk(1);
  base::SeededRandom random(1);
  std::vector<std::string> notes;
  const auto replica = Replica::start(disk, small(), random, 0, notes).value();
  replica->receive_metadata(2, {.max_readable_format = kFormat + 1, .cluster_format = kFormat}, 0);
  EXPECT_EQ(replica->outdated(), "");
  replica->receive_metadata(
      2,
      {.max_readable_format = kFormat + 1, .cluster_format = kFormat + 1, .cluster_version = "9.1"},
      0);
  EXPECT_NE(replica->outdated().find("install version 9.1"), std::string::npos);
  raft::Message append{.type = raft::MessageType::kAppend, .from = 2, .to = 1, .term = 5};
  replica->receive(2, append, 0);
  EXPECT_TRUE(replica->take_work().messages.empty());
  EXPECT_EQ(replica->term(), 0u) << "an outdated member must ignore Raft messages";
}

TEST(Replica, BatchOfSubmitsCostsOneSync) {
  SimulatedDisk disk(1);
  base::SeededRandom random(1);
  const auto replica = start(disk, random).value();
  replica->on_database_time(kStart, kStart, 0);
  const uint64_t before = replica->driver().log().wal().counters().batches;
  for (int i = 0; i < 10; ++i) {
    int accepted = 0;
    for (int order = 0; order < 3; ++order) {
      Submit submit{{absl::StrCat(i, "-", order)}, {{"book", 1}}, {"EUR", 500}, "good"};
      submit.accept_before_ms = kStart + 1'000;
      replica->submit(
          submit, false,
          [&](const auto& result) {
            accepted += result->outcome == Replica::Outcome::kAccepted ? 1 : 0;
          },
          0);
    }
    replica->step(0);
    int writes = 0;
    while (const auto write = replica->next_write()) {
      replica->written(*write, replica->write(*write), 0);
      ++writes;
    }
    EXPECT_EQ(writes, 1);
    EXPECT_EQ(accepted, 3);
  }
  EXPECT_EQ(replica->driver().log().wal().counters().batches - before, 10u);
}

// Steps a single replica at `now_ms` and completes its writes. Returns its work.
Replica::Work run_at(Replica& replica, base::SteadyMs now_ms) {
  replica.step(now_ms);
  while (const auto write = replica.next_write()) {
    replica.written(*write, replica.write(*write), now_ms);
  }
  return replica.take_work();
}

Replica::Work submit_at(Replica& replica, const std::string& id, base::SteadyMs now_ms) {
  Submit submit{{id}, {{"book", 1}}, {"EUR", 500}, "good"};
  submit.accept_before_ms = kStart + 60'000;
  replica.submit(
      submit, false, [](const auto&) {}, now_ms);
  return run_at(replica, now_ms);
}

TEST(Replica, RetireWaitsForTheNextAppend) {
  SimulatedDisk disk(1);
  base::SeededRandom random(1);
  const auto replica = start(disk, random).value();
  replica->on_database_time(kStart, kStart, 0);
  // The Cancel precedes the order's Begin, so the coordinator has nothing else to append.
  submit_at(*replica, "a", 0);
  replica->administer(plan_cancel, {"a"}, [](const auto&) {});
  run_at(*replica, 0);
  replica->on_projected({{{"a"}, 0}});
  run_at(*replica, 100);
  EXPECT_EQ(replica->state_machine().retired_count(), 0u);
  submit_at(*replica, "b", 100);
  EXPECT_EQ(replica->state_machine().retired_count(), 1u);
}

TEST(Replica, HistoryOfUnfinishedOrderIsStoredAfterADelay) {
  SimulatedDisk disk(1);
  base::SeededRandom random(1);
  const auto replica = start(disk, random).value();
  replica->on_database_time(kStart, kStart, 0);
  EXPECT_TRUE(submit_at(*replica, "a", 0).histories.empty());
  EXPECT_TRUE(run_at(*replica, 100).histories.empty());
  EXPECT_TRUE(run_at(*replica, 100).histories.empty());
  EXPECT_EQ(replica->wake_at_ms(), 500);
  EXPECT_EQ(run_at(*replica, 500).histories.size(), 1u);
}

}  // namespace
}  // namespace bookstore::order_executor
