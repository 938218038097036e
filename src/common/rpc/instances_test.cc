// Tests load balancing and per-instance breakers with two real servers behind one client.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <atomic>
#include <set>
#include <thread>

#include "contracts/methods.h"
#include "rpc/client.h"
#include "rpc/server.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::rpc {
namespace {

namespace fraud = contracts::fraud;
using State = resilience::CircuitBreaker::State;

class InstancesTest : public ::testing::Test {
 protected:
  InstancesTest() {
    std::vector<std::string> addresses;
    for (size_t at = 0; at < servers_.size(); ++at) {
      servers_[at] = std::make_unique<Server>(Server::Config{.listen = "127.0.0.1:0"}, clock_);
      const auto handler = [this, at](
                               ServerCall& call,
                               const fraud::InitRequest&) -> absl::StatusOr<fraud::InitReply> {
        ++calls_[at];
        // A slow instance needs more time than the policy's deadline.
        if (slow_ && call.deadline().remaining_ms(clock_) < 2'000)
          return absl::DeadlineExceededError("slow");
        if (down_ == static_cast<int>(at)) return error_;
        return fraud::InitReply();
      };
      servers_[at]->handle(fraud::kInit, handler);
      servers_[at]->handle(fraud::kReport, [](ServerCall&, const fraud::ReportRequest&) {
        return absl::StatusOr<fraud::ReportReply>(fraud::ReportReply());
      });
      addresses.push_back("127.0.0.1:" + std::to_string(servers_[at]->start().value()));
    }
    client_ = std::make_unique<Client>(
        Client::Config{.peer = "fraud", .addresses = addresses, .policies = &policies_}, clock_,
        random_);
    while (client_->available_peers() < servers_.size()) std::this_thread::yield();
  }
  ~InstancesTest() override { client_.reset(); }

  absl::Status score(std::string instance = {}) {
    return client_
        ->call_and_wait(fraud::kInit, {},
                        {.deadline = base::Deadline::after(clock_, 5'000),
                         .idempotent = true,
                         .instance = std::move(instance)})
        .status();
  }
  State breaker_of(const std::string& name) const {
    for (const BreakerReport& breaker : client_->breakers()) {
      if (breaker.name == name) return breaker.snapshot.state;
    }
    ADD_FAILURE() << "there is no " << name;
    return State::kClosed;
  }

  base::SystemClock clock_;
  base::SeededRandom random_{1};
  failure_policy::ActivePolicy policies_;
  std::atomic<bool> slow_{false};
  std::atomic<int> down_{-1};
  absl::Status error_ = absl::UnavailableError("down");  // Set it before `down_`.
  std::array<std::atomic<int>, 2> calls_{};
  std::array<std::unique_ptr<Server>, 2> servers_;
  std::unique_ptr<Client> client_;
};

TEST_F(InstancesTest, UnpinnedCallFailsOverToOtherInstance) {
  down_ = 0;
  constexpr int kCalls = 10;  // The retry budget's reserve covers one retry for each.
  for (int i = 0; i < kCalls; ++i) EXPECT_OK(score());
  EXPECT_GT(calls_[0], 0);
  EXPECT_EQ(calls_[1], kCalls);
  EXPECT_EQ(client_->counters(0).failures, static_cast<uint64_t>(calls_[0]));
  EXPECT_EQ(client_->counters(1).failures, 0u);
}

TEST_F(InstancesTest, FailingInstanceIsEjectedAndItsCallIsRepeatedWithoutABudget) {
  failure_policy::FailurePolicy policy;
  policy.calls[{"fraud", failure_policy::TrafficClass::kCheckout}] = {.deadline_ms = 5'000,
                                                                      .retries = 0};
  policies_.use(policy);
  down_ = 0;
  servers_[0]->set_serving(false);
  for (int i = 0; i < 100; ++i) ASSERT_OK(score());
  EXPECT_EQ(calls_[0], 1);
}

TEST_F(InstancesTest, HealthCheckEjectsAnInstanceBeforeACallFails) {
  servers_[0]->set_serving(false);
  const Client::Health health = client_->check_health();
  EXPECT_TRUE(health.any_serving);
  EXPECT_EQ(health.failing_addresses, std::vector{client_->peers()[0].address});
  EXPECT_EQ(client_->available_peers(), 1u);
  servers_[1]->set_serving(false);
  EXPECT_FALSE(client_->check_health().any_serving);
  EXPECT_OK(score()) << "ejected instances are the last resort";
}

TEST_F(InstancesTest, InstanceWithOpenBreakerIsNotChosen) {
  down_ = 1;
  const std::string bad = client_->peers()[1].address, good = client_->peers()[0].address;
  while (breaker_of("fraud-2") == State::kClosed) EXPECT_FALSE(score(bad).ok());
  EXPECT_EQ(breaker_of("fraud-1"), State::kClosed);
  const int calls_before = calls_[1];
  EXPECT_EQ(client_->choose(), good);
  EXPECT_EQ(client_->choose(good), good) << "the avoided instance beats an open breaker";
  EXPECT_OK(score());
  EXPECT_EQ(calls_[1], calls_before);
}

TEST_F(InstancesTest, MissingLeaderDoesNotOpenTheBreaker) {
  error_ = make_error(absl::StatusCode::kUnavailable, kNoLeader, "there is no leader");
  down_ = 0;
  for (int i = 0; i < 30; ++i) EXPECT_FALSE(score(client_->peers()[0].address).ok());
  EXPECT_EQ(breaker_of("fraud-1"), State::kClosed);
}

TEST_F(InstancesTest, OversizedMessageDoesNotOpenTheBreaker) {
  fraud::InitRequest request;
  request.GetReflection()->MutableUnknownFields(&request)->AddLengthDelimited(
      1'000, std::string(Server::Config().message_bytes_max, 'x'));
  for (int i = 0; i < 30; ++i) {
    const auto reply = client_->call_and_wait(fraud::kInit, request,
                                              {.deadline = base::Deadline::after(clock_, 5'000),
                                               .instance = client_->peers()[0].address});
    EXPECT_EQ(reply.status().code(), absl::StatusCode::kResourceExhausted) << reply.status();
  }
  EXPECT_EQ(breaker_of("fraud-1"), State::kClosed);
}

TEST_F(InstancesTest, ChooseSkipsAvoidedAddress) {
  std::set<std::string> chosen;
  for (int i = 0; i < 100; ++i) chosen.insert(client_->choose());
  EXPECT_EQ(chosen.size(), 2u);
  for (const Client::Peer& peer : client_->peers())
    EXPECT_NE(client_->choose(peer.address), peer.address);
}

TEST_F(InstancesTest, PinnedCallToUnreachableInstanceIsNotRetried) {
  servers_[0].reset();
  const std::string stopped = client_->peers()[0].address;
  EXPECT_FALSE(score(stopped).ok());
  EXPECT_EQ(client_->counters().retries, 2u) << "the first failure may be transient";
  EXPECT_FALSE(score(stopped).ok());
  EXPECT_EQ(client_->counters().retries, 2u);
  for (int i = 0; i < 8; ++i) EXPECT_OK(score()) << "unpinned calls must fail over";
}

TEST_F(InstancesTest, MandatoryCallSucceedsIfAllInstancesAreSlow) {
  failure_policy::FailurePolicy policy;
  policy.calls[{"fraud", failure_policy::TrafficClass::kCheckout}] = {
      .deadline_ms = 1'000, .retries = 0, .mandatory = true};
  policies_.use(policy);
  slow_ = true;
  EXPECT_EQ(score(), absl::OkStatus());
  EXPECT_EQ(client_->counters().retries, 1u) << "only the first instance gets the short deadline";
  for (int i = 0; i < 30; ++i) EXPECT_EQ(score(), absl::OkStatus());
  for (const auto& breaker : client_->breakers()) EXPECT_EQ(breaker.snapshot.failures, 0u);
}

}  // namespace
}  // namespace bookstore::rpc
