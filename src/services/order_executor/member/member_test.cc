// Scenarios of Members on simulated disks, with an in-memory database and an instant network.
#include "order_executor/member/member.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "order_executor/storage/bootstrap.h"
#include "order_executor/storage/wal_format.h"
#include "tests/fakes/order_executor/fake_participants.h"
#include "tests/fakes/order_executor/in_memory_cluster_database.h"
#include "tests/fakes/order_executor/simulated_disk.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::order_executor {
namespace {

using cluster_record::Phase;
using MemberState = Member::State;

// Runs hosts in steps of one tick. Hosts 1 to `size` run the members with the same ids.
class MemberCluster {
 public:
  struct Host {
    raft::NodeId id = 0;
    std::unique_ptr<SimulatedDisk> disk = std::make_unique<SimulatedDisk>(1);
    std::unique_ptr<Member> member;
    std::map<raft::NodeId, int> routes;
    std::optional<JoinRequest> last_join;
    std::optional<uint64_t> crash_in_replacement;  // after this many disk operations
  };

  explicit MemberCluster(uint32_t size) : size_(size) {
    for (uint32_t id = 1; id <= size; ++id) hosts[static_cast<int>(id)].id = id;
  }

  absl::Status try_start(int address) {
    Host& host = hosts.at(address);
    Member::Config config{.address = std::to_string(address), .expected_voters = size_};
    config.replica.driver.raft.id = host.id;
    config.replica.driver.raft.election_ticks = 6;
    config.replica.driver.raft.heartbeat_ticks = 2;
    config.replica.driver.log.segment_size = 8'192;
    std::vector<std::string> notes;
    auto member = Member::start(*host.disk, config, random, now_ms, notes);
    if (member.ok()) host.member = std::move(*member);
    for (uint32_t id = 1; id <= size_; ++id) host.routes[id] = static_cast<int>(id);
    return member.status();
  }
  void start(int address) { EXPECT_EQ(try_start(address), absl::OkStatus()); }
  void stop(int address) {
    hosts.at(address).member.reset();
    hosts.at(address).disk->power_loss();
  }
  void restart_with(int address, std::unique_ptr<SimulatedDisk> disk) {
    stop(address);
    hosts.at(address).disk = std::move(disk);
    start(address);
  }
  void start_all() {
    for (auto& [address, host] : hosts) start(address);
    EXPECT_TRUE(becomes_healthy());
  }
  std::unique_ptr<SimulatedDisk> image(int address) { return hosts.at(address).disk->copy(1); }

  // Returns false if `condition` does not hold within `limit_ms`.
  bool run_until(const std::function<bool()>& condition, base::DurationMs limit_ms = 20'000) {
    for (const base::SteadyMs end_ms = now_ms + limit_ms; !condition(); now_ms += 50) {
      if (now_ms >= end_ms) return false;
      for (auto& [address, host] : hosts) {
        if (host.member) host.member->replica().tick(now_ms);
      }
      for (int round = 0; round < 4; ++round) {
        for (auto& [address, host] : hosts) step(address, host);
      }
    }
    return true;
  }
  void run_for(base::DurationMs duration_ms) {
    run_until([] { return false; }, duration_ms);
  }

  // Returns the address of the member that accepts orders, or 0.
  int leader() const {
    for (const auto& [address, host] : hosts) {
      if (host.member && host.member->replica().leading()) return address;
    }
    return 0;
  }
  int follower() const { return leader() == 1 ? 2 : 1; }
  Member& member(int address) { return *hosts.at(address).member; }
  Member::Status status(int address) { return member(address).status(now_ms); }
  bool reaches(int address, MemberState state) {
    return run_until([&] { return status(address).state == state; });
  }
  bool closes(int address, std::string_view code) {
    return run_until([&] { return status(address).closure.code == code; }) && leader() == 0;
  }
  bool becomes_healthy() {
    return run_until([this] {
      if (leader() == 0) return false;
      const RaftDriver& lead = member(leader()).replica().driver();
      const auto is_current = [&](const auto& host) {
        const Member* running = host.second.member.get();
        return running != nullptr && running->status(now_ms).state == MemberState::kActive &&
               running->cluster_id() == database.cluster.id &&
               running->replica().driver().applied() == lead.applied();
      };
      return lead.configuration().voters.size() == size_ &&
             std::ranges::count_if(hosts, is_current) == size_;
    });
  }

  cluster_record::OrderRow& add_row(const std::string& id, State state, uint64_t index = 0) {
    return database.orders[{id}].row = {.id = {id},
                                        .state = state,
                                        .executor_index = index,
                                        .book_ids = {"book"},
                                        .quantities = {1},
                                        .amount = {"EUR", 500},
                                        .card_token = "good"};
  }
  void submit(const std::string& id) {
    add_row(id, State::kSubmitting);
    Submit order{{id}, {{"book", 1}}, {"EUR", 500}, "good"};
    order.accept_before_ms = INT64_MAX / 2;
    member(leader()).replica().submit(
        order, false, [](const auto&) {}, now_ms);
  }
  bool completes(const std::string& id) {
    return run_until([&] { return database.orders.at({id}).row.state == State::kCompleted; });
  }
  // Executes an order, and waits until every member has recorded its progress.
  bool sells(const std::string& id) {
    if (leader() == 0) return false;
    submit(id);
    const bool completed = completes(id);
    run_for(1'500);
    return completed;
  }

  std::map<int, Host> hosts;  // by address
  InMemoryClusterDatabase database;
  FakeParticipants participants{{{"book", 100}}};
  base::SeededRandom random{1};
  base::SteadyMs now_ms = 0;
  bool database_is_up = true;
  bool participants_are_up = true;

 private:
  void step(int address, Host& host) {
    if (!host.member) return;
    Member& self = *host.member;
    if (self.replacement_due()) {
      if (const auto operations = std::exchange(host.crash_in_replacement, std::nullopt)) {
        host.disk->crash_after(*operations);
      }
      self.replace_log(now_ms);
      if (host.disk->crashed()) return stop(address);
      host.disk->crash_after(UINT32_MAX);
    }
    if (const auto request = self.next_database_request(now_ms)) {
      absl::StatusOr<cluster_record::Record> record = absl::UnavailableError("no connection");
      if (database_is_up) record = database.exchange(*request, 1'790'000'000'000 + now_ms);
      self.on_database(record, now_ms);
      for (const auto& peer : self.running_peers()) host.routes[peer.id] = std::stoi(peer.address);
    }
    if (const auto request = self.next_join_request(now_ms)) send_join(address, host, *request);
    Replica& replica = self.replica();
    replica.step(now_ms);
    while (const auto write = replica.next_write()) {
      replica.written(*write, replica.write(*write), now_ms);
    }
    dispatch(address, host, replica.take_work());
  }

  void send_join(int address, Host& host, const JoinRequest& request) {
    host.last_join = request;
    for (const auto& [id, route] : host.routes) {
      Host& peer = hosts.at(route);
      if (id == host.id || !peer.member) continue;
      const JoinResponse response = peer.member->join(request, now_ms);
      if (response.admitted_term != 0) peer.routes[host.id] = address;
      host.member->on_join_response(id, request, response, now_ms);
    }
  }

  void dispatch(int address, Host& host, Replica::Work work) {
    const PeerMetadata metadata = host.member->peer_metadata(now_ms);
    for (RaftDriver::PeerMessage& message : work.messages) {
      Host& peer = hosts.at(host.routes.at(message.to));
      if (!peer.member || !peer.member->check_peer(host.id, metadata).ok()) continue;
      peer.routes[host.id] = address;
      peer.member->receive(host.id, metadata, {std::move(message.content)}, now_ms);
    }
    Replica& replica = host.member->replica();
    for (const Replica::OutgoingBatch& batch : work.calls) {
      absl::StatusOr<std::vector<ClockedResult>> reply = absl::UnavailableError("down");
      if (participants_are_up) reply = participants.call(batch.call);
      for (const auto& id : batch.request.ids) database.orders[id].row.known_to_inventory = true;
      replica.on_reply(batch.request, batch.coordinator, reply, now_ms);
    }
    for (const Transition& transition : work.transitions) {
      if (!database.record_projection(host.member->known_projected_index(), transition.index))
        return;
      cluster_record::OrderRow& row = database.orders[transition.id].row;
      row.state = transition.to;
      row.executor_index = transition.index;
      if (orders::terminal(row.state)) replica.on_projected({{transition.id, 0}});
    }
  }

  const uint32_t size_;
};

std::unique_ptr<SimulatedDisk> empty_directory() {
  return std::make_unique<SimulatedDisk>(1);
}

bool mentions(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

TEST(Member, BootstrapsOneClusterInEveryStartOrderAfterAllPeersHaveResponded) {
  std::vector<int> order = {1, 2, 3};
  do {
    MemberCluster cluster(3);
    for (const int address : order) {
      EXPECT_EQ(cluster.database.cluster.phase, Phase::kNone);
      cluster.start(address);
      cluster.run_for(3'000);
    }
    ASSERT_TRUE(cluster.becomes_healthy());
    EXPECT_TRUE(cluster.sells("a"));
  } while (std::ranges::next_permutation(order).found);
}

TEST(Member, WaitsToBootstrapWhileAPeerOrTheDatabaseDoesNotRespond) {
  MemberCluster cluster(3);
  cluster.start(1);
  cluster.start(2);
  cluster.run_for(60'000);
  EXPECT_EQ(cluster.status(1).reason,
            "waiting to bootstrap: 2 of 3 expected members have responded");
  cluster.database_is_up = false;
  cluster.start(3);
  cluster.run_for(60'000);
  EXPECT_EQ(cluster.status(3).reason, "waiting for the database: no connection");
  EXPECT_EQ(cluster.leader(), 0);
  cluster.database_is_up = true;
  EXPECT_TRUE(cluster.becomes_healthy());
}

TEST(Member, FirstMemberRecoversFromACrashAtEveryDiskOperation) {
  for (uint64_t operations = 0;; ++operations) {
    MemberCluster cluster(1);
    cluster.hosts[1].disk = std::make_unique<SimulatedDisk>(operations);
    cluster.hosts[1].crash_in_replacement = operations;
    cluster.start(1);
    if (!cluster.run_until([&] { return !cluster.hosts[1].member; }, 1'000)) {
      EXPECT_GT(operations, 10u);
      return;
    }
    cluster.start(1);
    ASSERT_TRUE(cluster.becomes_healthy()) << operations;
    ASSERT_TRUE(cluster.sells("a")) << operations;
  }
}

TEST(Member, OldCopyRecoversFromACrashAtEveryDiskOperationOfItsReplacement) {
  for (uint64_t operations = 0;; ++operations) {
    MemberCluster cluster(3);
    cluster.start_all();
    const int old = cluster.follower();
    auto image = cluster.hosts[old].disk->copy(operations);
    ASSERT_TRUE(cluster.sells("a"));
    cluster.hosts[old].crash_in_replacement = operations;
    cluster.restart_with(old, std::move(image));
    if (!cluster.run_until([&] { return !cluster.hosts[old].member; }, 2'000)) {
      EXPECT_GT(operations, 10u);
      return;
    }
    cluster.start(old);
    ASSERT_TRUE(cluster.becomes_healthy()) << operations;
  }
}

TEST(Member, LogWithoutClusterIdIsRefusedByAnEmptyDatabase) {
  MemberCluster cluster(1);
  ASSERT_OK(RaftStorage::bootstrap(*cluster.hosts[1].disk, {.voters = {1}},
                                   OrderStateMachine().encode()));
  cluster.start(1);
  ASSERT_TRUE(cluster.reaches(1, MemberState::kRefused));
  EXPECT_EQ(cluster.database.cluster.phase, Phase::kNone);
}

TEST(Member, DirectoryOfAnotherMemberFailsTheStart) {
  MemberCluster cluster(3);
  cluster.start_all();
  cluster.stop(2);
  cluster.hosts[2].disk = cluster.image(1);
  const absl::Status started = cluster.try_start(2);
  EXPECT_TRUE(absl::IsFailedPrecondition(started));
  EXPECT_TRUE(mentions(started.ToString(), "belongs to member 1")) << started;
}

TEST(Member, DirectoryOfAnotherShopIsRefusedAndTheOthersKeepSelling) {
  MemberCluster cluster(3), other(3);
  other.random.next();
  cluster.start_all();
  other.start_all();
  const int foreign = cluster.follower();
  cluster.restart_with(foreign, other.image(foreign));
  ASSERT_TRUE(cluster.reaches(foreign, MemberState::kRefused));
  EXPECT_EQ(cluster.status(foreign).closure.code, cluster_record::kClusterMismatch);
  EXPECT_TRUE(cluster.sells("a"));
  EXPECT_EQ(cluster.member(foreign).cluster_id(), other.database.cluster.id);
  const PeerMetadata metadata = other.member(3).peer_metadata(0);
  EXPECT_TRUE(absl::IsFailedPrecondition(cluster.member(cluster.leader()).check_peer(3, metadata)));
}

TEST(Member, CloneIsRefusedWhileTheOriginalRunsAndTakesOverAfterItStops) {
  for (const bool is_empty : {false, true}) {
    MemberCluster cluster(3);
    cluster.start_all();
    const int original = cluster.follower();
    cluster.hosts[4].id = static_cast<raft::NodeId>(original);
    if (!is_empty) cluster.hosts[4].disk = cluster.image(original);
    cluster.start(4);
    ASSERT_TRUE(cluster.reaches(4, MemberState::kRefused));
    cluster.run_for(10'000);
    EXPECT_TRUE(cluster.sells("a"));
    EXPECT_EQ(cluster.status(4).state, MemberState::kRefused);
    EXPECT_EQ(cluster.status(original).state, MemberState::kActive);
    cluster.stop(original);
    EXPECT_TRUE(cluster.reaches(4, MemberState::kLostEntries));
    EXPECT_TRUE(cluster.becomes_healthy());
  }
}

TEST(Member, MemberThatFellBehindIsFoundAtItsNewAddress) {
  MemberCluster cluster(3);
  cluster.start_all();
  const int moved = cluster.follower();
  cluster.stop(moved);
  ASSERT_TRUE(cluster.sells("a"));
  cluster.hosts[4] = {.id = static_cast<raft::NodeId>(moved), .disk = cluster.image(moved)};
  cluster.start(4);
  EXPECT_TRUE(cluster.becomes_healthy());
}

TEST(Member, WipedMemberDoesNotVoteAndRejoinsWhenALeaderExists) {
  MemberCluster cluster(3);
  cluster.start_all();
  ASSERT_TRUE(cluster.sells("a"));
  const int leader = cluster.leader(), wiped = cluster.follower();
  const std::string id = cluster.database.cluster.id;
  cluster.stop(leader);
  cluster.restart_with(wiped, empty_directory());
  EXPECT_FALSE(cluster.run_until([&] { return cluster.leader() != 0; }));
  EXPECT_EQ(cluster.status(wiped).state, MemberState::kLostEntries);
  cluster.start(leader);
  EXPECT_TRUE(cluster.becomes_healthy());
  EXPECT_EQ(cluster.database.cluster.id, id);
}

TEST(Member, EmptyDirectoryBesideRestoredDatabaseIsNoLoss) {
  for (const char* code : {cluster_record::kRestored, cluster_record::kDrill}) {
    MemberCluster cluster(3);
    cluster.start_all();
    ASSERT_TRUE(cluster.sells("a"));
    cluster.database.cluster.closed_code = code;
    for (int member = 1; member <= 3; ++member) cluster.restart_with(member, empty_directory());
    EXPECT_FALSE(cluster.run_until([&] { return cluster.leader() != 0; }));
    EXPECT_EQ(cluster.status(1).state, MemberState::kStarting);
    EXPECT_EQ(cluster.status(1).reason, cluster_record::make_closure(code).reason);
  }
}

TEST(Member, OldCopyIsReportedAndItsFilesAreKept) {
  MemberCluster cluster(3);
  cluster.start_all();
  const int old = cluster.follower();
  auto image = cluster.image(old);
  ASSERT_TRUE(cluster.sells("a"));
  cluster.restart_with(old, std::move(image));
  ASSERT_TRUE(cluster.reaches(old, MemberState::kLostEntries));
  EXPECT_TRUE(mentions(cluster.status(old).reason, "but it had applied entry"));
  EXPECT_TRUE(cluster.becomes_healthy());
  EXPECT_TRUE(std::ranges::any_of(cluster.hosts[old].disk->list().value(), [](const auto& name) {
    return name.starts_with("replaced-wal-");
  }));
}

TEST(Member, CopyFromBeforeTheLastStartIsReportedAlthoughItsLogIsCurrent) {
  MemberCluster cluster(3);
  cluster.start_all();
  const int old = cluster.follower();
  auto image = cluster.image(old);
  cluster.restart_with(old, cluster.image(old));
  ASSERT_TRUE(cluster.becomes_healthy());
  cluster.restart_with(old, std::move(image));
  ASSERT_TRUE(cluster.reaches(old, MemberState::kLostEntries));
  EXPECT_TRUE(mentions(cluster.status(old).reason, "before its last start"));
  EXPECT_TRUE(cluster.becomes_healthy());
}

TEST(Member, CopyThatIsTooRecentForTheDatabaseIsRecognisedFromTheLeader) {
  MemberCluster cluster(3);
  cluster.start_all();
  const int old = cluster.follower();
  auto image = cluster.image(old);
  const cluster_record::MemberRow row = cluster.database.members.at(static_cast<uint64_t>(old));
  ASSERT_TRUE(cluster.sells("a"));
  cluster.database.members[row.id] = row;
  cluster.restart_with(old, std::move(image));
  ASSERT_TRUE(cluster.reaches(old, MemberState::kLostEntries));
  EXPECT_TRUE(mentions(cluster.status(old).reason, "contradicts"));
  EXPECT_TRUE(cluster.becomes_healthy());
  EXPECT_GT(cluster.hosts[old].last_join->incarnation, row.incarnation);
}

TEST(Member, DelayedJoinRequestDoesNotRemoveARecoveredMember) {
  MemberCluster cluster(3);
  cluster.start_all();
  const int late = cluster.follower();
  const JoinRequest request = *cluster.hosts[late].last_join;
  for (auto& [address, host] : cluster.hosts) cluster.stop(address);
  for (auto& [address, host] : cluster.hosts) {
    if (address != late) cluster.start(address);
  }
  ASSERT_TRUE(cluster.run_until([&] { return cluster.leader() != 0; }));
  EXPECT_EQ(cluster.member(cluster.leader()).join(request, cluster.now_ms).admitted_term, 0u);
  cluster.run_for(1'000);
  cluster.start(late);
  EXPECT_TRUE(cluster.becomes_healthy());
}

// The request reaches a leader that did not admit the learner itself, and that cannot commit before
// the learner has caught up.
TEST(Member, DelayedJoinRequestDoesNotRemoveAnAdmittedLearner) {
  MemberCluster cluster(3);
  cluster.start_all();
  const int leader = cluster.leader();
  const int learner = cluster.follower();
  const int voter = 6 - leader - learner;
  cluster.restart_with(learner, empty_directory());
  ASSERT_TRUE(cluster.run_until(
      [&] { return cluster.member(learner).replica().driver().log().lost_after().has_value(); }));
  cluster.stop(learner);
  cluster.run_for(1'000);

  JoinRequest request = *cluster.hosts[learner].last_join;
  request.incarnation = cluster.database.members.at(learner).incarnation;
  ++request.nonce;
  cluster.stop(voter);
  EXPECT_EQ(cluster.member(leader).join(request, cluster.now_ms).rejection, "");
  cluster.start(learner);
  ASSERT_TRUE(cluster.reaches(learner, MemberState::kActive));
  cluster.start(voter);
  EXPECT_TRUE(cluster.becomes_healthy());
}

// Such a log names no peer that could repair it.
TEST(Member, FirstMemberRejoinsAfterItsDamagedSingleMemberLogIsMovedAway) {
  MemberCluster cluster(3);
  for (int address = 1; address <= 3; ++address) cluster.start(address);
  ASSERT_TRUE(cluster.run_until([&] { return cluster.database.cluster.first_member != 0; }));
  const int first = static_cast<int>(cluster.database.cluster.first_member);
  for (int address = 1; address <= 3; ++address) {
    if (address != first) cluster.stop(address);
  }
  ASSERT_TRUE(cluster.run_until([&] { return cluster.member(first).replica().is_leader(); }));
  auto image = cluster.image(first);
  for (int address = 1; address <= 3; ++address) {
    if (address != first) cluster.start(address);
  }
  ASSERT_TRUE(cluster.becomes_healthy());
  const std::string cluster_id = cluster.database.cluster.id;

  ASSERT_OK(image->remove(segment_name(1)));
  cluster.stop(first);
  cluster.hosts[first].disk = std::move(image);
  const absl::Status started = cluster.try_start(first);
  EXPECT_TRUE(absl::IsDataLoss(started)) << started;
  EXPECT_TRUE(mentions(started.ToString(), "which then rejoins its cluster")) << started;

  cluster.restart_with(first, empty_directory());
  ASSERT_TRUE(cluster.becomes_healthy());
  EXPECT_TRUE(cluster.sells("after"));
  EXPECT_EQ(cluster.database.cluster.id, cluster_id);
}

TEST(Member, OldCopiesOfAllDirectoriesElectNoLeaderUntilANewClusterBegins) {
  MemberCluster cluster(3);
  cluster.start_all();
  std::map<int, std::unique_ptr<SimulatedDisk>> images;
  for (auto& [address, host] : cluster.hosts) images[address] = cluster.image(address);
  cluster.participants_are_up = false;
  cluster.submit("a");
  cluster.run_for(2'000);
  for (auto& [address, image] : images) cluster.restart_with(address, std::move(image));
  for (auto& [address, host] : cluster.hosts)
    EXPECT_TRUE(cluster.closes(address, cluster_record::kBehind));
  cluster.participants_are_up = true;
  cluster.database.begin_new_cluster({}, 0, cluster.random);
  EXPECT_TRUE(cluster.becomes_healthy());
  EXPECT_TRUE(cluster.completes("a"));
}

TEST(Member, EmptyMembersDoNotBootstrapIfTheDatabaseRecordsACluster) {
  MemberCluster cluster(3);
  cluster.start_all();
  const cluster_record::ClusterRow before = cluster.database.cluster;
  for (auto& [address, host] : cluster.hosts) cluster.restart_with(address, empty_directory());
  EXPECT_TRUE(cluster.closes(1, cluster_record::kLogMissing));
  EXPECT_FALSE(cluster.run_until([&] { return cluster.database.cluster != before; }));
}

TEST(Member, LogBehindTheProjectedIndexClosesCheckout) {
  MemberCluster cluster(1);
  cluster.start_all();
  cluster.database.cluster.projected_index = 100;
  EXPECT_TRUE(cluster.closes(1, cluster_record::kLogOlder));
}

TEST(Member, RowBeyondTheEndOfTheLogClosesCheckout) {
  MemberCluster cluster(1);
  cluster.start_all();
  cluster.add_row("lost", State::kAccepted, 100);
  EXPECT_TRUE(cluster.closes(1, cluster_record::kLogOlder));
  EXPECT_FALSE(cluster.run_until([&] { return cluster.leader() != 0; }));
}

TEST(Member, AcceptedRowThatTheLogLacksClosesCheckout) {
  MemberCluster cluster(1);
  cluster.start_all();
  cluster.add_row("lost", State::kAccepted, cluster.member(1).replica().driver().applied());
  EXPECT_TRUE(cluster.closes(1, cluster_record::kLogOlder));
  EXPECT_EQ(cluster.status(1).unknown_orders, 1u);
}

TEST(Member, LoggedOrderWithoutARowClosesCheckout) {
  MemberCluster cluster(1);
  cluster.start_all();
  cluster.participants_are_up = false;
  cluster.submit("a");
  cluster.run_for(1'000);
  cluster.database.orders.at({"a"}).row = {.id = {"a"}, .state = State::kReceived};
  EXPECT_TRUE(cluster.closes(1, cluster_record::kDatabaseOlder));
}

TEST(Member, RolledBackDatabaseClosesCheckout) {
  for (const bool restarts : {false, true}) {
    MemberCluster cluster(1);
    cluster.start_all();
    const InMemoryClusterDatabase backup = cluster.database;
    ASSERT_TRUE(cluster.sells("a"));
    cluster.database = backup;
    if (restarts) cluster.restart_with(1, cluster.image(1));
    // The projection of this order must not advance the database's index past the loss.
    if (!restarts) cluster.submit("b");
    EXPECT_TRUE(cluster.closes(1, cluster_record::kDatabaseOlder)) << restarts;
    EXPECT_EQ(cluster.database.cluster.projected_index, backup.cluster.projected_index);
  }
}

TEST(Member, DatabaseFromBeforeTheCurrentClusterIsRefused) {
  MemberCluster cluster(1);
  cluster.start_all();
  const InMemoryClusterDatabase backup = cluster.database;
  cluster.database.begin_new_cluster({}, 0, cluster.random);
  ASSERT_TRUE(cluster.becomes_healthy());
  cluster.database = backup;
  EXPECT_TRUE(cluster.closes(1, cluster_record::kDatabaseOlder));
  EXPECT_EQ(cluster.status(1).state, MemberState::kRefused);
}

TEST(Member, RunningAndStoppedMembersJoinTheClusterThatReplacesTheirs) {
  MemberCluster cluster(3);
  cluster.start_all();
  ASSERT_TRUE(cluster.sells("a"));
  const int leader = cluster.leader(), stopped = cluster.follower();
  cluster.stop(stopped);
  cluster.database.fence_cluster();
  EXPECT_TRUE(cluster.closes(leader, cluster_record::kReconciling));
  cluster.add_row("b", State::kSubmitting);
  cluster.database.begin_new_cluster({}, 0, cluster.random);
  EXPECT_TRUE(cluster.completes("b"));
  cluster.start(stopped);
  EXPECT_TRUE(cluster.becomes_healthy());
  EXPECT_TRUE(cluster.sells("c"));
}

TEST(Member, ResubmittedOrderCannotBeAbortedBeforeItsVotesAreKnown) {
  MemberCluster cluster(1);
  cluster.start_all();
  ASSERT_TRUE(cluster.sells("a"));
  cluster.database.orders.at({"a"}).row.state = State::kExecuting;
  cluster.participants_are_up = false;
  cluster.database.begin_new_cluster({}, 0, cluster.random);
  ASSERT_TRUE(cluster.becomes_healthy());
  std::string code;
  cluster.member(1).replica().administer(
      plan_abort, {"a"}, [&](const auto& result) { code = result->rejection.code; });
  cluster.run_for(500);
  EXPECT_EQ(code, "may_be_charged");
  cluster.participants_are_up = true;
  EXPECT_TRUE(cluster.completes("a"));
  EXPECT_EQ(cluster.participants.effects({"a"}).captured, 1);
}

TEST(Member, RestartsOnAFullDisk) {
  MemberCluster cluster(1);
  cluster.start_all();
  ASSERT_TRUE(cluster.sells("a"));
  cluster.stop(1);
  cluster.hosts[1].disk->set_no_space(true);
  cluster.start(1);
  EXPECT_TRUE(cluster.becomes_healthy()) << cluster.member(1).replica().health();
}

}  // namespace
}  // namespace bookstore::order_executor
