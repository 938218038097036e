// Tests clusters of Nodes with real threads, simulated disks and an in-memory network.
#include <gtest/gtest.h>

#include <atomic>
#include <condition_variable>
#include <future>
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "order_executor/transport/peer_message.h"
#include "tests/fakes/order_executor/node_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::order_executor {
namespace {

// Delivers messages between the attached nodes. Thread-safe.
class InMemoryNetwork {
 public:
  void attach(raft::NodeId id, Node* node) {
    const std::lock_guard lock(mutex_);
    nodes_[id] = node;
  }
  void detach(raft::NodeId id) {
    const std::lock_guard lock(mutex_);
    nodes_.erase(id);
  }
  // Counts the calls of update_peer() for member `id`, over all transports.
  void count_address_update(raft::NodeId id) {
    const std::lock_guard lock(mutex_);
    ++address_updates_[id];
  }
  int address_updates(raft::NodeId id) {
    const std::lock_guard lock(mutex_);
    return address_updates_[id];
  }
  // Drops the next `count` messages that carry the state hash of their sender `id`.
  void lose_hashes(raft::NodeId id, int count) {
    const std::lock_guard lock(mutex_);
    hashes_to_lose_[id] = count;
  }
  bool deliver(raft::NodeId from, const RaftDriver::PeerMessage& peer_message,
               const PeerMetadata& metadata) {
    const std::lock_guard lock(mutex_);
    const auto to = nodes_.find(peer_message.to);
    if (to == nodes_.end() || !nodes_.contains(from)) return false;
    if (const auto* message = std::get_if<raft::Message>(&peer_message.content)) {
      if (message->to == lagging && message->type == raft::MessageType::kAppend) return true;
    }
    if (metadata.hash_round.hashes.contains(from) && hashes_to_lose_[from] > 0) {
      --hashes_to_lose_[from];
      return true;
    }
    to->second->deliver(from, {*decode_peer_message(encode_peer_message(peer_message.content))},
                        metadata);
    return true;
  }

  std::atomic<raft::NodeId> lagging = raft::kNoNode;  // receives heartbeats, but no entries

 private:
  std::mutex mutex_;
  std::map<raft::NodeId, Node*> nodes_;
  std::map<raft::NodeId, int> address_updates_, hashes_to_lose_;
};

class InMemoryTransport final : public Transport {
 public:
  InMemoryTransport(raft::NodeId id, InMemoryNetwork& network) : id_(id), network_(network) {}
  void start(std::function<void(raft::NodeId)> on_unreachable) override {
    on_unreachable_ = std::move(on_unreachable);
  }
  void send(std::vector<RaftDriver::PeerMessage> messages, PeerMetadata metadata) override {
    for (const RaftDriver::PeerMessage& peer_message : messages) {
      if (!network_.deliver(id_, peer_message, metadata)) on_unreachable_(peer_message.to);
    }
  }
  void join(const JoinRequest&, OnJoinResponse) override {}
  std::string address(raft::NodeId id) const override { return absl::StrCat("member-", id); }
  void update_peer(raft::NodeId id, const std::string&) override {
    network_.count_address_update(id);
  }
  std::string cluster() const override { return "bookstore"; }

 private:
  const raft::NodeId id_;
  InMemoryNetwork& network_;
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

class NodeClusterTest : public testing::Test {
 protected:
  struct TestMember {
    std::shared_ptr<SimulatedDisk> disk;
    Gate gate;  // stalls this member's disk
    std::unique_ptr<InMemoryTransport> transport;
    std::unique_ptr<Node> node;
  };

  void start(raft::NodeId id) {
    TestMember& member = members_[id];
    if (member.disk == nullptr) member.disk = std::make_shared<SimulatedDisk>(id);
    member.transport = std::make_unique<InMemoryTransport>(id, network_);
    Node::Config config;
    config.transport = member.transport.get();
    config.tick_ms = 10;
    config.replica.driver.raft.id = id;
    config.replica.driver.raft.disable_proposal_forwarding = true;
    config.replica.driver.log.segment_size = 1 << 16;
    if (id == 1) {
      ASSERT_OK(bootstrap_if_empty(*member.disk, config.replica.driver));
    }
    member.node = std::make_unique<Node>(
        config, std::make_unique<StallingDisk>(member.disk, member.gate), participants_, clock_);
    std::vector<std::string> notes;
    Node* const node = member.node.get();
    const auto started =
        node->start([this, node](const auto& transitions) { project(*node, transitions); },
                    [this, id](const std::string& reason) { on_fatal(id, reason); }, notes);
    ASSERT_OK(started);
    node->on_database({clock_.wall_ms(), clock_.wall_ms()});
    network_.attach(id, node);
  }
  // Simulates a killed process: disconnects the node before destroying it.
  void kill(raft::NodeId id) {
    network_.detach(id);
    members_.at(id).node.reset();
  }
  void TearDown() override {
    for (auto& [id, member] : members_) network_.detach(id);
    for (auto& [id, member] : members_) member.node.reset();
  }

  // Records a fatal error, on which a real process would exit.
  void on_fatal(raft::NodeId id, const std::string& reason) {
    const std::lock_guard lock(fatal_mutex_);
    EXPECT_EQ(id, expected_fatal_) << reason;
    fatal_reason_ = reason;
  }
  std::string fatal_reason() {
    const std::lock_guard lock(fatal_mutex_);
    return fatal_reason_;
  }

  static void project(Node& node, const std::vector<Transition>& transitions) {
    std::vector<RetiredOrder> done;
    for (const Transition& transition : transitions) {
      if (orders::terminal(transition.to)) done.push_back({transition.id, 0});
    }
    if (!done.empty()) node.projected(done);
  }

  // Polls until `condition` holds. Returns false on timeout.
  static bool eventually(const std::function<bool()>& condition) {
    const auto until = std::chrono::steady_clock::now() + kWaitTimeout;
    while (!condition()) {
      if (std::chrono::steady_clock::now() > until) return false;
      std::this_thread::yield();
    }
    return true;
  }
  raft::NodeId leader() {
    for (const auto& [id, member] : members_) {
      if (member.node != nullptr && member.node->status().leader) return id;
    }
    return raft::kNoNode;
  }
  size_t voters(raft::NodeId at) {
    const auto cluster = members_.at(at).node->status().cluster;
    return static_cast<size_t>(std::count_if(cluster->members.begin(), cluster->members.end(),
                                             [](const auto& member) { return !member.learner; }));
  }
  // Returns true if member `at` reports member `id` as active.
  bool is_active(raft::NodeId at, raft::NodeId id) {
    const auto cluster = members_.at(at).node->status().cluster;
    return std::any_of(cluster->members.begin(), cluster->members.end(),
                       [id](const auto& member) { return member.id == id && member.active; });
  }
  Node::AdminResult change(ClusterChange change, raft::NodeId id) {
    using Outcome = Node::AdminResult::Outcome;
    Node::AdminResult response;
    // Retry on the current leader, because an election may intervene.
    EXPECT_TRUE(eventually([&] {
      const raft::NodeId at = leader();
      if (at == raft::kNoNode) return false;
      std::promise<absl::StatusOr<Node::AdminResult>> promise;
      members_.at(at).node->change_cluster(
          change, id, absl::StrCat("member-", id),
          [&promise](const auto& result) { promise.set_value(result); });
      auto future = promise.get_future();
      BOOKSTORE_CHECK(future.wait_for(kWaitTimeout) == std::future_status::ready,
                      "the cluster change timed out");
      const auto received = future.get();
      if (received.ok()) response = *received;
      return received.ok() && response.outcome != Outcome::kNotLeader;
    }));
    return response;
  }
  // Transfers leadership until `id` is the leader. On a busy host another member may win an
  // election first.
  void make_leader(raft::NodeId id) {
    ASSERT_TRUE(eventually([&] {
      if (leader() != id) change(ClusterChange::kTransferLeadership, id);
      return leader() == id;
    }));
  }
  // Bootstraps member 1 and adds members 2 and 3.
  void bootstrap_three() {
    start(1);
    start(2);
    start(3);
    for (const raft::NodeId id : {2, 3}) {
      ASSERT_TRUE(eventually([&] {
        const auto response = change(ClusterChange::kAdd, id);
        return response.outcome == Node::AdminResult::Outcome::kDone ||
               response.rejection.code == "already_member";
      }));
    }
    ASSERT_TRUE(eventually([&] { return voters(1) == 3; }));
  }

  absl::StatusOr<Node::Submitted> submit(raft::NodeId at, const std::string& id) {
    std::promise<absl::StatusOr<Node::Submitted>> response;
    const Submit order{{id},
                       {{"book", 1}},
                       {"EUR", 100},
                       "good",
                       ShippingClass::kExpress,
                       VectorClock().encode(),
                       clock_.wall_ms() + 120'000};
    members_.at(at).node->submit(order,
                                 [&response](const auto& result) { response.set_value(result); });
    return response.get_future().get();
  }
  absl::StatusOr<Node::Found> find(raft::NodeId at, const std::string& id) {
    std::promise<absl::StatusOr<Node::Found>> response;
    members_.at(at).node->find({id},
                               [&response](const auto& result) { response.set_value(result); });
    return response.get_future().get();
  }

  InMemoryNetwork network_;
  base::SystemClock clock_;
  InstantParticipants participants_;
  std::map<raft::NodeId, TestMember> members_;
  std::mutex fatal_mutex_;  // guards the fields below
  raft::NodeId expected_fatal_ = raft::kNoNode;
  std::string fatal_reason_;
};

TEST_F(NodeClusterTest, AcceptedOrderSurvivesLeaderCrash) {
  bootstrap_three();
  make_leader(1);
  ASSERT_EQ(submit(1, "a")->outcome, Node::Outcome::kAccepted);
  EXPECT_EQ(submit(2, "b")->outcome, Node::Outcome::kNotLeader);
  const auto term = members_.at(1).node->status().term;
  kill(1);
  ASSERT_TRUE(eventually([&] { return leader() != raft::kNoNode; }));
  EXPECT_GT(members_.at(leader()).node->status().term, term);
  // The order completes under the new leader and is visible on the follower.
  EXPECT_TRUE(eventually([&] {
    const auto found = find(leader() == 2 ? 3 : 2, "a");
    return found.ok() && found->summary && found->summary->state == State::kCompleted;
  }));
  ASSERT_EQ(submit(leader(), "c")->outcome, Node::Outcome::kAccepted);
  start(1);
  EXPECT_TRUE(eventually([&] {
    const auto found = find(1, "c");
    return found.ok() && found->summary && found->summary->state == State::kCompleted;
  })) << "the restarted member must catch up";
}

TEST_F(NodeClusterTest, StoppingLeaderCompletesRequestsAndTransfersLeadership) {
  bootstrap_three();
  make_leader(1);
  std::promise<absl::StatusOr<Node::Submitted>> response;
  members_.at(1).node->submit({{"last"},
                               {{"book", 1}},
                               {"EUR", 100},
                               "good",
                               ShippingClass::kExpress,
                               VectorClock().encode(),
                               clock_.wall_ms() + 120'000},
                              [&response](const auto& result) { response.set_value(result); });
  members_.at(1).node->stop();
  const auto last = response.get_future().get();
  ASSERT_OK(last);
  EXPECT_EQ(last->outcome, Node::Outcome::kAccepted);
  EXPECT_TRUE(eventually([&] { return leader() == 2 || leader() == 3; }));
}

TEST_F(NodeClusterTest, MinorityRejectsRequestsAndReportsReason) {
  bootstrap_three();
  kill(2);
  kill(3);
  EXPECT_TRUE(eventually([&] { return !members_.at(1).node->status().leader; }));
  EXPECT_EQ(submit(1, "a")->outcome, Node::Outcome::kNotLeader);
  EXPECT_FALSE(find(1, "a").ok());
  EXPECT_TRUE(eventually([&] {
    return members_.at(1).node->status().not_ready_reason ==
           "no_leader: 1 of 3 members are reachable, 2 are needed";
  })) << members_.at(1).node->status().not_ready_reason;
}

TEST_F(NodeClusterTest, RestartedFollowerIsLocallyReadyOnlyAfterCatchingUp) {
  const auto reason = [&](raft::NodeId id) {
    return members_.at(id).node->status().not_voting_reason;
  };
  bootstrap_three();
  ASSERT_TRUE(eventually([&] { return (reason(1) + reason(2) + reason(3)).empty(); }));
  kill(3);
  ASSERT_TRUE(eventually([&] {
    const raft::NodeId at = leader();
    if (at == raft::kNoNode) return false;
    const auto submitted = submit(at, "missed");
    return submitted.ok() && submitted->outcome != Node::Outcome::kNotLeader;
  }));
  network_.lagging = 3;
  start(3);
  EXPECT_TRUE(eventually([&] { return reason(3) == "this member is catching up with the leader"; }))
      << reason(3);
  network_.lagging = raft::kNoNode;
  EXPECT_TRUE(eventually([&] { return reason(3).empty(); })) << reason(3);
  kill(1);
  kill(2);
  EXPECT_TRUE(eventually([&] { return reason(3) == "this member knows no leader"; })) << reason(3);
}

TEST_F(NodeClusterTest, ValidatesAndAppliesClusterChanges) {
  bootstrap_three();
  EXPECT_EQ(change(ClusterChange::kAdd, 2).rejection.code, "already_member");
  EXPECT_EQ(change(ClusterChange::kRemove, 9).rejection.code, "unknown_member");
  EXPECT_EQ(change(ClusterChange::kTransferLeadership, 1).rejection.code, "already_leader");
  EXPECT_EQ(change(ClusterChange::kTransferLeadership, 3).outcome,
            Node::AdminResult::Outcome::kDone);
  ASSERT_TRUE(eventually([&] { return leader() == 3 && is_active(3, 2); }));
  kill(2);
  ASSERT_TRUE(eventually([&] { return !is_active(3, 2); }));
  EXPECT_EQ(change(ClusterChange::kRemove, 1).rejection.code, "no_majority");
  EXPECT_EQ(change(ClusterChange::kRemove, 2).outcome, Node::AdminResult::Outcome::kDone);
  EXPECT_TRUE(eventually([&] { return voters(3) == 2; }));
}

TEST_F(NodeClusterTest, RejectedAddKeepsAddressOfExistingMember) {
  bootstrap_three();
  const int updates = network_.address_updates(2);
  EXPECT_GT(updates, 0) << "an accepted add must store the address";
  EXPECT_EQ(change(ClusterChange::kAdd, 2).rejection.code, "already_member");
  EXPECT_EQ(network_.address_updates(2), updates);
}

TEST_F(NodeClusterTest, LeaderWithStalledDiskStepsDownAndCatchesUp) {
  bootstrap_three();
  make_leader(1);
  members_.at(1).gate.set_open(false);
  std::promise<absl::StatusOr<Node::Submitted>> response;
  std::thread client([&] { response.set_value(submit(1, "a")); });
  EXPECT_TRUE(eventually([&] { return leader() == 2 || leader() == 3; }));
  EXPECT_EQ(submit(leader(), "b")->outcome, Node::Outcome::kAccepted);
  members_.at(1).gate.set_open(true);
  client.join();
  EXPECT_TRUE(eventually([&] {
    const auto found = find(1, "b");
    return found.ok() && found->summary.has_value();
  })) << "the former leader must catch up";
}

TEST_F(NodeClusterTest, StalledDisksAreReportedAndDelayOnlyTheAcknowledgement) {
  bootstrap_three();
  make_leader(1);
  for (auto& [id, member] : members_) member.gate.set_open(false);
  auto response = std::async(std::launch::async, [&] { return submit(1, "a"); });
  // Only a running event loop publishes a status.
  for (const raft::NodeId id : {1, 2, 3}) {
    EXPECT_TRUE(eventually([&] {
      return members_.at(id).node->status().slow_disk.starts_with("the disk is stalled");
    })) << id;
  }
  EXPECT_EQ(response.wait_for(std::chrono::seconds(0)), std::future_status::timeout);
  for (auto& [id, member] : members_) member.gate.set_open(true);
  EXPECT_EQ(response.get().value_or(Node::Submitted()).outcome, Node::Outcome::kAccepted);
}

TEST_F(NodeClusterTest, DivergedMemberHaltsAndRecoversFromLeader) {
  bootstrap_three();
  make_leader(1);
  kill(2);
  diverge_snapshots(*members_.at(2).disk);
  expected_fatal_ = 2;
  start(2);
  // A new hash round starts only after the applied index changes.
  ASSERT_EQ(submit(leader(), "a")->outcome, Node::Outcome::kAccepted);
  ASSERT_TRUE(eventually([&] { return !fatal_reason().empty(); }));
  EXPECT_NE(fatal_reason().find("state_hash_mismatch: after entry"), std::string::npos)
      << fatal_reason();
  EXPECT_TRUE(eventually([&] { return !members_.at(1).node->status().mismatches.empty(); }));
  kill(2);
  start(2);  // the supervisor's restart
  ASSERT_EQ(submit(leader(), "b")->outcome, Node::Outcome::kAccepted);
  EXPECT_TRUE(eventually([&] {
    const Node::Status status = members_.at(1).node->status();
    return status.mismatches.empty() && status.hash_round.hashes.size() == 3;
  })) << "the state hashes must match after recovery";
  EXPECT_EQ(members_.at(1).node->status().mismatches_found, 1u);
  EXPECT_TRUE(find(2, "b")->summary.has_value());
}

TEST_F(NodeClusterTest, DivergenceOfTheLastMemberToCompareIsReported) {
  bootstrap_three();
  make_leader(1);
  kill(2);
  ASSERT_EQ(submit(leader(), "a")->outcome, Node::Outcome::kAccepted);
  ASSERT_TRUE(eventually([&] { return members_.at(3).node->status().retired_ids == 1; }));
  make_leader(3);  // a new term starts a round at the final index, without member 2
  ASSERT_TRUE(eventually([&] {
    const Node::Status status = members_.at(3).node->status();
    return status.hash_round.term == status.term && status.hash_round.hashes.size() == 2;
  }));
  diverge_snapshots(*members_.at(2).disk);
  expected_fatal_ = 2;
  network_.lose_hashes(2, 10);
  start(2);
  ASSERT_TRUE(eventually([&] { return !fatal_reason().empty(); }));
  EXPECT_TRUE(eventually([&] { return members_.at(3).node->status().mismatches_found == 1; }));
  kill(2);
  start(2);
  EXPECT_TRUE(eventually([&] { return members_.at(2).node->status().mismatches_found == 1; }))
      << "the member itself must report it after its restart";
}

TEST_F(NodeClusterTest, ClusterShrinksToSingleNode) {
  bootstrap_three();
  for (const raft::NodeId last : {3, 2}) {
    make_leader(last);
    ASSERT_TRUE(eventually([&] {  // may be rejected with change_in_progress
      return change(ClusterChange::kRemove, last).outcome == Node::AdminResult::Outcome::kDone;
    })) << "the leader can remove itself";
    ASSERT_TRUE(eventually([&] { return leader() != last && leader() != raft::kNoNode; }));
  }
  EXPECT_EQ(submit(1, "a")->outcome, Node::Outcome::kAccepted);
}

}  // namespace
}  // namespace bookstore::order_executor
