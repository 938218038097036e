// Tests snapshot encoding, crash safety and recovery from corrupt snapshots.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdio>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "base/random.h"
#include "base/status.h"
#include "order_executor/state_machine/order_state_machine.h"
#include "order_executor/storage/bootstrap.h"
#include "tests/fakes/order_executor/simulated_disk.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::order_executor {
namespace {

constexpr base::WallMs kTakenAt = 1'790'000'000'000;

// Generates random commands that take orders through all states. Some are illegal.
class Entries {
 public:
  explicit Entries(uint64_t seed) : random_(seed) {}

  Command next() {
    const ids::OrderId id{absl::StrCat("order-", random_.below(submitted_ + 1))};
    const uint64_t kind = random_.below(16);
    if (kind < 5) return submit();
    if (kind < 8) return Begin{{id}};
    if (kind < 10) return decide(id);
    if (kind < 12) return Finish{id, "clock"};
    if (kind == 12)
      return MarkNeedsAttention{id, static_cast<AttentionKind>(1 + random_.below(2)), "why",
                                "clock"};
    if (kind == 13) return Resume{id};
    if (kind == 14) return random_.below(2) == 0 ? Command(Fail{id, "up"}) : Cancel{id, "no"};
    return Retire{{{id, kTakenAt + static_cast<base::WallMs>(random_.below(4'000))}}};
  }
  base::WallMs time() {
    return kTakenAt + (now_ms_ += static_cast<base::WallMs>(random_.below(30)));
  }

 private:
  Command submit() {
    Submit submit{{absl::StrCat("order-", submitted_++)}, {}, {"EUR", 100}, "token"};
    for (uint64_t i = random_.below(3) + 1; i > 0; --i) {
      submit.lines.push_back({absl::StrCat("book-", i), static_cast<uint32_t>(i)});
    }
    submit.shipping_class = static_cast<ShippingClass>(random_.below(3));
    submit.clock = std::string("c\0k", 3);
    submit.accept_before_ms = kTakenAt + now_ms_ + 1'000;
    return submit;
  }
  Command decide(const ids::OrderId& id) {
    return Decide{id, random_.below(2) == 0 ? Decision::kCommit : Decision::kAbort,
                  static_cast<AbortScope>(random_.below(3)), "reason", "clock"};
  }

  base::SeededRandom random_;
  uint64_t submitted_ = 0;
  base::WallMs now_ms_ = 0;
};

OrderStateMachine state_machine_after(uint64_t seed, uint64_t count) {
  Entries entries(seed);
  OrderStateMachine state_machine;
  for (uint64_t index = 1; index <= count; ++index) {
    const base::WallMs time_ms = entries.time();
    state_machine.apply(index, {time_ms, entries.next()});
  }
  return state_machine;
}

TEST(StateMachineSnapshot, RestoredStateMatchesOriginalAfterFurtherEntries) {
  for (uint64_t seed = 0; seed < 60; ++seed) {
    Entries entries(seed);
    OrderStateMachine state_machine;
    for (uint64_t index = 1; index <= 60; ++index) {
      state_machine.apply(index, {entries.time(), entries.next()});
    }
    auto restored = OrderStateMachine::decode(state_machine.encode());
    ASSERT_TRUE(restored.has_value()) << seed;
    EXPECT_EQ(restored->encode(), state_machine.encode());
    EXPECT_EQ(restored->state_hash(), state_machine.state_hash());
    // Apply more entries to check the derived state that is not in the encoding.
    for (uint64_t index = 61; index <= 300; ++index) {
      const Entry entry{entries.time(), entries.next()};
      const ApplyResult applied = state_machine.apply(index, entry);
      ASSERT_EQ(restored->apply(index, entry).verdict, applied.verdict) << seed << " " << index;
      ASSERT_EQ(restored->next_to_begin(8), state_machine.next_to_begin(8));
      ASSERT_EQ(restored->executing(), state_machine.executing());
    }
    EXPECT_EQ(restored->state_hash(), state_machine.state_hash()) << seed;
  }
}

TEST(StateMachineSnapshot, CorruptInputIsRejectedOrRoundTrips) {
  base::SeededRandom random(1);
  uint64_t seed = 0;
  while (state_machine_after(seed, 120).retired_count() < 2) ASSERT_LT(++seed, 1'000u);
  const OrderStateMachine state_machine = state_machine_after(seed, 120);
  ASSERT_GT(state_machine.orders().size(), 5u);
  const std::string bytes = state_machine.encode();
  for (size_t size = 0; size < bytes.size(); ++size) {
    ASSERT_FALSE(OrderStateMachine::decode(bytes.substr(0, size)).has_value()) << size;
  }
  EXPECT_FALSE(OrderStateMachine::decode(bytes + '\0').has_value());
  for (int round = 0; round < 5'000; ++round) {
    std::string changed = bytes;
    changed[random.below(changed.size())] = static_cast<char>(random.next());
    // Any input that decode() accepts must re-encode to the same bytes.
    const auto decoded = OrderStateMachine::decode(changed);
    if (decoded) {
      EXPECT_EQ(decoded->encode(), changed);
    }
  }
}

// Adapts OrderStateMachine to RaftDriver, without a coordinator.
class Queue final : public StateMachine {
 public:
  void apply(raft::Index index, std::string_view entry) override {
    state_machine.apply(index, *decode_entry(entry));
  }
  std::string encode() const override { return state_machine.encode(); }
  bool restore(std::string_view bytes) override {
    auto decoded = OrderStateMachine::decode(bytes);
    if (decoded) state_machine = std::move(*decoded);
    return decoded.has_value();
  }
  OrderStateMachine state_machine;
};

// A single-member cluster that also records every proposed entry, so that the expected state can be
// computed after a restart.
class SingleNode {
 public:
  explicit SingleNode(SimulatedDisk& disk) : disk_(disk) {}

  absl::Status start() {
    RaftDriver::Config config;
    config.raft.id = 1;
    config.log.segment_size = 1'024;  // Small, so that segments roll often.
    config.snapshot_every = 12;
    notes_.clear();
    queue_ = std::make_unique<Queue>();
    BOOKSTORE_RETURN_IF_ERROR(bootstrap_if_empty(disk_, config));
    BOOKSTORE_ASSIGN_OR_RETURN(member_, RaftDriver::start(disk_, config, *queue_, random_, notes_));
    member_->campaign();
    write();
    return member_->health();
  }
  // Commits two entries. Returns false if the disk crashed.
  bool commit(Entries& entries) {
    std::vector<std::string> batch;
    raft::Index index = member_->node().core().log().last_index();
    for (int i = 0; i < 2; ++i) {
      const base::WallMs time_ms = entries.time();
      proposed_[++index] = {time_ms, entries.next()};
      batch.push_back(encode_entry(proposed_[index]));
    }
    if (!member_->append(batch)) return false;
    write();
    if (member_->applied() < index) return false;
    acknowledged_ = index;
    return member_->health().ok() && snapshot();
  }
  // Checks that all acknowledged entries were recovered, followed by at most a prefix of the
  // unacknowledged ones.
  void check_start() {
    OrderStateMachine expected;
    for (auto entry = proposed_.begin(); entry != proposed_.end(); ++entry) {
      if (entry->first > acknowledged_ &&
          expected.state_hash() == queue_->state_machine.state_hash()) {
        proposed_.erase(entry, proposed_.end());
        break;
      }
      expected.apply(entry->first, entry->second);
    }
    ASSERT_EQ(queue_->state_machine.state_hash(), expected.state_hash());
    acknowledged_ = member_->applied();
  }

  raft::Term term() const { return member_->node().core().term(); }
  const std::vector<std::string>& notes() const { return notes_; }
  int snapshots() const { return snapshots_; }
  size_t segments_removed() const { return segments_removed_; }

 private:
  void write() {
    while (const auto write = member_->next_write()) {
      const size_t before = files();
      member_->written(*write, member_->write(*write));
      if (write->prune_to != 0 && files() < before) segments_removed_ += before - files();
    }
  }
  size_t files() { return disk_.list().value_or(std::vector<std::string>()).size(); }
  bool snapshot() {
    const auto snapshot = member_->next_save();
    if (snapshot == nullptr) return true;
    const absl::Status saved = member_->save(*snapshot);
    member_->saved(snapshot, saved);
    snapshots_ += saved.ok() ? 1 : 0;
    write();
    return saved.ok() && member_->health().ok();
  }

  SimulatedDisk& disk_;
  base::SeededRandom random_{1};
  std::unique_ptr<Queue> queue_;
  std::unique_ptr<RaftDriver> member_;
  std::vector<std::string> notes_;
  std::map<raft::Index, Entry> proposed_;
  raft::Index acknowledged_ = 0;
  int snapshots_ = 0;
  size_t segments_removed_ = 0;
};

std::vector<std::string> names(SimulatedDisk& disk, std::string_view what) {
  std::vector<std::string> found;
  const std::vector<std::string> all = disk.list().value();
  for (const std::string& name : all) {
    if (name.find(what) != std::string::npos) found.push_back(name);
  }
  return found;
}

TEST(Snapshot, LogIsCompactedAndRestartRestoresState) {
  SimulatedDisk disk(1);
  SingleNode node(disk);
  ASSERT_OK(node.start());
  node.check_start();
  Entries entries(1);
  for (int i = 0; i < 200; ++i) ASSERT_TRUE(node.commit(entries));
  EXPECT_GT(node.snapshots(), 20);
  EXPECT_GT(node.segments_removed(), 10u);
  EXPECT_LT(names(disk, "wal-").size(), 6u);
  EXPECT_EQ(names(disk, "snapshot-").size(), 2u);
  disk.power_loss();
  ASSERT_OK(node.start());
  node.check_start();
  EXPECT_TRUE(node.notes().empty());
  EXPECT_EQ(node.term(), 2u) << "the term must survive the removal of old segments";
}

// Injects a crash at every disk operation: log writes, snapshot writes, removals and the following
// recovery.
TEST(Snapshot, PowerLossAtAnyPointLosesNoAcknowledgedEntry) {
  int snapshots = 0;
  size_t removed = 0;
  for (uint64_t seed = 0; seed < 4; ++seed) {
    for (uint64_t crash_at = 0;; ++crash_at) {
      SimulatedDisk disk(seed * 1'000 + crash_at);
      SingleNode node(disk);
      Entries entries(seed);
      bool crashed = false;
      disk.crash_after(crash_at);
      if (!node.start().ok()) {
        crashed = true;
      } else {
        node.check_start();
        for (int i = 0; i < 40 && !crashed; ++i) crashed = !node.commit(entries);
      }
      ASSERT_EQ(crashed, disk.crashed()) << "crash at " << crash_at;
      if (!crashed) break;
      disk.power_loss();
      disk.crash_after(crash_at % 23);  // Crash again during or soon after recovery.
      if (node.start().ok()) {
        node.check_start();
        while (node.commit(entries)) {
        }
      }
      ASSERT_TRUE(disk.crashed());
      disk.power_loss();
      const absl::Status started = node.start();
      ASSERT_TRUE(started.ok()) << started << " seed " << seed << " crash at " << crash_at;
      node.check_start();
      if (HasFatalFailure()) FAIL() << "seed " << seed << " crash at " << crash_at;
      snapshots += node.snapshots();
      removed += node.segments_removed();
    }
  }
  EXPECT_GT(snapshots, 500);
  EXPECT_GT(removed, 300u);
}

class DamagedSnapshot : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_OK(node_.start());
    node_.check_start();
    Entries entries(7);
    for (int i = 0; i < 60; ++i) ASSERT_TRUE(node_.commit(entries));
    disk_.power_loss();
    files_ = names(disk_, "snapshot-");
    ASSERT_EQ(files_.size(), 2u);
  }
  void damage(const std::string& name, base::Random& random) {
    disk_.flip_bit(name, random.below(disk_.contents(name).size()));
  }

  SimulatedDisk disk_{7};
  SingleNode node_{disk_};
  std::vector<std::string> files_;
};

TEST_F(DamagedSnapshot, RecoversFromPreviousSnapshotAndLog) {
  base::SeededRandom random(1);
  damage(files_[1], random);
  ASSERT_OK(node_.start());
  node_.check_start();
  ASSERT_EQ(node_.notes().size(), 1u);
  EXPECT_NE(node_.notes()[0].find(files_[1]), std::string::npos);
  EXPECT_EQ(names(disk_, ".damaged").size(), 1u);
  // Later snapshots and restarts must be unaffected by the corrupt file.
  Entries entries(8);
  for (int i = 0; i < 60; ++i) ASSERT_TRUE(node_.commit(entries));
  disk_.power_loss();
  ASSERT_OK(node_.start());
  node_.check_start();
  EXPECT_TRUE(node_.notes().empty());
}

TEST_F(DamagedSnapshot, StartFailsWithoutChangingFilesIfAllSnapshotsAreCorrupt) {
  base::SeededRandom random(2);
  for (const std::string& name : files_) damage(name, random);
  // Ignore the reserve segment, which holds no data and is recreated at each start.
  const auto files = [this] {
    std::vector<std::string> all = disk_.list().value();
    std::erase(all, Wal::kReserveName);
    return all;
  };
  const auto before = files();
  const absl::Status started = node_.start();
  EXPECT_EQ(started.code(), absl::StatusCode::kDataLoss);
  EXPECT_NE(started.message().find("no readable snapshot"), std::string::npos) << started;
  EXPECT_EQ(files(), before);
  EXPECT_EQ(node_.start().code(), absl::StatusCode::kDataLoss) << "second start";
}

TEST_F(DamagedSnapshot, StartFailsIfLogDoesNotReachOlderSnapshot) {
  ASSERT_OK(disk_.remove(names(disk_, "wal-")[0]));
  base::SeededRandom random(3);
  damage(files_[1], random);
  EXPECT_EQ(node_.start().code(), absl::StatusCode::kDataLoss);
}

TEST_F(DamagedSnapshot, StartFailsIfLogIsMissing) {
  for (const std::string& name : names(disk_, "wal-")) ASSERT_OK(disk_.remove(name));
  EXPECT_EQ(node_.start().code(), absl::StatusCode::kDataLoss);
}

TEST(Snapshot, FailedSaveLeavesNoFileAndCanBeRetried) {
  SimulatedDisk disk(5);
  SnapshotStore snapshots(disk);
  disk.set_full(true);
  EXPECT_FALSE(snapshots.save({7, 1, "state"}).ok());
  EXPECT_TRUE(names(disk, "snapshot-").empty()) << "the temporary file must be removed";
  disk.set_full(false);
  EXPECT_OK(snapshots.save({7, 1, "state"}));
}

// Prints the size and encoding time of a snapshot with a full queue. The limits are loose and catch
// only gross regressions.
TEST(Snapshot, FullQueueEncodesWithinSizeAndTimeLimits) {
  OrderStateMachine state_machine;
  for (uint64_t index = 1; index <= 100'000; ++index) {
    Submit submit{{absl::StrCat("ord_0000000000000000000", 1'000'000 + index)},
                  {{"bk-0001", 1}, {"bk-0002", 2}},
                  {"EUR", 4'200},
                  std::string(40, 't'),
                  ShippingClass::kStandard,
                  std::string(60, 'c'),
                  kTakenAt + 120'000};
    state_machine.apply(index, {kTakenAt, std::move(submit)});
  }
  ASSERT_EQ(state_machine.waiting(), 100'000u);
  const auto begun = std::chrono::steady_clock::now();
  const std::string bytes = state_machine.encode();
  const auto encoded = std::chrono::steady_clock::now();
  const auto restored = OrderStateMachine::decode(bytes);
  const auto decoded = std::chrono::steady_clock::now();
  ASSERT_TRUE(restored.has_value());
  EXPECT_EQ(restored->state_hash(), state_machine.state_hash());
  const auto ms = [](auto duration) {
    return std::chrono::duration_cast<std::chrono::milliseconds>(duration).count();
  };
  std::printf("100000 waiting orders: %zu bytes, encoded in %lld ms, restored in %lld ms\n",
              bytes.size(), static_cast<long long>(ms(encoded - begun)),
              static_cast<long long>(ms(decoded - encoded)));
  EXPECT_LT(bytes.size(), 40u << 20);
  EXPECT_LT(encoded - begun, std::chrono::seconds(5));
}

}  // namespace
}  // namespace bookstore::order_executor
