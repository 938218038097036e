// Tests RegisterPaymentMethod and Authorise over a socket.
#include <gmock/gmock.h>

#include <future>
#include <thread>

#include "contracts/methods.h"
#include "payment/service.h"
#include "rpc/client.h"
#include "tests/fakes/payment/flaky_intents.h"
#include "tests/fakes/payment/intent_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::payment {
namespace {

namespace wire = contracts::payment;

class IntentServiceTest : public IntentFixture {
 protected:
  void SetUp() override {
    IntentFixture::SetUp();
    if (IsSkipped()) return;
    flaky_ = std::make_unique<FlakyIntents>(*sandbox_);
    start(*flaky_);
    server_ = std::make_unique<rpc::Server>(
        rpc::Server::Config{.listen = "127.0.0.1:0", .threads = 1}, clock_);
    add_service(*server_, *vault_, *payments_, metrics_);
    add_intent_methods(*server_, *vault_, *authoriser_, clock_,
                       {.threads = 1, .queue_capacity = 0});
    add_recovery_methods(*server_, *sandbox_, *payments_);
    refund_methods_->add_to(*server_);
    client_ = std::make_unique<rpc::Client>(
        rpc::Client::Config{.peer = "payment",
                            .addresses = {"127.0.0.1:" + std::to_string(server_->start().value())}},
        clock_, random_);
  }
  absl::StatusOr<wire::RegisterPaymentMethodReply> register_method(const std::string& id,
                                                                   const std::string& provider) {
    wire::RegisterPaymentMethodRequest request;
    request.mutable_order()->set_order_id(order_id_);
    request.mutable_order()->set_attempt(1);
    request.set_payment_method_id(id);
    request.set_provider(provider);
    auto recorder = std::make_shared<causality::Recorder>("orchestrator-1");
    return client_->call_and_wait(wire::kRegisterPaymentMethod, request,
                                  {.deadline = deadline(), .order = {order_id_, {1, 0}, recorder}});
  }
  wire::AuthorisationStatus send_authorise(const AuthoriseCall& order, bool background) {
    wire::AuthoriseRequest request;
    request.set_order_id(order.order_id);
    request.set_token(order.token);
    request.mutable_amount()->set_currency(order.amount.currency);
    request.mutable_amount()->set_minor(order.amount.minor);
    request.set_background(background);
    const auto reply = client_->call_and_wait(wire::kAuthorise, request, {.deadline = deadline()});
    EXPECT_OK(reply);
    return reply.value_or(wire::AuthoriseReply()).status();
  }

  const std::string order_id_ = new_order();
  std::unique_ptr<FlakyIntents> flaky_;
  telemetry::Registry metrics_;
  std::unique_ptr<rpc::Server> server_;
  std::unique_ptr<rpc::Client> client_;
};

TEST_F(IntentServiceTest, RegisteredMethodHasCardFactsAndClockEvents) {
  const auto reply = register_method("pm_card_mastercard_7", "sandbox");
  ASSERT_OK(reply);
  EXPECT_EQ(reply->brand(), "mastercard");
  EXPECT_EQ(reply->last4(), "4444");
  EXPECT_NE(reply->fingerprint(), "");
  ASSERT_EQ(reply->events_size(), 2);
  EXPECT_EQ(reply->events(0).text(), "recv RegisterPaymentMethod");
  const auto repeated = vault_->register_payment_method(
      {order_id_, {1, 0}, "pm_card_mastercard_7", "sandbox", {}}, deadline());
  EXPECT_EQ(repeated.value().stored.token, reply->token());
}

TEST_F(IntentServiceTest, UnknownMethodHasNoToken) {
  EXPECT_EQ(register_method("pm_card_visas", "sandbox").value().token(), "");
}

TEST_F(IntentServiceTest, CallerWithAnotherProviderFails) {
  EXPECT_TRUE(absl::IsFailedPrecondition(register_method("pm_card_visa", "stripe_live").status()));
}

TEST_F(IntentServiceTest, BlockedPollDelaysNeitherShopperNorCoordinator) {
  const AuthoriseCall blocked = place(), polled = place(), good = place();
  std::promise<void> entered, released;
  flaky_->fault = [&](std::string_view, const std::string& subject) {
    if (subject == blocked.order_id) {
      entered.set_value();
      released.get_future().wait();
    }
    return FlakyIntents::Fault::kNone;
  };
  const std::jthread poll([&] { send_authorise(blocked, true); });
  entered.get_future().wait();
  EXPECT_EQ(send_authorise(polled, true), wire::AUTHORISATION_STATUS_PENDING);
  EXPECT_EQ(row_state(polled), "");
  auto status = wire::AUTHORISATION_STATUS_PENDING;
  const base::Deadline until = deadline();  // On a slow machine, a call can run out of time.
  while (status == wire::AUTHORISATION_STATUS_PENDING && !until.passed(clock_))
    status = send_authorise(good, false);
  EXPECT_EQ(status, wire::AUTHORISATION_STATUS_AUTHORISED);
  wire::FinishRequest request;
  request.set_fence(1);
  request.add_orders()->set_order_id(good.order_id);
  EXPECT_OK(client_->call_and_wait(wire::kAbort, request, {.deadline = deadline()}));
  EXPECT_EQ(row_state(good), "aborted");
  released.set_value();
}

}  // namespace
}  // namespace bookstore::payment
