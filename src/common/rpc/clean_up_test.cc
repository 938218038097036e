// Tests the CleanUp service of a checker over a real socket.
#include "rpc/clean_up.h"

#include <gtest/gtest.h>

#include <latch>
#include <thread>

#include "contracts/methods.h"
#include "rpc/client.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::rpc {
namespace {

namespace verification = contracts::verification;
namespace clean_up = contracts::clean_up;
using causality::VectorClock;

class CleanUpTest : public ::testing::Test {
 protected:
  void SetUp() override {
    server_.handle(verification::kInit, [](ServerCall&, const verification::InitRequest&) {
      return absl::StatusOr<verification::InitReply>(verification::InitReply());
    });
    server_.handle(verification::kCheckCard,
                   [this](ServerCall&, const verification::CheckCardRequest&) {
                     if (check_) check_();
                     return absl::StatusOr<verification::CheckReply>(verification::CheckReply());
                   });
    add_clean_up(server_, registry_, metrics_);
    const auto port = server_.start();
    ASSERT_OK(port);
    client_.emplace(
        Client::Config{.peer = "verification", .addresses = {"127.0.0.1:" + std::to_string(*port)}},
        clock_, random_);
  }
  CallOptions options(bool about_order = false) {
    CallOptions options{.deadline = base::Deadline::after(clock_, 5'000)};
    if (about_order) options.order = {"ord_1", {1, 0}, recorder_};
    return options;
  }
  absl::Status init() {
    verification::InitRequest request;
    request.set_issued_at_ms(clock_.wall_ms());
    return client_->call_and_wait(verification::kInit, request, options(true)).status();
  }
  absl::Status check() {
    return client_->call_and_wait(verification::kCheckCard, {}, options(true)).status();
  }
  clean_up::SealedOrder seal() {
    clean_up::SealRequest request;
    auto& order = *request.add_orders();
    order.set_order_id("ord_1");
    order.set_attempt(1);
    order.set_clock(recorder_->send("send Seal").encode());
    auto reply = client_->call_and_wait(clean_up::kSeal, request, options());
    EXPECT_OK(reply);
    return reply.ok() && reply->orders_size() == 1 ? reply->orders(0) : clean_up::SealedOrder();
  }
  clean_up::ClearedOrder clear(const VectorClock& final) {
    clean_up::ClearRequest request;
    auto& order = *request.add_orders();
    order.set_order_id("ord_1");
    order.set_attempt(1);
    order.set_final_clock(final.encode());
    auto reply = client_->call_and_wait(clean_up::kClear, request, options());
    EXPECT_OK(reply);
    return reply.ok() && reply->orders_size() == 1 ? reply->orders(0) : clean_up::ClearedOrder();
  }

  base::SystemClock clock_;
  base::SystemRandom random_;
  telemetry::Registry metrics_;
  std::function<void()> check_;
  checkers::OrderRegistry registry_{{.host = "verification"}, clock_};
  std::shared_ptr<causality::Recorder> recorder_ =
      std::make_shared<causality::Recorder>("orchestrator-1");
  Server server_{{.listen = "127.0.0.1:0"}, clock_, &registry_};
  std::optional<Client> client_;
};

TEST_F(CleanUpTest, SealReturnsEventsAndClearLeavesTombstone) {
  ASSERT_OK(init());
  ASSERT_OK(check());
  const auto sealed = seal();
  ASSERT_EQ(sealed.outcome(), clean_up::SEAL_OUTCOME_SEALED);
  const auto events = causality::decode_events(sealed.host(), sealed.events());
  ASSERT_TRUE(events.has_value());
  EXPECT_EQ(events->size(), 6u) << "receive and reply for Init, CheckCard and Seal";
  EXPECT_EQ(check().code(), absl::StatusCode::kFailedPrecondition) << "sealed";
  VectorClock final = *VectorClock::decode(sealed.clock());
  ASSERT_EQ(clear(final).outcome(), clean_up::CLEAR_OUTCOME_CLEARED);
  EXPECT_EQ(check().code(), absl::StatusCode::kFailedPrecondition) << "a tombstone";
  EXPECT_EQ(init().code(), absl::StatusCode::kFailedPrecondition);
  EXPECT_EQ(seal().outcome(), clean_up::SEAL_OUTCOME_CLEARED);
  EXPECT_EQ(clear(final).outcome(), clean_up::CLEAR_OUTCOME_CLEARED);
  EXPECT_EQ(registry_.size(), 0u);
}

TEST_F(CleanUpTest, SealOfUnknownOrderLeavesTombstone) {
  EXPECT_EQ(seal().outcome(), clean_up::SEAL_OUTCOME_UNKNOWN);
  EXPECT_FALSE(init().ok());
}

TEST_F(CleanUpTest, ClearWithIncompleteClockReturnsConflictAndLocalClock) {
  ASSERT_OK(init());
  const auto conflict = clear({});
  ASSERT_EQ(conflict.outcome(), clean_up::CLEAR_OUTCOME_CONFLICT);
  EXPECT_EQ(VectorClock::decode(conflict.clock())->at("verification"), 2u);
}

TEST_F(CleanUpTest, SealReturnsBusyWhileCallIsRunning) {
  std::latch entered(1), release(1);
  check_ = [&] {
    entered.count_down();
    release.wait();
  };
  ASSERT_OK(init());
  std::thread running([&] { EXPECT_OK(check()); });
  entered.wait();
  EXPECT_EQ(seal().outcome(), clean_up::SEAL_OUTCOME_BUSY);
  release.count_down();
  running.join();
  EXPECT_EQ(seal().outcome(), clean_up::SEAL_OUTCOME_SEALED);
}

TEST_F(CleanUpTest, RejectsEmptyOversizedOrMalformedList) {
  clean_up::SealRequest request;
  const auto code = [&] {
    return client_->call_and_wait(clean_up::kSeal, request, options()).status().code();
  };
  EXPECT_EQ(code(), absl::StatusCode::kInvalidArgument);
  for (int i = 0; i < 33; ++i) {
    request.add_orders()->set_order_id("o" + std::to_string(i));
    request.mutable_orders(i)->set_attempt(1);
  }
  EXPECT_EQ(code(), absl::StatusCode::kInvalidArgument);
  request.clear_orders();
  request.add_orders()->set_clock("damaged");
  EXPECT_EQ(code(), absl::StatusCode::kInvalidArgument);
}

}  // namespace
}  // namespace bookstore::rpc
