// Tests the service over a real socket.
#include "transaction_verification/service.h"

#include <gtest/gtest.h>

#include "checkers/order_registry.h"
#include "rpc/call_context.h"
#include "rpc/client.h"
#include "tests/fakes/base/fake_clock.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::transaction_verification {
namespace {

namespace verification = contracts::verification;

class ServiceTest : public ::testing::Test {
 protected:
  void SetUp() override { serve({}); }
  void serve(Service::Config config) {
    client_.reset();
    server_.reset();
    service_ = std::make_unique<Service>(config, clock_, metrics_);
    server_ = std::make_unique<rpc::Server>(rpc::Server::Config{.listen = "127.0.0.1:0"}, clock_,
                                            &registry_);
    service_->register_on(*server_);
    const auto port = server_->start();
    ASSERT_OK(port);
    client_ = std::make_unique<rpc::Client>(
        rpc::Client::Config{.peer = "verification",
                            .addresses = {"127.0.0.1:" + std::to_string(*port)}},
        clock_, random_);
  }

  rpc::CallOptions options_for(const std::string& order_id) {
    return {.deadline = base::Deadline::after(clock_, 10'000),
            .order = {order_id, {1, 0}, recorder_}};
  }
  static contracts::common::OrderKey key(const std::string& order_id) {
    contracts::common::OrderKey key;
    key.set_order_id(order_id);
    key.set_attempt(1);
    return key;
  }
  absl::StatusOr<verification::CheckReply> init(const std::string& order_id,
                                                const std::string& country = "DE",
                                                const std::string& gift_postal_code = "") {
    verification::InitRequest request;
    *request.mutable_order() = key(order_id);
    request.set_issued_at_ms(clock_.wall_ms());
    request.set_customer_name("Ada Lovelace");
    request.set_customer_email("ada@example.com");
    request.mutable_billing_address()->set_line1("Unter den Linden 1");
    request.mutable_billing_address()->set_city("Berlin");
    request.mutable_billing_address()->set_postal_code("10117");
    request.mutable_billing_address()->set_country(country);
    if (!gift_postal_code.empty()) {
      *request.mutable_shipping_address() = request.billing_address();
      request.mutable_shipping_address()->set_postal_code(gift_postal_code);
    }
    const auto reply = client_->call_and_wait(verification::kInit, request, options_for(order_id));
    if (!reply.ok()) return reply.status();
    return reply->billing();
  }
  absl::StatusOr<verification::CheckReply> check_card(const std::string& order_id,
                                                      const std::string& number) {
    verification::CheckCardRequest request;
    *request.mutable_order() = key(order_id);
    request.set_number(number);
    request.set_expiry_month(12);
    request.set_expiry_year(2030);
    request.set_cvc_length(3);
    return client_->call_and_wait(verification::kCheckCard, request, options_for(order_id));
  }

  base::FakeClock clock_{base::wall_from_civil({2026, 11, 22, 14, 0, 0})};
  base::SystemRandom random_;
  telemetry::Registry metrics_;
  checkers::OrderRegistry registry_{{.host = "verification"}, clock_};
  std::shared_ptr<causality::Recorder> recorder_ =
      std::make_shared<causality::Recorder>("orchestrator-1");
  std::unique_ptr<Service> service_;
  std::unique_ptr<rpc::Server> server_;
  std::unique_ptr<rpc::Client> client_;
};

TEST_F(ServiceTest, ValidOrderPassesBothChecks) {
  const auto billing = init("ord_1");
  ASSERT_OK(billing);
  EXPECT_EQ(billing->errors_size(), 0) << billing->ShortDebugString();
  const auto card = check_card("ord_1", "4242424242424242");
  ASSERT_OK(card);
  EXPECT_EQ(card->errors_size(), 0);
  EXPECT_EQ(card->card_brand(), "visa");
  EXPECT_EQ(recorder_->clock().at("verification"), 5u) << "two calls and the billing check";
}

TEST_F(ServiceTest, InvalidFieldsAreReturnedWithPointersAndWithoutValues) {
  const auto billing = init("ord_1", "UK");
  ASSERT_OK(billing);
  ASSERT_EQ(billing->errors_size(), 1);
  EXPECT_EQ(billing->errors(0).pointer(), "/billing_address/country");
  EXPECT_EQ(billing->errors(0).code(), "unknown_country");
  const auto card = check_card("ord_1", "4242424242424241");
  ASSERT_OK(card);
  ASSERT_EQ(card->errors_size(), 1);
  EXPECT_EQ(card->errors(0).pointer(), "/card/number");
  EXPECT_EQ(card->errors(0).code(), "luhn_failed");
  EXPECT_EQ(card->SerializeAsString().find("4242"), std::string::npos);
}

TEST_F(ServiceTest, ShippingAddressErrorsHaveOwnPointer) {
  EXPECT_EQ(init("ord_1", "DE", "10119")->errors_size(), 0);
  const auto reply = init("ord_2", "DE", "1011");
  ASSERT_OK(reply);
  ASSERT_EQ(reply->errors_size(), 1);
  EXPECT_EQ(reply->errors(0).pointer(), "/shipping_address/postal_code");
}

TEST_F(ServiceTest, UninitialisedOrderIsUnknown) {
  EXPECT_EQ(check_card("ord_9", "4242424242424242").status().code(),
            absl::StatusCode::kFailedPrecondition);
}

TEST_F(ServiceTest, OrderExpiresAfterLifetime) {
  ASSERT_OK(init("ord_1"));
  clock_.advance(59'999);
  EXPECT_OK(check_card("ord_1", "4242424242424242"));
  clock_.advance(1);
  EXPECT_EQ(check_card("ord_1", "4242424242424242").status().code(),
            absl::StatusCode::kFailedPrecondition);
}

TEST_F(ServiceTest, RejectsInitAtCapacityUntilOrderExpires) {
  serve({.orders_max = 1});
  ASSERT_OK(init("ord_1"));
  const absl::Status rejected = init("ord_2").status();
  EXPECT_EQ(rejected.code(), absl::StatusCode::kResourceExhausted) << rejected;
  EXPECT_EQ(rpc::error_detail_of(rejected)->code, "too_many_orders");
  clock_.advance(60'000);
  EXPECT_OK(init("ord_3"));
}

TEST_F(ServiceTest, RejectsOrderKeyThatDiffersFromMetadata) {
  ASSERT_OK(init("ord_1"));
  verification::CheckCardRequest request;
  *request.mutable_order() = key("ord_2");
  const auto reply =
      client_->call_and_wait(verification::kCheckCard, request, options_for("ord_1"));
  EXPECT_EQ(reply.status().code(), absl::StatusCode::kInvalidArgument);
  EXPECT_EQ(rpc::error_detail_of(reply.status())->code, "order_mismatch");
}

TEST_F(ServiceTest, MetricsCountResultsWithoutOrderData) {
  ASSERT_OK(init("ord_1"));
  ASSERT_OK(check_card("ord_1", "4242424242424242"));
  ASSERT_OK(check_card("ord_1", "4242424242424241"));
  const std::string text = metrics_.render();
  EXPECT_NE(text.find(R"(bookstore_verification_checks_total{check="card",result="valid"} 1)"),
            std::string::npos)
      << text;
  EXPECT_NE(text.find(R"(bookstore_verification_checks_total{check="card",result="rejected"} 1)"),
            std::string::npos);
  EXPECT_EQ(text.find("ord_1"), std::string::npos);
  EXPECT_EQ(text.find("4242"), std::string::npos);
}

}  // namespace
}  // namespace bookstore::transaction_verification
