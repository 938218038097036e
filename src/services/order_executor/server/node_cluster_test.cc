// Tests clusters of Nodes with real threads, simulated disks and an in-memory network.
#include <gtest/gtest.h>

#include <condition_variable>
#include <future>
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "order_executor/transport/peer_message.h"
#include "tests/fakes/order_executor/node_fixture.h"

namespace bookstore::order_executor {
namespace {

// Delivers messages between the attached nodes. Thread-safe.
class Post {
 public:
  void enter(raft::NodeId id, Node* node) {
    const std::lock_guard lock(mutex_);
    nodes_[id] = node;
  }
  void leave(raft::NodeId id) {
    const std::lock_guard lock(mutex_);
    nodes_.erase(id);
  }
  bool deliver(raft::NodeId from, const Member::Letter& letter, const Tidings& tidings) {
    const std::lock_guard lock(mutex_);
    const auto to = nodes_.find(letter.to);
    if (to == nodes_.end() || !nodes_.contains(from)) return false;
    to->second->deliver(from, {*decode_letter(encode_letter(letter.content))}, tidings);
    return true;
  }

 private:
  std::mutex mutex_;
  std::map<raft::NodeId, Node*> nodes_;
};

class PostPeers final : public Peers {
 public:
  PostPeers(raft::NodeId id, Post& post) : id_(id), post_(post) {}
  void start(std::function<void(raft::NodeId)> on_unreachable) override {
    on_unreachable_ = std::move(on_unreachable);
  }
  void send(std::vector<Member::Letter> letters, Tidings tidings) override {
    for (const Member::Letter& letter : letters) {
      if (!post_.deliver(id_, letter, tidings)) on_unreachable_(letter.to);
    }
  }
  std::string address(raft::NodeId id) const override { return absl::StrCat("member-", id); }
  void meet(raft::NodeId, const std::string&) override {}
  std::string group() const override { return "bookstore"; }

 private:
  const raft::NodeId id_;
  Post& post_;
  std::function<void(raft::NodeId)> on_unreachable_;
};

// Blocks sync() calls while it is closed.
class Gate {
 public:
  void set_open(bool open) {
    const std::lock_guard lock(mutex_);
    open_ = open;
    changed_.notify_all();
  }
  void pass() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return open_; });
  }

 private:
  std::mutex mutex_;  // guards the fields below
  std::condition_variable changed_;
  bool open_ = true;
};

class StallingFile final : public DiskFile {
 public:
  StallingFile(std::unique_ptr<DiskFile> file, Gate& gate) : file_(std::move(file)), gate_(gate) {}
  absl::Status write(uint64_t offset, std::string_view bytes) override {
    return file_->write(offset, bytes);
  }
  absl::Status sync() override {
    gate_.pass();
    return file_->sync();
  }
  absl::StatusOr<std::string> read(uint64_t offset, uint64_t size) override {
    return file_->read(offset, size);
  }
  absl::StatusOr<uint64_t> size() override { return file_->size(); }
  absl::Status truncate(uint64_t size) override { return file_->truncate(size); }
  absl::Status preallocate(uint64_t size) override { return file_->preallocate(size); }

 private:
  const std::unique_ptr<DiskFile> file_;
  Gate& gate_;
};

class StallingDisk final : public SharedDisk {
 public:
  StallingDisk(std::shared_ptr<SimulatedDisk> disk, Gate& gate)
      : SharedDisk(std::move(disk)), gate_(gate) {}
  absl::StatusOr<std::unique_ptr<DiskFile>> create(const std::string& name) override {
    return stalling(SharedDisk::create(name));
  }
  absl::StatusOr<std::unique_ptr<DiskFile>> open(const std::string& name) override {
    return stalling(SharedDisk::open(name));
  }

 private:
  absl::StatusOr<std::unique_ptr<DiskFile>> stalling(
      absl::StatusOr<std::unique_ptr<DiskFile>> file) {
    if (!file.ok()) return file;
    return std::make_unique<StallingFile>(*std::move(file), gate_);
  }
  Gate& gate_;
};

class NodeGroupTest : public testing::Test {
 protected:
  struct One {
    std::shared_ptr<SimulatedDisk> disk;
    Gate gate;  // stalls this member's disk
    std::unique_ptr<PostPeers> peers;
    std::unique_ptr<Node> node;
  };

  void start(raft::NodeId id) {
    One& one = ones_[id];
    if (one.disk == nullptr) one.disk = std::make_shared<SimulatedDisk>(id);
    one.peers = std::make_unique<PostPeers>(id, post_);
    Node::Config config;
    config.peers = one.peers.get();
    config.joins = id != 1;
    config.tick_ms = 10;
    config.replica.member.raft.id = id;
    config.replica.member.raft.disable_proposal_forwarding = true;
    config.replica.member.log.segment_size = 1 << 16;
    one.node = std::make_unique<Node>(config, std::make_unique<StallingDisk>(one.disk, one.gate),
                                      participants_, clock_);
    std::vector<std::string> notes;
    Node* const node = one.node.get();
    const auto started =
        node->start([this, node](const auto& transitions) { project(*node, transitions); },
                    [this, id](const std::string& reason) { on_death(id, reason); }, notes);
    ASSERT_TRUE(started.ok()) << started;
    node->on_database({clock_.wall_ms(), clock_.wall_ms()});
    post_.enter(id, node);
  }
  // Simulates a killed process: disconnects the node before destroying it.
  void kill(raft::NodeId id) {
    post_.leave(id);
    ones_.at(id).node.reset();
  }
  void TearDown() override {
    for (auto& [id, one] : ones_) post_.leave(id);
    for (auto& [id, one] : ones_) one.node.reset();
  }

  // Records a fatal error, on which a real process would exit.
  void on_death(raft::NodeId id, const std::string& reason) {
    const std::lock_guard lock(deaths_mutex_);
    EXPECT_EQ(id, mortal_) << reason;
    death_ = reason;
  }
  std::string death() {
    const std::lock_guard lock(deaths_mutex_);
    return death_;
  }

  static void project(Node& node, const std::vector<Transition>& transitions) {
    std::vector<RetiredOrder> done;
    for (const Transition& transition : transitions) {
      if (orders::terminal(transition.to)) done.push_back({transition.id, 0});
    }
    if (!done.empty()) node.projected(done);
  }

  // Polls until `condition` holds. Returns false on timeout.
  static bool soon(const std::function<bool()>& is_so) {
    const auto until = std::chrono::steady_clock::now() + kPatience;
    while (!is_so()) {
      if (std::chrono::steady_clock::now() > until) return false;
      std::this_thread::yield();
    }
    return true;
  }
  raft::NodeId leader() {
    for (const auto& [id, one] : ones_) {
      if (one.node != nullptr && one.node->status().leader) return id;
    }
    return raft::kNobody;
  }
  size_t voters(raft::NodeId at) {
    const auto group = ones_.at(at).node->status().group;
    return static_cast<size_t>(std::count_if(group->members.begin(), group->members.end(),
                                             [](const auto& one) { return !one.learner; }));
  }
  // Returns true if member `at` reports member `id` as active.
  bool answers(raft::NodeId at, raft::NodeId id) {
    const auto group = ones_.at(at).node->status().group;
    return std::any_of(group->members.begin(), group->members.end(),
                       [id](const auto& one) { return one.id == id && one.active; });
  }
  Node::AdminAnswer change(ClusterChange change, raft::NodeId id) {
    using Outcome = Node::AdminAnswer::Outcome;
    Node::AdminAnswer answer;
    // Retry on the current leader, because an election may intervene.
    EXPECT_TRUE(soon([&] {
      const raft::NodeId at = leader();
      if (at == raft::kNobody) return false;
      std::promise<absl::StatusOr<Node::AdminAnswer>> told;
      ones_.at(at).node->change_group(change, id, absl::StrCat("member-", id),
                                      [&told](auto result) { told.set_value(result); });
      auto future = told.get_future();
      BOOKSTORE_CHECK(future.wait_for(kPatience) == std::future_status::ready,
                      "the cluster change timed out");
      const auto heard = future.get();
      if (heard.ok()) answer = *heard;
      return heard.ok() && answer.outcome != Outcome::kNotLeader;
    }));
    return answer;
  }
  // Transfers leadership until `id` is the leader. On a busy host another member may win an
  // election first.
  void let_lead(raft::NodeId id) {
    ASSERT_TRUE(soon([&] {
      if (leader() != id) change(ClusterChange::kLead, id);
      return leader() == id;
    }));
  }
  // Bootstraps member 1 and adds members 2 and 3.
  void found_three() {
    start(1);
    start(2);
    start(3);
    for (const raft::NodeId id : {2, 3}) {
      ASSERT_TRUE(soon([&] {
        const auto answer = change(ClusterChange::kAdd, id);
        return answer.outcome == Node::AdminAnswer::Outcome::kDone ||
               answer.refusal.code == "already_member";
      }));
    }
    ASSERT_TRUE(soon([&] { return voters(1) == 3; }));
  }

  absl::StatusOr<Node::Submitted> submit(raft::NodeId at, const std::string& id) {
    std::promise<absl::StatusOr<Node::Submitted>> answer;
    const Submit order{{id},
                       {{"book", 1}},
                       {"EUR", 100},
                       "good",
                       ShippingClass::kExpress,
                       VectorClock().encode(),
                       clock_.wall_ms() + 120'000};
    ones_.at(at).node->submit(order, [&answer](auto result) { answer.set_value(result); });
    return answer.get_future().get();
  }
  absl::StatusOr<Node::Found> find(raft::NodeId at, const std::string& id) {
    std::promise<absl::StatusOr<Node::Found>> answer;
    ones_.at(at).node->find({id}, [&answer](auto result) { answer.set_value(result); });
    return answer.get_future().get();
  }

  Post post_;
  base::SystemClock clock_;
  InstantParticipants participants_;
  std::map<raft::NodeId, One> ones_;
  std::mutex deaths_mutex_;  // guards the fields below
  raft::NodeId mortal_ = raft::kNobody;
  std::string death_;
};

TEST_F(NodeGroupTest, AcceptedOrderSurvivesLeaderCrash) {
  found_three();
  let_lead(1);
  ASSERT_EQ(submit(1, "a")->outcome, Node::Outcome::kAccepted);
  EXPECT_EQ(submit(2, "b")->outcome, Node::Outcome::kNotLeader);
  const auto term = ones_.at(1).node->status().term;
  kill(1);
  ASSERT_TRUE(soon([&] { return leader() != raft::kNobody; }));
  EXPECT_GT(ones_.at(leader()).node->status().term, term);
  // The order completes under the new leader and is visible on the follower.
  EXPECT_TRUE(soon([&] {
    const auto found = find(leader() == 2 ? 3 : 2, "a");
    return found.ok() && found->known && found->known->state == State::kCompleted;
  }));
  ASSERT_EQ(submit(leader(), "c")->outcome, Node::Outcome::kAccepted);
  start(1);
  EXPECT_TRUE(soon([&] {
    const auto found = find(1, "c");
    return found.ok() && found->known && found->known->state == State::kCompleted;
  })) << "the restarted member must catch up";
}

TEST_F(NodeGroupTest, StoppingLeaderCompletesRequestsAndTransfersLeadership) {
  found_three();
  let_lead(1);
  std::promise<absl::StatusOr<Node::Submitted>> answer;
  ones_.at(1).node->submit({{"last"},
                            {{"book", 1}},
                            {"EUR", 100},
                            "good",
                            ShippingClass::kExpress,
                            VectorClock().encode(),
                            clock_.wall_ms() + 120'000},
                           [&answer](auto result) { answer.set_value(result); });
  ones_.at(1).node->stop();
  const auto last = answer.get_future().get();
  ASSERT_TRUE(last.ok()) << last.status();
  EXPECT_EQ(last->outcome, Node::Outcome::kAccepted);
  EXPECT_TRUE(soon([&] { return leader() == 2 || leader() == 3; }));
}

TEST_F(NodeGroupTest, MinorityRejectsRequestsAndReportsReason) {
  found_three();
  kill(2);
  kill(3);
  EXPECT_TRUE(soon([&] { return !ones_.at(1).node->status().leader; }));
  EXPECT_EQ(submit(1, "a")->outcome, Node::Outcome::kNotLeader);
  EXPECT_FALSE(find(1, "a").ok());
  EXPECT_TRUE(soon([&] {
    return ones_.at(1).node->status().not_ready_reason ==
           "no_leader: 1 of 3 members are reachable, 2 are needed";
  })) << ones_.at(1).node->status().not_ready_reason;
}

TEST_F(NodeGroupTest, ValidatesAndAppliesClusterChanges) {
  found_three();
  EXPECT_EQ(change(ClusterChange::kAdd, 2).refusal.code, "already_member");
  EXPECT_EQ(change(ClusterChange::kRemove, 9).refusal.code, "unknown_member");
  EXPECT_EQ(change(ClusterChange::kLead, 1).refusal.code, "already_leader");
  EXPECT_EQ(change(ClusterChange::kLead, 3).outcome, Node::AdminAnswer::Outcome::kDone);
  ASSERT_TRUE(soon([&] { return leader() == 3 && answers(3, 2); }));
  kill(2);
  ASSERT_TRUE(soon([&] { return !answers(3, 2); }));
  EXPECT_EQ(change(ClusterChange::kRemove, 1).refusal.code, "no_majority");
  EXPECT_EQ(change(ClusterChange::kRemove, 2).outcome, Node::AdminAnswer::Outcome::kDone);
  EXPECT_TRUE(soon([&] { return voters(3) == 2; }));
}

TEST_F(NodeGroupTest, LeaderWithStalledDiskStepsDownAndCatchesUp) {
  found_three();
  let_lead(1);
  ones_.at(1).gate.set_open(false);
  std::promise<absl::StatusOr<Node::Submitted>> answer;
  std::thread client([&] { answer.set_value(submit(1, "a")); });
  EXPECT_TRUE(soon([&] { return leader() == 2 || leader() == 3; }));
  EXPECT_EQ(submit(leader(), "b")->outcome, Node::Outcome::kAccepted);
  ones_.at(1).gate.set_open(true);
  client.join();
  EXPECT_TRUE(soon([&] {
    const auto found = find(1, "b");
    return found.ok() && found->known.has_value();
  })) << "the former leader must catch up";
}

TEST_F(NodeGroupTest, DivergedMemberHaltsAndRecoversFromLeader) {
  found_three();
  let_lead(1);
  kill(2);
  change_state(*ones_.at(2).disk);
  mortal_ = 2;
  start(2);
  // A new hash round starts only after the applied index changes.
  ASSERT_EQ(submit(leader(), "a")->outcome, Node::Outcome::kAccepted);
  ASSERT_TRUE(soon([&] { return !death().empty(); }));
  EXPECT_NE(death().find("state_hash_mismatch: after entry"), std::string::npos) << death();
  EXPECT_TRUE(soon([&] { return !ones_.at(1).node->status().differences.empty(); }));
  kill(2);
  start(2);  // the supervisor's restart
  ASSERT_EQ(submit(leader(), "b")->outcome, Node::Outcome::kAccepted);
  EXPECT_TRUE(soon([&] {
    const Node::Status status = ones_.at(1).node->status();
    return status.differences.empty() && status.states.answers.size() == 3;
  })) << "the state hashes must match after recovery";
  EXPECT_EQ(ones_.at(1).node->status().differences_found, 1u);
  EXPECT_TRUE(find(2, "b")->known.has_value());
}

TEST_F(NodeGroupTest, ClusterShrinksToSingleNode) {
  found_three();
  for (const raft::NodeId last : {3, 2}) {
    let_lead(last);
    ASSERT_TRUE(soon([&] {  // may be rejected with change_in_progress
      return change(ClusterChange::kRemove, last).outcome == Node::AdminAnswer::Outcome::kDone;
    })) << "the leader can remove itself";
    ASSERT_TRUE(soon([&] { return leader() != last && leader() != raft::kNobody; }));
  }
  EXPECT_EQ(submit(1, "a")->outcome, Node::Outcome::kAccepted);
}

}  // namespace
}  // namespace bookstore::order_executor
