// Tests a client whose instances come from a DNS name, with a fake resolver and real sockets.
#include "rpc/connection/discovery.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <future>
#include <optional>
#include <thread>

#include "absl/strings/str_cat.h"
#include "contracts/methods.h"
#include "rpc/client.h"
#include "rpc/server.h"
#include "tests/fakes/base/fake_clock.h"
#include "tests/fakes/rpc/fake_dns.h"

namespace bookstore::rpc {
namespace {

namespace fraud = contracts::fraud;
using ::testing::ElementsAre;
using ::testing::SizeIs;

// A fraud service that counts its Init calls, which block while it hangs.
class Replica {
 public:
  explicit Replica(const std::string& listen = "127.0.0.1:0")
      : server_({.listen = listen}, clock_) {
    server_.handle(fraud::kInit, [this](ServerCall&, const fraud::InitRequest&) {
      ++calls;
      hanging_.wait(true);
      return absl::StatusOr<fraud::InitReply>(fraud::InitReply());
    });
    server_.handle(fraud::kReport, [](ServerCall&, const fraud::ReportRequest&) {
      return absl::StatusOr<fraud::ReportReply>(fraud::ReportReply());
    });
    address = absl::StrCat(listen.substr(0, listen.find(':')), ":", server_.start().value());
  }
  ~Replica() { set_hanging(false); }

  void set_hanging(bool hanging) {
    hanging_ = hanging;
    hanging_.notify_all();
  }
  void shut_down() { server_.shutdown(base::Deadline::after(clock_, 10'000)); }

  std::string address;
  std::atomic<int> calls = 0;

 private:
  const base::SystemClock clock_;
  std::atomic<bool> hanging_ = false;
  Server server_;
};

// An address at which no handshake completes, and which sends neither FIN nor RST.
class SilentAddress {
 public:
  SilentAddress() {
    sockaddr_in bound{AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof bound;
    EXPECT_EQ(bind(socket_, reinterpret_cast<sockaddr*>(&bound), size), 0);
    EXPECT_EQ(listen(socket_, 64), 0);
    getsockname(socket_, reinterpret_cast<sockaddr*>(&bound), &size);
    address = absl::StrCat("127.0.0.1:", ntohs(bound.sin_port));
  }
  ~SilentAddress() { close(socket_); }

  std::string address;

 private:
  const int socket_ = socket(AF_INET, SOCK_STREAM, 0);
};

class DiscoveryTest : public ::testing::Test {
 protected:
  DiscoveryTest() {
    limit_calls_to(30'000);
    client_.emplace(Client::Config{.peer = "fraud",
                                   .addresses = {"dns:///fraud.test:7102"},
                                   .policies = &policies_,
                                   .discovery = dns_.config()},
                    clock_, random_);
  }

  void limit_calls_to(base::DurationMs deadline_ms) {
    failure_policy::FailurePolicy policy;
    policy.calls[{"fraud", failure_policy::TrafficClass::kCheckout}].deadline_ms = deadline_ms;
    policies_.use(policy);
  }
  CallOptions options(std::string instance = {}) const {
    return {.deadline = base::Deadline::after(clock_, 60'000),
            .idempotent = true,
            .instance = std::move(instance)};
  }
  absl::Status score(std::string instance = {}) {
    return client_->call_and_wait(fraud::kInit, {}, options(std::move(instance))).status();
  }
  void score_often(int times) {
    for (int i = 0; i < times; ++i) ASSERT_EQ(score(), absl::OkStatus());
  }
  void wait_for_available(size_t count) const {
    while (client_->available_peers() != count) std::this_thread::yield();
  }
  void publish_both() {
    dns_.publish({a_.address, b_.address});
    wait_for_available(2);
  }

  base::FakeClock clock_;
  base::SeededRandom random_{1};
  failure_policy::ActivePolicy policies_{failure_policy::FailurePolicy()};
  Replica a_, b_;
  const FakeDns dns_;
  std::optional<Client> client_;
};

TEST_F(DiscoveryTest, CallsFailUntilNameHasAddress) {
  EXPECT_EQ(score(), absl::UnavailableError("dns:///fraud.test:7102 has no addresses"));
  dns_.publish({a_.address});
  EXPECT_EQ(score(), absl::OkStatus());
  EXPECT_THAT(client_->names(), ElementsAre("fraud-1"));
}

TEST_F(DiscoveryTest, AddedAddressReceivesItsShareOfCalls) {
  dns_.publish({a_.address});
  score_often(1);
  publish_both();
  score_often(100);
  EXPECT_GE(a_.calls, 30);
  EXPECT_GE(b_.calls, 30);
}

TEST_F(DiscoveryTest, FailedEmptyOrHangingLookupKeepsAddresses) {
  dns_.publish({a_.address});
  dns_.fail();
  score_often(1);
  dns_.publish({});
  score_often(1);
  dns_.set_hanging(true);
  score_often(1);
  EXPECT_EQ(client_->peers().at(0).address, a_.address);
}

TEST_F(DiscoveryTest, RemovedAddressReceivesOnlyPinnedCallsUntilItIsDropped) {
  publish_both();
  dns_.publish({b_.address});
  score_often(20);
  EXPECT_EQ(a_.calls, 0);
  EXPECT_EQ(score(a_.address), absl::OkStatus());
  EXPECT_EQ(a_.calls, 1);
  EXPECT_THAT(client_->peers(), SizeIs(1));
  EXPECT_THAT(client_->breakers(), SizeIs(1));
  EXPECT_THAT(client_->known_peers(), SizeIs(2));
  clock_.advance(Client::kRemovedKeptMs);
  dns_.publish({b_.address});
  EXPECT_THAT(client_->known_peers(), SizeIs(1));
}

TEST_F(DiscoveryTest, CallInFlightFinishesAfterItsInstanceIsDropped) {
  dns_.publish({a_.address});
  a_.set_hanging(true);
  auto result = std::async(std::launch::async, [this] { return score(); });
  while (a_.calls == 0) std::this_thread::yield();
  dns_.publish({b_.address});
  EXPECT_THAT(client_->breakers(), SizeIs(2)) << "an override must wait for the call";
  clock_.advance(Client::kRemovedKeptMs);
  dns_.publish({b_.address});
  a_.set_hanging(false);
  EXPECT_EQ(result.get(), absl::OkStatus());
}

TEST_F(DiscoveryTest, NamesAreReusedAndTheirCountersContinue) {
  for (int update = 0; update < 6; ++update) {
    const std::string& address = update % 2 == 0 ? a_.address : b_.address;
    dns_.publish({address});
    clock_.advance(Client::kRemovedKeptMs);
    dns_.publish({address});
    score_often(1);
  }
  EXPECT_THAT(client_->names(), ElementsAre("fraud-1", "fraud-2"));
  EXPECT_EQ(client_->counters(0).calls, 3u);
  EXPECT_EQ(client_->counters(1).calls, 3u);
}

TEST_F(DiscoveryTest, AddressThatNeverConnectsReceivesNoCalls) {
  const SilentAddress silent;
  dns_.publish({a_.address, silent.address});
  wait_for_available(1);
  score_often(20);
  dns_.publish({silent.address});
  score_often(20);
  EXPECT_EQ(client_->counters().calls, 40u);
  EXPECT_EQ(a_.calls, 40) << "a removed instance serves until its replacement is connected";
}

TEST_F(DiscoveryTest, TimeoutFailsOverAndEjectsInstanceUntilHealthCheckSucceeds) {
  publish_both();
  a_.set_hanging(true);
  dns_.publish({a_.address});  // Leaves no choice for the first attempt.
  limit_calls_to(300);
  std::promise<absl::Status> ended;
  client_->call(fraud::kInit, {}, options(),
                [&](const auto& reply) { ended.set_value(reply.status()); });
  limit_calls_to(30'000);
  EXPECT_EQ(ended.get_future().get(), absl::OkStatus());
  EXPECT_EQ(b_.calls, 1);

  dns_.publish({a_.address, b_.address});
  a_.set_hanging(false);
  score_often(20);
  EXPECT_EQ(b_.calls, 21);
  while (client_->available_peers() < 2) clock_.advance(1);
  score_often(20);
  EXPECT_LT(b_.calls, 41);
}

TEST_F(DiscoveryTest, ShutdownOfListedInstanceFailsNoCall) {
  publish_both();
  const auto stopped = std::async(std::launch::async, [this] { a_.shut_down(); });
  while (stopped.wait_for(std::chrono::seconds(0)) != std::future_status::ready) score_often(1);
  wait_for_available(1);
  const uint64_t failures = client_->counters().failures;
  score_often(30);
  EXPECT_EQ(client_->counters().failures, failures);
}

TEST_F(DiscoveryTest, OpenBreakerAdmitsProbeAsSoonAsRestartedInstanceIsConnected) {
  // No other socket uses this IP address, so the port stays free.
  const std::string address = Replica("127.71.0.1:0").address;
  dns_.publish({address});
  while (client_->counters().rejected_by_breaker == 0) {
    const CallOptions once{.deadline = base::Deadline::after(clock_, 60'000)};
    ASSERT_FALSE(client_->call_and_wait(fraud::kInit, {}, once).ok());
  }
  const Replica restarted(address);
  wait_for_available(1);
  EXPECT_EQ(score(), absl::OkStatus()) << "although the clock has not advanced";
}

TEST_F(DiscoveryTest, OverrideAppliesToInstanceAddedLater) {
  policies_.set_override({"fraud", failure_policy::TrafficClass::kCheckout},
                         failure_policy::ActivePolicy::Mode::kForcedOpen);
  dns_.publish({a_.address});
  EXPECT_FALSE(score().ok());
  EXPECT_EQ(a_.calls, 0);
  EXPECT_TRUE(client_->breakers().at(0).by_operator);
}

TEST(Discovery, HangingLookupBlocksNeitherConstructorNorDestructor) {
  const FakeDns dns;
  dns.set_hanging(true);
  Discovery::Config config = dns.config();
  config.first_lookup_wait_ms = 10;
  std::vector<std::string> found;
  {
    const Discovery discovery({"dns:///fraud.test:1", "10.0.0.1:2"}, config,
                              [&](const auto& addresses) { found = addresses; });
  }
  EXPECT_THAT(found, ElementsAre("10.0.0.1:2"));
}

TEST(Discovery, RemovesDuplicatesAndLimitsAddressCount) {
  const FakeDns dns;
  std::atomic<size_t> count = 0;
  const Discovery discovery({"dns:///fraud.test:1"}, dns.config(),
                            [&](const auto& addresses) { count = addresses.size(); });
  dns.publish({"10.0.0.1:1", "[fd00::1]:1", "10.0.0.1:1"});
  EXPECT_EQ(count, 2u);
  std::vector<std::string> many;
  for (int host = 1; host <= 100; ++host) many.push_back(absl::StrCat("10.0.0.", host, ":1"));
  dns.publish(many);
  EXPECT_EQ(count, Discovery::kAddressesMax);
}

TEST(Discovery, SystemResolverFormatsAddressesWithPort) {
  EXPECT_THAT(resolve("localhost:7202").value(), ::testing::Contains("127.0.0.1:7202"));
  // The lookup fails on a host that has IPv4 only.
  if (const auto found = resolve("::1:7202"); found.ok()) {
    EXPECT_THAT(*found, ElementsAre("[::1]:7202"));
  }
}

}  // namespace
}  // namespace bookstore::rpc
