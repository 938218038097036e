// Tests Client against scriptable fake members that run real gRPC servers.
#include "executor_client/client.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <latch>
#include <thread>

#include "base/status.h"
#include "rpc/call_context.h"
#include "tests/fakes/executor_client/fake_executor.h"
#include "tests/fakes/rpc/fake_dns.h"
#include "tests/fakes/telemetry/captured_log.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::executor_client {
namespace {

namespace executor = contracts::executor;
using Kind = SubmitResult::Kind;
using ::testing::ElementsAre;
using ::testing::StartsWith;

constexpr const char* kClosedPort = "127.0.0.1:1";

class ClientTest : public ::testing::Test {
 protected:
  void connect(std::vector<std::string> members) {
    client_ = std::make_unique<Client>(
        Client::Config{.members = std::move(members), .leader_wait_ms = 700}, clock_, random_);
  }
  Client::CallScope within(base::DurationMs duration_ms) {
    return {.deadline = base::Deadline::after(clock_, duration_ms)};
  }
  SubmitResult submit(base::DurationMs within_ms = 5'000) {
    executor::SubmitRequest request;
    request.set_order_id("ord_1");
    return client_->submit(request, within(within_ms));
  }
  absl::StatusOr<OrderView> get_order() { return client_->get_order("ord_1", within(5'000)); }
  static executor::SubmitReply submit_reply(executor::SubmitOutcome outcome,
                                            const std::string& hint = "") {
    executor::SubmitReply reply;
    reply.set_outcome(outcome);
    reply.set_leader_hint(hint);
    return reply;
  }
  static executor::StatusReply follower() {
    executor::StatusReply reply;
    reply.set_leader(false);
    return reply;
  }
  static executor::GetOrderReply in_state(executor::OrderState state, uint64_t index) {
    executor::GetOrderReply reply;
    reply.set_state(state);
    reply.set_index(index);
    return reply;
  }

  base::SystemClock clock_;
  base::SystemRandom random_;
  FakeExecutor a_, b_, c_;
  std::unique_ptr<Client> client_;
};

TEST_F(ClientTest, ProbesOnceAndCachesLeader) {
  std::atomic<int> probes{0};  // counts only the leader's; the follower's probe may finish later
  a_.status = [] { return follower(); };
  b_.status = [&, leads = b_.status] {
    ++probes;
    return leads();
  };
  a_.submit = [](const auto&) { return submit_reply(executor::SUBMIT_OUTCOME_NOT_LEADER); };
  const std::string leader = b_.start(clock_);
  connect({a_.start(clock_), leader});
  for (int i = 0; i < 5; ++i) EXPECT_EQ(submit().kind, Kind::kAccepted);
  EXPECT_EQ(probes, 1);
  EXPECT_EQ(client_->leader(), leader);
  EXPECT_EQ(client_->counters().accepted, 5u);
}

TEST_F(ClientTest, FollowsLeaderHintFromDeposedLeader) {
  const telemetry::CapturedLog log;
  const std::string b = b_.start(clock_);
  std::atomic<bool> deposed{false};
  a_.submit = [&](const auto&) {
    return deposed ? submit_reply(executor::SUBMIT_OUTCOME_NOT_LEADER, b)
                   : submit_reply(executor::SUBMIT_OUTCOME_ACCEPTED);
  };
  b_.status = [] { return follower(); };
  const std::string a = a_.start(clock_);
  connect({a, b});
  ASSERT_EQ(submit().kind, Kind::kAccepted);
  ASSERT_EQ(client_->leader(), a);
  deposed = true;
  EXPECT_EQ(submit().kind, Kind::kAccepted);
  EXPECT_EQ(client_->leader(), b);
  EXPECT_THAT(log.lines_of("executor_leader_changed"),
              ElementsAre("executor_leader_changed from=" + a + " to=" + b));
}

TEST_F(ClientTest, LaterTermWithoutLeaderClearsCachedLeader) {
  std::atomic<bool> electing{false};
  a_.status = [&, leads = a_.status] {
    auto reply = electing ? follower() : leads();
    if (electing) reply->set_term(100);
    return reply;
  };
  const std::string a = a_.start(clock_);
  connect({a});
  ASSERT_EQ(submit().kind, Kind::kAccepted);
  ASSERT_EQ(client_->leader(), a);
  electing = true;
  client_->status(within(5'000));
  EXPECT_NE(client_->leader(), a);
}

TEST_F(ClientTest, DiscoversNewlyAddedLeaderThroughFollowers) {
  const std::string newcomer = b_.start(clock_);
  a_.status = [&newcomer] {
    auto reply = follower();
    reply.set_member(1);
    reply.set_leader_id(4);
    reply.set_leader_address(newcomer);
    return reply;
  };
  a_.submit = [](const auto&) { return submit_reply(executor::SUBMIT_OUTCOME_NOT_LEADER); };
  connect({a_.start(clock_)});
  EXPECT_EQ(client_->status(within(5'000)).size(), 1u);
  EXPECT_EQ(client_->status(within(5'000)).size(), 2u);
  EXPECT_EQ(submit().kind, Kind::kAccepted);
  EXPECT_EQ(client_->leader(), newcomer);
}

TEST_F(ClientTest, UnreachableExecutorCausesDefiniteRejection) {
  const telemetry::CapturedLog log;
  // Otherwise the log line would depend on whether the breaker is open at the last probe.
  auto& policies = failure_policy::ActivePolicy::of_process();
  const failure_policy::ActivePolicy::Target probes{"executor",
                                                    failure_policy::TrafficClass::kBackground};
  policies.set_override(probes, failure_policy::ActivePolicy::Mode::kObserving);
  connect({kClosedPort});
  const SubmitResult result = submit();
  policies.clear_override(probes);
  EXPECT_EQ(result.kind, Kind::kRejected);
  EXPECT_EQ(result.rejection, "no_leader");
  EXPECT_THAT(log.lines_of("no_leader_found"),
              ElementsAre(StartsWith("no_leader_found members=1 ms=")));
}

TEST_F(ClientTest, WaitsForElectionWithinLeaderWait) {
  std::atomic<int> probes{0};
  a_.status = [&] {
    executor::StatusReply reply = follower();
    reply.set_leader(++probes >= 4);
    return reply;
  };
  connect({a_.start(clock_)});
  EXPECT_EQ(submit().kind, Kind::kAccepted);
}

TEST_F(ClientTest, PropagatesExecutorRejections) {
  std::atomic<executor::SubmitOutcome> outcome{executor::SUBMIT_OUTCOME_QUEUE_FULL};
  a_.submit = [&](const auto&) { return submit_reply(outcome); };
  connect({a_.start(clock_)});
  EXPECT_EQ(submit().rejection, "queue_full");
  outcome = executor::SUBMIT_OUTCOME_EXPIRED;
  EXPECT_EQ(submit().rejection, "expired");
  outcome = executor::SUBMIT_OUTCOME_DISK_FULL;
  EXPECT_EQ(submit().rejection, "disk_full");
  outcome = executor::SUBMIT_OUTCOME_CLOSED;
  EXPECT_EQ(submit().rejection, "checkout_closed");
}

TEST_F(ClientTest, FailedSubmitIsPolledInsteadOfResent) {
  std::atomic<int> submits{0}, queries{0};
  a_.submit = [&](const auto&) -> absl::StatusOr<executor::SubmitReply> {
    ++submits;
    return absl::UnavailableError("lost");
  };
  a_.get_order = [&](const auto&) {
    return ++queries < 3 ? executor::GetOrderReply() : in_state(executor::ORDER_STATE_EXECUTING, 9);
  };
  connect({a_.start(clock_)});
  const SubmitResult result = submit();
  EXPECT_EQ(result.kind, Kind::kAlreadyAccepted);
  EXPECT_EQ(result.state, executor::ORDER_STATE_EXECUTING);
  EXPECT_EQ(result.index, 9u);
  EXPECT_EQ(submits, 1);
}

TEST_F(ClientTest, LoadSheddingByServerGivesUnknownOutcome) {
  a_.submit = [](const auto&) -> absl::StatusOr<executor::SubmitReply> {
    return rpc::make_error(absl::StatusCode::kResourceExhausted, "overloaded", "full", true);
  };
  connect({a_.start(clock_)});
  EXPECT_EQ(submit(300).kind, Kind::kUnknown);
}

TEST_F(ClientTest, UnresolvedSubmitIsUnknownAtDeadline) {
  const telemetry::CapturedLog log;
  std::latch release(1);
  a_.submit = [&](const auto&) {
    release.wait();
    return submit_reply(executor::SUBMIT_OUTCOME_ACCEPTED);
  };
  connect({a_.start(clock_)});
  EXPECT_EQ(submit(700).kind, Kind::kUnknown) << "the state machine does not have the order yet";
  EXPECT_THAT(log.lines_of("submit_unknown"),
              ElementsAre(StartsWith("submit_unknown order_id=ord_1 ms=")));
  release.count_down();
  a_.server.reset();  // the handler must return before the latch is destroyed
}

TEST_F(ClientTest, SlowSubmitSucceedsAndIsNoBreakerFailure) {
  base::Mailbox<bool> queries;
  a_.get_order = [&](const auto&) {
    queries.put(true);
    return executor::GetOrderReply();
  };
  a_.submit = [&](const auto&) {
    queries.take();
    return submit_reply(executor::SUBMIT_OUTCOME_ACCEPTED);
  };
  connect({a_.start(clock_)});
  EXPECT_EQ(submit().kind, Kind::kAccepted);
  for (const auto& breaker : client_->breakers()) EXPECT_EQ(breaker.snapshot.failures, 0u);
  a_.server.reset();  // the handlers must return before the mailbox is destroyed
}

TEST_F(ClientTest, SlowSubmitSendsNoQueriesWhileTheLeaderResponds) {
  std::promise<void> queried;
  std::atomic<int> queries{0};
  a_.get_order = [&](const auto&) {
    if (++queries == 1) queried.set_value();
    return executor::GetOrderReply();
  };
  a_.submit = [&](const auto&) {
    queried.get_future().wait_for(std::chrono::milliseconds(2 * Client::Config().probe_timeout_ms));
    return submit_reply(executor::SUBMIT_OUTCOME_ACCEPTED);
  };
  client_ = std::make_unique<Client>(
      Client::Config{.members = {a_.start(clock_)}, .leader_fresh_ms = 60'000}, clock_, random_);
  client_->status(within(5'000));
  EXPECT_EQ(submit().kind, Kind::kAccepted);
  a_.server.reset();
  EXPECT_EQ(queries, 0);
}

TEST_F(ClientTest, SubmitToFrozenLeaderIsResentToItsSuccessor) {
  std::latch release(1);
  a_.submit = [&](const auto&) {
    release.wait();
    return submit_reply(executor::SUBMIT_OUTCOME_NOT_LEADER);
  };
  b_.status = [] { return follower(); };
  b_.get_order = [](const auto&) {
    executor::GetOrderReply reply;
    reply.set_leader_term(2);
    return reply;
  };
  connect({a_.start(clock_), b_.start(clock_)});
  EXPECT_EQ(submit().kind, Kind::kAccepted);
  release.count_down();
  a_.server.reset();  // the handler must return before the latch is destroyed
}

TEST_F(ClientTest, FollowerCanConfirmSubmittedOrder) {
  a_.submit = [&](const auto&) -> absl::StatusOr<executor::SubmitReply> {
    return absl::UnavailableError("lost");
  };
  a_.get_order = [](const auto&) -> absl::StatusOr<executor::GetOrderReply> {
    return absl::UnavailableError("unreachable");
  };
  b_.status = c_.status = [] { return follower(); };
  c_.get_order = [](const auto&) { return in_state(executor::ORDER_STATE_ACCEPTED, 4); };
  connect({a_.start(clock_), b_.start(clock_), c_.start(clock_)});
  const SubmitResult result = submit();
  EXPECT_EQ(result.kind, Kind::kAlreadyAccepted);
  EXPECT_EQ(result.state, executor::ORDER_STATE_ACCEPTED);
}

TEST_F(ClientTest, UnrecognisedOutcomeGivesUnknownOutcome) {
  a_.submit = [](const auto&) { return submit_reply(executor::SUBMIT_OUTCOME_UNSPECIFIED); };
  connect({a_.start(clock_)});
  EXPECT_EQ(submit(200).kind, Kind::kUnknown);
}

TEST_F(ClientTest, StaleLeaderIsProbedBeforeSubmit) {
  client_ = std::make_unique<Client>(
      Client::Config{.members = {a_.start(clock_)}, .leader_fresh_ms = -1}, clock_, random_);
  ASSERT_EQ(submit().kind, Kind::kAccepted);
  a_.server.reset();
  EXPECT_EQ(submit().kind, Kind::kRejected) << "no Submit was sent, so the outcome is definite";
}

TEST_F(ClientTest, OpenBreakerCausesDefiniteRejection) {
  connect({kClosedPort});
  for (int i = 0; i < 12; ++i) {
    const SubmitResult result = submit(200);
    ASSERT_EQ(result.kind, Kind::kRejected);
    ASSERT_EQ(result.rejection, "no_leader");
  }
}

TEST_F(ClientTest, GetOrderReturnsNewestStateOfAnyMember) {
  a_.get_order = [](const auto&) { return executor::GetOrderReply(); };
  b_.get_order = [](const auto&) { return in_state(executor::ORDER_STATE_COMPLETED, 7); };
  connect({a_.start(clock_), b_.start(clock_), kClosedPort});
  const auto view = get_order();
  ASSERT_OK(view);
  EXPECT_EQ(view->state, executor::ORDER_STATE_COMPLETED);
  EXPECT_EQ(view->index, 7u);
}

TEST_F(ClientTest, GetOrderDistinguishesUnknownOrderFromUnreachableCluster) {
  connect({a_.start(clock_)});
  const auto unknown = get_order();
  ASSERT_OK(unknown);
  EXPECT_EQ(unknown->state, executor::ORDER_STATE_UNSPECIFIED);
  connect({kClosedPort});
  EXPECT_EQ(get_order().status().code(), absl::StatusCode::kUnavailable);
}

TEST_F(ClientTest, StatusReturnsReplyOrErrorPerMember) {
  const std::string a = a_.start(clock_);
  connect({a, kClosedPort});
  const auto statuses = client_->status(within(5'000));
  ASSERT_EQ(statuses.size(), 2u);
  EXPECT_EQ(statuses[0].address, a);
  EXPECT_TRUE(statuses[0].status.ok() && statuses[0].status->leader());
  EXPECT_FALSE(statuses[1].status.ok());
  EXPECT_EQ(client_->leader(), a);
}

TEST_F(ClientTest, MembersFollowAddressesOfDnsName) {
  const rpc::FakeDns dns;
  client_ = std::make_unique<Client>(
      Client::Config{.members = {"dns:///executors.test:7201"}, .discovery = dns.config()}, clock_,
      random_);
  EXPECT_EQ(client_->status(within(5'000)).at(0).status.status(),
            absl::UnavailableError("dns:///executors.test:7201 has no addresses"));
  dns.publish({kClosedPort});
  EXPECT_THAT(client_->addresses(), ::testing::ElementsAre(kClosedPort));
  const std::string leader = a_.start(clock_);
  dns.publish({leader});
  EXPECT_THAT(client_->addresses(), ::testing::ElementsAre(leader));
  EXPECT_EQ(submit().kind, Kind::kAccepted);
}

TEST_F(ClientTest, AdminRequestGoesToLeader) {
  std::atomic<int> follower_calls{0};
  a_.status = [] { return follower(); };
  a_.abort_order = [&](const auto&) {
    ++follower_calls;
    return executor::AdminReply();
  };
  b_.abort_order = [](const auto& request) {
    EXPECT_EQ(request.order_id(), "ord_1");
    executor::AdminReply reply;
    reply.set_outcome(executor::ADMIN_OUTCOME_REJECTED);
    reply.set_rejection_code("decided_commit");
    reply.set_state(executor::ORDER_STATE_EXECUTING);
    return reply;
  };
  connect({a_.start(clock_), b_.start(clock_)});
  const auto rejected = client_->abort_order("ord_1", within(5'000));
  ASSERT_OK(rejected);
  EXPECT_EQ(rejected->outcome(), executor::ADMIN_OUTCOME_REJECTED);
  EXPECT_EQ(rejected->rejection_code(), "decided_commit");
  EXPECT_EQ(rejected->state(), executor::ORDER_STATE_EXECUTING);
  EXPECT_EQ(client_->retry_order("ord_1", within(5'000))->outcome(), executor::ADMIN_OUTCOME_DONE);
  EXPECT_EQ(follower_calls, 0);
}

TEST_F(ClientTest, AdminRequestFollowsLeaderChangeButIsNotRetriedAfterError) {
  std::atomic<bool> deposed{false};
  std::atomic<int> done{0};
  a_.status = [&] {
    executor::StatusReply reply = follower();
    reply.set_leader(!deposed);
    return reply;
  };
  a_.retry_order = [&](const auto&) {
    deposed = true;
    executor::AdminReply reply;
    reply.set_outcome(executor::ADMIN_OUTCOME_NOT_LEADER);
    return reply;
  };
  b_.status = [&] {
    executor::StatusReply reply = follower();
    reply.set_leader(deposed);
    return reply;
  };
  b_.retry_order = [&](const auto&) -> absl::StatusOr<executor::AdminReply> {
    ++done;
    return absl::UnavailableError("the log failed");
  };
  connect({a_.start(clock_), b_.start(clock_)});
  const auto retried = client_->retry_order("ord_1", within(5'000));
  EXPECT_EQ(retried.status().code(), absl::StatusCode::kUnknown);
  EXPECT_EQ(done, 1) << "a request with an unknown outcome must not be resent";
}

TEST_F(ClientTest, AdminRequestFindsLeaderThatIsNotConfigured) {
  a_.status = [leader = b_.start(clock_)] {
    executor::StatusReply reply = follower();
    reply.set_leader_id(4);
    reply.set_leader_address(leader);
    return reply;
  };
  Client client({.members = {a_.start(clock_)}}, clock_, random_);
  EXPECT_EQ(client.abort_order("ord_1", within(10'000)).status(), absl::OkStatus());
}

TEST_F(ClientTest, AdminRequestWithoutLeaderIsUnavailable) {
  a_.status = [] { return follower(); };
  connect({a_.start(clock_), kClosedPort});
  EXPECT_EQ(client_->abort_order("ord_1", within(5'000)).status().code(),
            absl::StatusCode::kUnavailable);
}

TEST_F(ClientTest, DescribeOrderPrefersLeader) {
  a_.describe_order = [](const auto&) {
    executor::DescribeOrderReply reply;
    reply.mutable_order()->set_index(9);
    return reply;
  };
  b_.describe_order = [](const auto&) {
    executor::DescribeOrderReply reply;
    reply.mutable_order()->set_index(9);
    reply.set_leader(true);
    reply.set_waits_for("payment prepare");
    return reply;
  };
  connect({a_.start(clock_), kClosedPort, b_.start(clock_)});
  const auto described = client_->describe_order("ord_1", within(5'000));
  ASSERT_OK(described);
  EXPECT_EQ(described->waits_for(), "payment prepare");
}

TEST_F(ClientTest, ConcurrentSubmitsEachCompleteOnce) {
  connect({a_.start(clock_), kClosedPort});
  constexpr int kSubmits = 200;
  std::atomic<int> accepted{0};
  {
    std::vector<std::jthread> shoppers;
    shoppers.reserve(kSubmits);
    for (int i = 0; i < kSubmits; ++i) {
      shoppers.emplace_back([&, i] {
        executor::SubmitRequest request;
        request.set_order_id("ord_" + std::to_string(i));
        accepted += client_->submit(request, within(20'000)).kind == Kind::kAccepted ? 1 : 0;
      });
    }
  }
  // The server may shed some calls. Those must be counted, not lost.
  EXPECT_GT(accepted, 0);
  EXPECT_EQ(client_->counters().submits, 200u);
  EXPECT_EQ(
      client_->counters().accepted + client_->counters().unknown + client_->counters().rejected,
      200u);
}

executor::StatusReply leader_of_cluster(const std::string& cluster_id, uint64_t term) {
  executor::StatusReply reply;
  reply.set_member(1);
  reply.set_leader(true);
  reply.set_term(term);
  reply.set_cluster_id(cluster_id);
  return reply;
}

TEST_F(ClientTest, ForeignLeaderWithHigherTermReceivesNoOrder) {
  a_.status = [] { return leader_of_cluster("ours", 2); };
  b_.status = [] { return leader_of_cluster("theirs", 9); };
  b_.submit = [](const auto&) { return submit_reply(executor::SUBMIT_OUTCOME_QUEUE_FULL); };
  const std::string ours = a_.start(clock_);
  connect({ours, b_.start(clock_)});
  client_->set_cluster_id("ours");
  EXPECT_EQ(submit().kind, Kind::kAccepted);
  EXPECT_EQ(client_->status(within(5'000)).size(), 2u) << "both have member id 1";
  EXPECT_TRUE(client_->findings().leader_conflict);
  EXPECT_EQ(client_->leader(), ours);
}

TEST_F(ClientTest, HintToForeignLeaderIsNotFollowed) {
  b_.status = [] { return leader_of_cluster("theirs", 9); };
  const std::string theirs = b_.start(clock_);
  a_.status = [] { return leader_of_cluster("ours", 2); };
  a_.submit = [theirs](const auto&) {
    return submit_reply(executor::SUBMIT_OUTCOME_NOT_LEADER, theirs);
  };
  connect({a_.start(clock_), theirs});
  client_->set_cluster_id("ours");
  client_->status(within(5'000));
  EXPECT_EQ(submit().rejection, "no_leader");
}

TEST_F(ClientTest, OperatorCommandWhileClosedReturnsReason) {
  a_.status = [] {
    auto reply = leader_of_cluster("ours", 2);
    reply.set_closed_code("restored");
    reply.set_closed_reason("the database was restored");
    return reply;
  };
  a_.abort_order = [](const auto&) {
    executor::AdminReply reply;
    reply.set_outcome(executor::ADMIN_OUTCOME_NOT_LEADER);
    return reply;
  };
  connect({a_.start(clock_)});
  EXPECT_EQ(client_->abort_order("ord_1", within(5'000)).status(),
            absl::FailedPreconditionError(
                "nothing was changed, because checkout is closed: the database was restored"));
}

}  // namespace
}  // namespace bookstore::executor_client
