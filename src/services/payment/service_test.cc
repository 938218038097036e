#include "payment/service.h"

#include "contracts/methods.h"
#include "gmock/gmock.h"
#include "rpc/call_context.h"
#include "rpc/client.h"
#include "tests/fakes/payment/intent_fixture.h"
#include "tests/fakes/payment/tokenise_contract.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::payment {
namespace {

namespace wire = contracts::payment;

// Tests the service over a socket, as the orchestrator and the executor call it.
class PaymentServiceTest : public IntentFixture {
 protected:
  void SetUp() override {
    PaymentFixture::SetUp();
    if (IsSkipped()) return;
    start(*sandbox_);
    server_ = std::make_unique<rpc::Server>(rpc::Server::Config{.listen = "127.0.0.1:0"}, clock_);
    add_service(*server_, *vault_, *payments_, metrics_);
    add_intent_methods(*server_, *vault_, *authoriser_, clock_);
    add_recovery_methods(*server_, *sandbox_, *payments_);
    refund_methods_->add_to(*server_);
    const auto port = server_->start();
    ASSERT_OK(port);
    client_ = std::make_unique<rpc::Client>(
        rpc::Client::Config{.peer = "payment", .addresses = {"127.0.0.1:" + std::to_string(*port)}},
        clock_, random_);
  }
  wire::TokeniseRequest card_of(const std::string& order, const std::string& number) {
    wire::TokeniseRequest request;
    request.mutable_order()->set_order_id(order);
    request.mutable_order()->set_attempt(1);
    request.set_number(number);
    request.set_expiry_month(12);
    request.set_expiry_year(2040);
    request.set_cvc("123");
    return request;
  }

  telemetry::Registry metrics_;
  std::unique_ptr<rpc::Server> server_;
  std::unique_ptr<rpc::Client> client_;
};

TEST_F(PaymentServiceTest, PropagatesVectorClockFromTokeniseToCapture) {
  const std::string order = place().order_id;
  sql({"DELETE FROM payment.vault"});
  auto recorder = std::make_shared<causality::Recorder>("orchestrator-1");
  const auto tokenised =
      client_->call_and_wait(wire::kTokenise, card_of(order, "4242424242424242"),
                             {.deadline = deadline(), .order = {order, {1, 0}, recorder}});
  ASSERT_OK(tokenised);
  EXPECT_EQ(tokenised->last4(), "4242");
  EXPECT_EQ(recorder->clock().at("payment"), 2u);  // One receive event and one send event.

  authorise({order, tokenised->token(), kAmount});
  wire::PrepareRequest prepare;
  prepare.set_fence(1);
  auto& prepare_order = *prepare.add_orders();
  prepare_order.set_order_id(order);
  prepare_order.set_token(tokenised->token());
  prepare_order.mutable_amount()->set_currency("EUR");
  prepare_order.mutable_amount()->set_minor(2599);
  prepare_order.set_clock(recorder->clock().encode());
  const auto prepared = client_->call_and_wait(wire::kPrepare, prepare, {.deadline = deadline()});
  ASSERT_OK(prepared);
  EXPECT_EQ(prepared->orders(0).state(), contracts::common::PARTICIPANT_STATE_PREPARED);
  EXPECT_EQ(causality::VectorClock::decode(prepared->orders(0).clock())->at("payment"), 4u);

  wire::FinishRequest finish;
  finish.set_fence(1);
  auto& finished = *finish.add_orders();
  finished.set_order_id(order);
  *finished.mutable_amount() = prepare_order.amount();
  const auto committed = client_->call_and_wait(wire::kCommit, finish, {.deadline = deadline()});
  ASSERT_OK(committed);
  EXPECT_EQ(committed->orders(0).state(), contracts::common::PARTICIPANT_STATE_COMMITTED);
  const auto aborted = client_->call_and_wait(wire::kAbort, finish, {.deadline = deadline()});
  ASSERT_OK(aborted);
  EXPECT_EQ(aborted->orders(0).reason(), "was_committed");
}

TEST_F(PaymentServiceTest, ListedAuthorisationHasOrderIdAndKeyHash) {
  const std::string order = place_held().order_id;
  const std::string key_hash =
      sql({"SELECT sha256($1::text::bytea) AS hash"}, {order}).row_or_die().text("hash");

  wire::ListProviderOperationsRequest request;
  auto page =
      client_->call_and_wait(wire::kListProviderOperations, request, {.deadline = deadline()});
  ASSERT_OK(page);
  ASSERT_EQ(page->operations_size(), 1);
  EXPECT_EQ(page->operations(0).order_id(), order);
  EXPECT_EQ(page->operations(0).key_hash(), key_hash);
  EXPECT_EQ(page->operations(0).amount().minor(), kAmount.minor);
  EXPECT_EQ(page->next_page_token(), "");
  EXPECT_EQ(page->provider(), "sandbox");
  request.set_page_token(page->operations(0).key());
  page = client_->call_and_wait(wire::kListProviderOperations, request, {.deadline = deadline()});
  ASSERT_OK(page);
  EXPECT_EQ(page->operations_size(), 0);
}

// Runs the contract against PostgreSQL. tests/fakes/checkout/fake_services_test.cc runs it against
// the fakes.
TEST_F(PaymentServiceTest, SatisfiesTokeniseContract) {
  EXPECT_THAT(tokenise_contract_violations(*client_, clock_, random_), ::testing::IsEmpty());
}

TEST_F(PaymentServiceTest, DeclinedCardIsNormalResponse) {
  const auto declined = client_->call_and_wait(
      wire::kTokenise, card_of(new_order(), "4000000000000127"), {.deadline = deadline()});
  ASSERT_OK(declined);
  EXPECT_EQ(declined->decline_code(), "incorrect_cvc");
  EXPECT_EQ(declined->token(), "");
}

TEST_F(PaymentServiceTest, ReturnsRetryableErrorWhenDatabaseIsDown) {
  const std::string nowhere = "host=/nowhere dbname=bookstore";
  postgres::Pool pool({nowhere, 1}, clock_);
  Vault vault(pool, *sandbox_, random_, "payment");
  rpc::Server server({.listen = "127.0.0.1:0"}, clock_);
  add_service(server, vault, *payments_, metrics_);
  add_intent_methods(server, vault, *authoriser_, clock_);
  add_recovery_methods(server, *sandbox_, *payments_);
  refund_methods_->add_to(server);
  const auto port = server.start();
  ASSERT_OK(port);
  rpc::Client client({.peer = "payment", .addresses = {"127.0.0.1:" + std::to_string(*port)}},
                     clock_, random_);
  const auto failed = client.call_and_wait(
      wire::kTokenise, card_of(new_order(), "4242424242424242"), {.deadline = deadline()});
  EXPECT_EQ(failed.status().code(), absl::StatusCode::kUnavailable);
  const auto error = rpc::error_detail_of(failed.status());
  ASSERT_TRUE(error.has_value());
  EXPECT_EQ(error->code, "payment_unavailable");
  EXPECT_TRUE(error->retryable);
}

}  // namespace
}  // namespace bookstore::payment
