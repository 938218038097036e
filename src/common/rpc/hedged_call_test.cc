// Tests hedged requests against a real server whose responses the test controls.
#include <gtest/gtest.h>

#include <future>

#include "base/concurrency/mailbox.h"
#include "contracts/methods.h"
#include "resilience/retry_budget.h"
#include "rpc/client.h"
#include "rpc/server.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::rpc {
namespace {

namespace verification = contracts::verification;

class HedgedCallTest : public ::testing::Test {
 protected:
  using Reply = absl::StatusOr<verification::CheckReply>;
  using Respond = std::function<void(Reply)>;

  HedgedCallTest() {
    server_.handle(verification::kInit,
                   [](ServerCall&, const auto&) { return verification::InitReply(); });
    server_.handle_async(verification::kCheckCard, [this](const auto&, const auto&,
                                                          Respond respond) {
      // Responds on destruction if the test has not, because shutdown waits for all responses.
      arrived_.put(std::shared_ptr<Respond>(new Respond(std::move(respond)), [](Respond* pending) {
        if (*pending) (*pending)(absl::CancelledError("abandoned by the test"));
        delete pending;
      }));
    });
    client_.emplace(
        Client::Config{.peer = "verification",
                       .addresses = {"127.0.0.1:" + std::to_string(server_.start().value())},
                       .policies = &policies_},
        clock_, random_);
  }

  std::future<Reply> start_call(base::DurationMs time_ms = 20'000, bool idempotent = true) {
    const auto result = std::make_shared<std::promise<Reply>>();
    auto future = result->get_future();
    call_ = client_->call(
        verification::kCheckCard, {},
        {.deadline = base::Deadline::after(clock_, time_ms), .idempotent = idempotent},
        [result](Reply reply) { result->set_value(std::move(reply)); });
    return future;
  }
  static Reply checked_card() {
    verification::CheckReply reply;
    reply.set_card_brand("visa");
    return reply;
  }
  static void send_reply(const std::shared_ptr<Respond>& call, Reply reply) {
    std::exchange(*call, nullptr)(std::move(reply));
  }

  base::SystemClock clock_;
  base::SystemRandom random_;
  failure_policy::ActivePolicy policies_{
      {.calls = {{{"verification", failure_policy::TrafficClass::kCheckout},
                  {.retry_percent = 0, .hedge_after_ms = 5}}}}};
  Server server_{{.listen = "127.0.0.1:0"}, clock_};
  base::Mailbox<std::shared_ptr<Respond>> arrived_;
  std::optional<Client> client_;
  CallHandle call_;
};

TEST_F(HedgedCallTest, FirstResponseWinsAndLoserIsNotCountedAsFailure) {
  for (const size_t winner : {0, 1}) {
    auto result = start_call();
    const std::array calls = {arrived_.take(), arrived_.take()};
    send_reply(calls[winner], checked_card());
    EXPECT_EQ(result.get().value().card_brand(), "visa");
  }
  EXPECT_EQ(client_->counters().hedges, 2u);
  EXPECT_EQ(client_->counters().failures, 0u);
}

TEST_F(HedgedCallTest, WaitsForOtherCallWhenOneFails) {
  auto result = start_call();
  const std::array calls = {arrived_.take(), arrived_.take()};
  send_reply(calls[0], absl::InternalError("broken"));
  send_reply(calls[1], checked_card());
  EXPECT_OK(result.get());
}

TEST_F(HedgedCallTest, CancelEndsBothCalls) {
  auto result = start_call();
  const std::array calls = {arrived_.take(), arrived_.take()};
  call_->cancel();
  EXPECT_TRUE(absl::IsCancelled(result.get().status()));
}

TEST_F(HedgedCallTest, ClientDestructionEndsBothCalls) {
  auto result = start_call();
  const std::array calls = {arrived_.take(), arrived_.take()};
  client_.reset();
  EXPECT_EQ(result.wait_for(std::chrono::seconds(0)), std::future_status::ready);
}

TEST_F(HedgedCallTest, RetryBudgetLimitsHedgedRequests) {
  for (int i = 0; i < resilience::RetryBudget::kCapacity; ++i) {
    auto result = start_call();
    const std::array calls = {arrived_.take(), arrived_.take()};
    send_reply(calls[1], checked_card());
    result.wait();
  }
  EXPECT_TRUE(absl::IsDeadlineExceeded(start_call(300).get().status()));
  EXPECT_EQ(client_->counters().hedges, uint64_t{resilience::RetryBudget::kCapacity});
}

TEST_F(HedgedCallTest, NonIdempotentCallIsNotHedged) {
  EXPECT_TRUE(absl::IsDeadlineExceeded(start_call(300, /*idempotent=*/false).get().status()));
  EXPECT_EQ(client_->counters().hedges, 0u);
}

}  // namespace
}  // namespace bookstore::rpc
