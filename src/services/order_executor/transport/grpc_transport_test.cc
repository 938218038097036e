// Tests GrpcTransport over real connections.
#include "order_executor/transport/grpc_transport.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <condition_variable>
#include <filesystem>
#include <thread>

#include "absl/strings/str_cat.h"

namespace bookstore::order_executor {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

constexpr std::chrono::seconds kPatience{10};

class RpcPeersTest : public testing::Test {
 protected:
  // Records the index of each message that a member receives. Thread-safe.
  class Heard {
   public:
    void add(const std::vector<Member::Content>& letters) {
      const std::lock_guard lock(mutex_);
      for (const Member::Content& letter : letters) {
        indexes_.push_back(std::get<raft::Message>(letter).index);
      }
      changed_.notify_all();
    }
    std::vector<raft::Index> after(size_t count) {
      std::unique_lock lock(mutex_);
      changed_.wait_for(lock, kPatience, [&] { return indexes_.size() >= count; });
      return indexes_;
    }

   private:
    std::mutex mutex_;  // guards the fields below
    std::condition_variable changed_;
    std::vector<raft::Index> indexes_;
  };
  struct One {
    Heard heard;
    Tidings tidings;  // of the last call; written before `received`, read after it
    std::unique_ptr<RpcPeers> peers;
    std::unique_ptr<rpc::Server> server;
  };

  RpcPeersTest() {
    std::string folder = "/tmp/bookstore-peers-XXXXXX";
    folder_ = mkdtemp(folder.data());
  }
  ~RpcPeersTest() override {
    for (auto& [id, one] : ones_) one.peers->end_replies();
    for (auto& [id, one] : ones_) one.server.reset();
    for (auto& [id, one] : ones_) one.peers.reset();
    std::filesystem::remove_all(folder_);
  }
  std::string address(raft::NodeId id) const { return absl::StrCat("unix:", folder_, "/", id); }
  void start(raft::NodeId id, std::map<raft::NodeId, std::string> known,
             const std::string& group = "shop") {
    One& one = ones_[id];
    one.peers = std::make_unique<RpcPeers>(
        RpcPeers::Config{
            .id = id, .group = group, .address = address(id), .known = std::move(known)},
        clock_, random_);
    one.peers->start([](raft::NodeId) {});
    one.server = std::make_unique<rpc::Server>(rpc::Server::Config{.listen = address(id)}, clock_);
    one.peers->serve(*one.server,
                     [&one](raft::NodeId, const auto& letters, const Tidings& tidings) {
                       one.tidings = tidings;
                       one.heard.add(letters);
                     });
    const auto started = one.server->start();
    ASSERT_TRUE(started.ok()) << started.status();
  }
  // Sends an append with one entry, or an empty one that only advances the commit index.
  void send(raft::NodeId from, raft::NodeId to, raft::Index index, bool with_entry = true) {
    raft::Message message;
    message.type = raft::MessageType::kAppend;
    message.from = from;
    message.to = to;
    message.index = index;
    if (with_entry) message.entries.emplace_back();
    ones_.at(from).peers->send({{to, std::move(message)}}, tidings_);
  }

  Tidings tidings_;  // sent with every message
  const base::SystemClock clock_;
  base::SystemRandom random_;
  std::string folder_;
  std::map<raft::NodeId, One> ones_;
};

TEST_F(RpcPeersTest, LearnsSenderAddress) {
  start(1, {});
  start(2, {{1, address(1)}});
  send(2, 1, 7);
  EXPECT_THAT(ones_[1].heard.after(1), ElementsAre(7));
  EXPECT_EQ(ones_[1].peers->address(2), address(2));
  send(1, 2, 8);
  EXPECT_THAT(ones_[2].heard.after(1), ElementsAre(8));
}

TEST_F(RpcPeersTest, NewPeerAfterManyAddressChangesIsReachable) {
  start(1, {{2, address(2)}});
  start(3, {});
  for (raft::NodeId change = 1; change <= 100; ++change) {
    ones_[1].peers->meet(2, address(100 + change));
  }
  ones_[1].peers->meet(3, address(3));
  send(1, 3, 7);
  EXPECT_THAT(ones_[3].heard.after(1), ElementsAre(7));
}

TEST_F(RpcPeersTest, HundredthAddressChangeIsFollowedAndIdleClientsAreDestroyed) {
  start(1, {{2, address(100)}});
  start(2, {});
  RpcPeers& peers = *ones_[1].peers;
  for (raft::NodeId change = 1; change < 100; ++change) peers.meet(2, address(100 + change));
  peers.meet(2, address(2));
  EXPECT_EQ(peers.address(2), address(2));
  EXPECT_EQ(peers.retired_connections(), 0u);
  send(1, 2, 7);
  EXPECT_THAT(ones_[2].heard.after(1), ElementsAre(7));
}

// The response carries the new address, so the client is retired from inside its own callback.
TEST_F(RpcPeersTest, ClientRetiredDuringItsCallIsDestroyedAfterTheCall) {
  start(1, {{2, absl::StrCat("unix:", folder_, "/./2")}});  // an alias of address(2)
  start(2, {});
  send(1, 2, 7);
  ASSERT_THAT(ones_[2].heard.after(1), ElementsAre(7));
  send(2, 1, 8);
  ASSERT_THAT(ones_[1].heard.after(1), ElementsAre(8));
  RpcPeers& peers = *ones_[1].peers;
  EXPECT_EQ(peers.address(2), address(2));
  const auto deadline = std::chrono::steady_clock::now() + kPatience;
  while (peers.retired_connections() > 0 && std::chrono::steady_clock::now() < deadline) {
    peers.send({}, {});
    std::this_thread::yield();
  }
  EXPECT_EQ(peers.retired_connections(), 0u);
}

TEST_F(RpcPeersTest, RejectsMessagesFromAnotherCluster) {
  start(1, {});
  start(2, {{1, address(1)}}, "another");
  start(3, {{1, address(1)}});
  send(2, 1, 7);
  send(3, 1, 8);
  EXPECT_THAT(ones_[1].heard.after(1), ElementsAre(8));
  EXPECT_EQ(ones_[1].peers->address(2), "");
}

TEST_F(RpcPeersTest, ResponseIsPiggybackedOnReply) {
  start(1, {{2, address(2)}});
  start(2, {{1, address(1)}});
  send(1, 2, 7);
  EXPECT_THAT(ones_[2].heard.after(1), ElementsAre(7));
  send(2, 1, 8);
  EXPECT_THAT(ones_[1].heard.after(1), ElementsAre(8));
  EXPECT_EQ(ones_[1].server->counters().calls, 0u);
}

TEST_F(RpcPeersTest, DeliversWhenReceiverSendsNoResponses) {
  start(1, {{2, address(2)}});
  start(2, {});
  for (const raft::Index index : {7, 8, 9, 10}) {
    send(1, 2, index);
    EXPECT_EQ(ones_[2].heard.after(index - 6).back(), index);
  }
}

TEST_F(RpcPeersTest, MetadataIsSentWithMessages) {
  start(1, {});
  start(2, {{1, address(1)}});
  tidings_ = {.time_ms = 5, .reads = 4, .agrees_to = 3, .group_format = 2, .group_version = "9"};
  tidings_.states = {7, 100, {{1, 11}, {2, UINT64_MAX}}};
  send(2, 1, 7);
  EXPECT_THAT(ones_[1].heard.after(1), ElementsAre(7));
  const Tidings& heard = ones_[1].tidings;
  EXPECT_EQ(heard.time_ms, 5);
  EXPECT_EQ(heard.reads, 4u);
  EXPECT_EQ(heard.agrees_to, 3u);
  EXPECT_EQ(heard.group_format, 2u);
  EXPECT_EQ(heard.group_version, "9");
  EXPECT_EQ(heard.states.term, 7u);
  EXPECT_EQ(heard.states.index, 100u);
  EXPECT_EQ(heard.states.answers, tidings_.states.answers);
}

TEST_F(RpcPeersTest, CommitOnlyAppendWaitsForNextMessage) {
  start(1, {});
  start(2, {{1, address(1)}});
  send(2, 1, 7, false);
  send(2, 1, 8, false);
  EXPECT_THAT(ones_[1].heard.after(0), IsEmpty());
  send(2, 1, 9);
  EXPECT_THAT(ones_[1].heard.after(3), ElementsAre(7, 8, 9));
}

}  // namespace
}  // namespace bookstore::order_executor
