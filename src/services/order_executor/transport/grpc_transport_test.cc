// Tests GrpcTransport over real connections.
#include "order_executor/transport/grpc_transport.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <condition_variable>
#include <filesystem>
#include <thread>

#include "absl/strings/str_cat.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::order_executor {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

constexpr std::chrono::seconds kWaitTimeout{10};

class GrpcTransportTest : public testing::Test {
 protected:
  // Records the index of each message that a member receives. Thread-safe.
  class ReceivedIndexes {
   public:
    void add(const std::vector<RaftDriver::Content>& messages) {
      const std::lock_guard lock(mutex_);
      for (const RaftDriver::Content& peer_message : messages) {
        indexes_.push_back(std::get<raft::Message>(peer_message).index);
      }
      changed_.notify_all();
    }
    std::vector<raft::Index> after(size_t count) {
      std::unique_lock lock(mutex_);
      changed_.wait_for(lock, kWaitTimeout, [&] { return indexes_.size() >= count; });
      return indexes_;
    }

   private:
    std::mutex mutex_;  // guards the fields below
    std::condition_variable changed_;
    std::vector<raft::Index> indexes_;
  };
  struct TestMember {
    ReceivedIndexes received;
    PeerMetadata metadata;  // of the last call; written before `received`, read after it
    std::unique_ptr<GrpcTransport> transport;
    std::unique_ptr<rpc::Server> server;
  };

  GrpcTransportTest() {
    std::string folder = "/tmp/bookstore-peers-XXXXXX";
    folder_ = mkdtemp(folder.data());
  }
  ~GrpcTransportTest() override {
    for (auto& [id, member] : members_) member.transport->release_held_replies();
    for (auto& [id, member] : members_) member.server.reset();
    for (auto& [id, member] : members_) member.transport.reset();
    std::filesystem::remove_all(folder_);
  }
  std::string address(raft::NodeId id) const { return absl::StrCat("unix:", folder_, "/", id); }
  void start(raft::NodeId id, std::map<raft::NodeId, std::string> known,
             const std::string& cluster = "shop") {
    TestMember& member = members_[id];
    member.transport =
        std::make_unique<GrpcTransport>(GrpcTransport::Config{.id = id,
                                                              .cluster = cluster,
                                                              .address = address(id),
                                                              .peer_addresses = std::move(known)},
                                        clock_, random_);
    member.transport->start([](raft::NodeId) {});
    member.server =
        std::make_unique<rpc::Server>(rpc::Server::Config{.listen = address(id)}, clock_);
    member.transport->serve(*member.server, {[&member](raft::NodeId, const auto& messages,
                                                       const PeerMetadata& metadata) {
      member.metadata = metadata;
      member.received.add(messages);
    }});
    const auto started = member.server->start();
    ASSERT_OK(started);
  }
  // Sends an append with one entry, or an empty one that only advances the commit index.
  void send(raft::NodeId from, raft::NodeId to, raft::Index index, bool with_entry = true) {
    raft::Message message;
    message.type = raft::MessageType::kAppend;
    message.from = from;
    message.to = to;
    message.index = index;
    if (with_entry) message.entries.emplace_back();
    members_.at(from).transport->send({{to, std::move(message)}}, metadata_);
  }

  PeerMetadata metadata_;  // sent with every message
  const base::SystemClock clock_;
  base::SystemRandom random_;
  std::string folder_;
  std::map<raft::NodeId, TestMember> members_;
};

TEST_F(GrpcTransportTest, LearnsSenderAddress) {
  start(1, {});
  start(2, {{1, address(1)}});
  send(2, 1, 7);
  EXPECT_THAT(members_[1].received.after(1), ElementsAre(7));
  EXPECT_EQ(members_[1].transport->address(2), address(2));
  send(1, 2, 8);
  EXPECT_THAT(members_[2].received.after(1), ElementsAre(8));
}

TEST_F(GrpcTransportTest, NewPeerAfterManyAddressChangesIsReachable) {
  start(1, {{2, address(2)}});
  start(3, {});
  for (raft::NodeId change = 1; change <= 100; ++change) {
    members_[1].transport->update_peer(2, address(100 + change));
  }
  members_[1].transport->update_peer(3, address(3));
  send(1, 3, 7);
  EXPECT_THAT(members_[3].received.after(1), ElementsAre(7));
}

TEST_F(GrpcTransportTest, HundredthAddressChangeIsFollowedAndIdleClientsAreDestroyed) {
  start(1, {{2, address(100)}});
  start(2, {});
  GrpcTransport& transport = *members_[1].transport;
  for (raft::NodeId change = 1; change < 100; ++change)
    transport.update_peer(2, address(100 + change));
  transport.update_peer(2, address(2));
  EXPECT_EQ(transport.address(2), address(2));
  EXPECT_EQ(transport.retired_connections(), 0u);
  send(1, 2, 7);
  EXPECT_THAT(members_[2].received.after(1), ElementsAre(7));
}

// The response carries the new address, so the client is retired from inside its own callback.
TEST_F(GrpcTransportTest, ClientRetiredDuringItsCallIsDestroyedAfterTheCall) {
  start(1, {{2, absl::StrCat("unix:", folder_, "/./2")}});  // an alias of address(2)
  start(2, {});
  send(1, 2, 7);
  ASSERT_THAT(members_[2].received.after(1), ElementsAre(7));
  send(2, 1, 8);
  ASSERT_THAT(members_[1].received.after(1), ElementsAre(8));
  GrpcTransport& transport = *members_[1].transport;
  EXPECT_EQ(transport.address(2), address(2));
  const auto deadline = std::chrono::steady_clock::now() + kWaitTimeout;
  while (transport.retired_connections() > 0 && std::chrono::steady_clock::now() < deadline) {
    transport.send({}, {});
    std::this_thread::yield();
  }
  EXPECT_EQ(transport.retired_connections(), 0u);
}

TEST_F(GrpcTransportTest, RejectsMessagesFromAnotherCluster) {
  start(1, {});
  start(2, {{1, address(1)}}, "another");
  start(3, {{1, address(1)}});
  send(2, 1, 7);
  send(3, 1, 8);
  EXPECT_THAT(members_[1].received.after(1), ElementsAre(8));
  EXPECT_EQ(members_[1].transport->address(2), "");
}

TEST_F(GrpcTransportTest, ResponseIsPiggybackedOnReply) {
  start(1, {{2, address(2)}});
  start(2, {{1, address(1)}});
  send(1, 2, 7);
  EXPECT_THAT(members_[2].received.after(1), ElementsAre(7));
  send(2, 1, 8);
  EXPECT_THAT(members_[1].received.after(1), ElementsAre(8));
  EXPECT_EQ(members_[1].server->counters().calls, 0u);
}

TEST_F(GrpcTransportTest, DeliversWhenReceiverSendsNoResponses) {
  start(1, {{2, address(2)}});
  start(2, {});
  for (const raft::Index index : {7, 8, 9, 10}) {
    send(1, 2, index);
    EXPECT_EQ(members_[2].received.after(index - 6).back(), index);
  }
}

TEST_F(GrpcTransportTest, MetadataIsSentWithMessages) {
  start(1, {});
  start(2, {{1, address(1)}});
  metadata_ = {.time_ms = 5,
               .max_readable_format = 4,
               .max_writable_format = 3,
               .cluster_format = 2,
               .cluster_version = "9"};
  metadata_.hash_round = {7, 100, {{1, 11}, {2, UINT64_MAX}}};
  send(2, 1, 7);
  EXPECT_THAT(members_[1].received.after(1), ElementsAre(7));
  const PeerMetadata& received = members_[1].metadata;
  EXPECT_EQ(received.time_ms, 5);
  EXPECT_EQ(received.max_readable_format, 4u);
  EXPECT_EQ(received.max_writable_format, 3u);
  EXPECT_EQ(received.cluster_format, 2u);
  EXPECT_EQ(received.cluster_version, "9");
  EXPECT_EQ(received.hash_round.term, 7u);
  EXPECT_EQ(received.hash_round.index, 100u);
  EXPECT_EQ(received.hash_round.hashes, metadata_.hash_round.hashes);
}

TEST_F(GrpcTransportTest, CommitOnlyAppendWaitsForNextMessage) {
  start(1, {});
  start(2, {{1, address(1)}});
  send(2, 1, 7, false);
  send(2, 1, 8, false);
  EXPECT_THAT(members_[1].received.after(0), IsEmpty());
  send(2, 1, 9);
  EXPECT_THAT(members_[1].received.after(3), ElementsAre(7, 8, 9));
}

}  // namespace
}  // namespace bookstore::order_executor
