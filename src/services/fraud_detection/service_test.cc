// Tests the service over a real socket, including the velocity counts across orders.
#include "fraud_detection/service.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "checkers/order_registry.h"
#include "crypto/hash.h"
#include "fraud_detection/rules_file.h"
#include "rpc/call_context.h"
#include "rpc/client.h"
#include "tests/fakes/base/fake_clock.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::fraud_detection {
namespace {

namespace fraud = contracts::fraud;

class ServiceTest : public ::testing::Test {
 protected:
  void SetUp() override {
    service_.register_on(server_);
    const auto port = server_.start();
    ASSERT_OK(port);
    client_ = std::make_unique<rpc::Client>(
        rpc::Client::Config{.peer = "fraud", .addresses = {"127.0.0.1:" + std::to_string(*port)}},
        clock_, random_);
  }

  struct Purchase {
    std::string intent;
    std::string email = "ada@example.com";
    std::string card = "ada's card";
    std::string bin = "453201";
    int64_t amount_minor = 4'280;
    uint32_t quantity = 1;
    std::string ip = "127.0.0.1";
    std::string line1 = "Unter den Linden 1";
    std::string line2 = "";
    std::string gift_to = "";
    bool known_card = false;
  };
  absl::StatusOr<fraud::OrderScore> score(const Purchase& purchase) {
    const std::string order_id = "ord_" + std::to_string(++orders_);
    fraud::InitRequest request;
    request.mutable_order()->set_order_id(order_id);
    request.mutable_order()->set_attempt(1);
    request.set_issued_at_ms(clock_.wall_ms());
    request.set_customer_email(purchase.email);
    request.mutable_billing_address()->set_line1(purchase.line1);
    request.mutable_billing_address()->set_line2(purchase.line2);
    request.mutable_billing_address()->set_country("DE");
    if (!purchase.gift_to.empty()) {
      request.set_recipient_name(purchase.gift_to);
      request.mutable_shipping_address()->set_line1("Rua do Mar 3");
      request.mutable_shipping_address()->set_country("PT");
    }
    request.mutable_amount()->set_currency("EUR");
    request.mutable_amount()->set_minor(purchase.amount_minor);
    request.add_lines()->set_quantity(purchase.quantity);
    request.set_card_fingerprint(hmac(purchase.card));
    request.set_card_bin(purchase.bin);
    request.set_client_ip(purchase.ip);
    request.set_intent(hmac(purchase.intent.empty() ? order_id : purchase.intent));
    request.set_known_card(purchase.known_card);
    const auto init = client_->call_and_wait(fraud::kInit, request, options_for(order_id));
    if (!init.ok()) return init.status();
    return init->score();
  }
  // The orchestrator sends cards and intents as HMACs.
  static std::string hmac(const std::string& text) { return crypto::hmac_sha256("key", text); }
  absl::StatusOr<fraud::ReportReply> report(const std::vector<std::string>& declined) {
    fraud::ReportRequest request;
    for (const std::string& order_id : declined) request.add_declined_order_ids(order_id);
    return client_->call_and_wait(fraud::kReport, request,
                                  {.deadline = base::Deadline::after(clock_, 10'000)});
  }
  rpc::CallOptions options_for(const std::string& order_id) {
    return {.deadline = base::Deadline::after(clock_, 10'000),
            .order = {order_id, {1, 0}, recorder_}};
  }

  base::FakeClock clock_;
  base::SystemRandom random_;
  telemetry::Registry metrics_;
  checkers::OrderRegistry registry_{{.host = "fraud"}, clock_};
  const crypto::Secret fraud_key_{std::string_view("platform key of thirty-two bytes")};
  ActiveRules rules_{{}};
  IpCountries ip_countries_;
  Service service_{{}, {clock_, metrics_, fraud_key_, rules_, ip_countries_}};
  rpc::Server server_{{.listen = "127.0.0.1:0"}, clock_, &registry_};
  std::unique_ptr<rpc::Client> client_;
  std::shared_ptr<causality::Recorder> recorder_ =
      std::make_shared<causality::Recorder>("orchestrator-1");
  int orders_ = 0;
};

TEST_F(ServiceTest, ApprovesOrdinaryOrder) {
  const auto reply = score({});
  ASSERT_OK(reply);
  EXPECT_EQ(reply->verdict(), fraud::VERDICT_APPROVE);
  EXPECT_EQ(reply->score(), 0);
  EXPECT_EQ(reply->reasons_size(), 0);
  EXPECT_EQ(reply->rules_version(), built_in_rules().version);
  EXPECT_FALSE(reply->counters_degraded());
  EXPECT_EQ(recorder_->clock().at("fraud"), 3u) << "request, score and response";
}

TEST_F(ServiceTest, RejectsSuspiciousOrderWithReasons) {
  const auto reply = score({.email = "X@Mailinator.com", .amount_minor = 108'900, .quantity = 99});
  ASSERT_OK(reply);
  EXPECT_EQ(reply->verdict(), fraud::VERDICT_REJECT);
  EXPECT_GE(reply->reasons_size(), 2);
}

TEST_F(ServiceTest, RejectsBurstOfOneCardWithManyEmails) {
  fraud::Verdict last = fraud::VERDICT_UNSPECIFIED;
  for (int i = 0; i < 8; ++i) {
    const auto reply = score({.email = "thief" + std::to_string(i) + "@example.com"});
    ASSERT_OK(reply);
    last = reply->verdict();
  }
  EXPECT_EQ(last, fraud::VERDICT_REJECT);
}

// Fifty cards from one network, each with a different e-mail and half of them declined, are
// rejected on the network's velocity. Shoppers from other networks are still approved.
TEST_F(ServiceTest, RejectsCardTestingBurstButApprovesOtherNetworks) {
  int rejected = 0;
  for (int i = 0; i < 50; ++i) {
    const std::string n = std::to_string(i);
    const auto reply = score({.email = "name" + n + "@example.com",
                              .card = "stolen card " + n,
                              .ip = "203.0.113." + std::to_string(1 + i % 4),
                              .line1 = n + " Road"});
    ASSERT_OK(reply);
    if (i % 2 == 0) {
      ASSERT_OK(report({"ord_" + std::to_string(orders_)}));
    }
    rejected += reply->verdict() == fraud::VERDICT_REJECT ? 1 : 0;
    if (i >= 20) {
      EXPECT_EQ(reply->verdict(), fraud::VERDICT_REJECT) << "card " << i;
      EXPECT_EQ(reply->reasons(0), "many_cards_of_network");
    }
    const auto other = score({.email = "shopper" + n + "@example.com",
                              .card = "own card " + n,
                              .ip = "198.51." + n + ".9",
                              .line1 = n + " Lane"});
    ASSERT_OK(other);
    EXPECT_EQ(other->verdict(), fraud::VERDICT_APPROVE) << "shopper " << i;
  }
  EXPECT_GE(rejected, 35);
}

// Students of one residence hall order from one IP address in one evening. Half of them omit the
// room number, and each sends a gift home.
TEST_F(ServiceTest, ApprovesManyShoppersAtOneAddressAndNetwork) {
  for (int i = 0; i < 60; ++i) {
    clock_.advance(10'000);
    const std::string n = std::to_string(i);
    const auto reply = score({.email = "student" + n + "@example.com",
                              .card = "student's card " + n,
                              .ip = "203.0.113.7",
                              .line1 = "Campus Hall",
                              .line2 = i % 2 == 0 ? "" : "Room " + n,
                              .gift_to = "Family " + n});
    ASSERT_OK(reply);
    EXPECT_EQ(reply->verdict(), fraud::VERDICT_APPROVE) << "student " << i;
  }
}

TEST_F(ServiceTest, ReportedDeclinesAffectNextAttempt) {
  std::vector<std::string> declined;
  for (int i = 0; i < 3; ++i) {
    ASSERT_OK(score({}));
    declined.push_back("ord_" + std::to_string(orders_));
  }
  const auto first_report = report(declined);
  ASSERT_OK(first_report);
  EXPECT_EQ(first_report->counted(), 3u);
  EXPECT_EQ(report(declined)->counted(), 0u) << "duplicate report";
  EXPECT_EQ(report({"ord_nobody_knows"})->counted(), 0u);
  const auto reply = score({});
  ASSERT_OK(reply);
  EXPECT_EQ(reply->reasons(0), "card_declines");
  EXPECT_FALSE(report(std::vector<std::string>(257, "x")).ok()) << "more than 256 orders";
}

TEST_F(ServiceTest, DeclinesUnderVictimsEmailAffectOnlyNewCardsOnAttackersNetwork) {
  for (int i = 0; i < 30; ++i) {
    ASSERT_OK(score({.card = "made up " + std::to_string(i), .ip = "203.0.113.66"}));
    ASSERT_OK(report({"ord_" + std::to_string(orders_)}));
  }
  EXPECT_EQ(score({.ip = "198.51.100.7"})->score(), 0);
  EXPECT_EQ(score({.ip = "203.0.113.7", .known_card = true})->score(), 0);
  EXPECT_EQ(score({.ip = "203.0.113.7"})->verdict(), fraud::VERDICT_REJECT);
}

TEST_F(ServiceTest, RetriesOfOneIntentDoNotRaiseVelocity) {
  for (int i = 0; i < 30; ++i) {
    const auto reply = score({.intent = "one purchase"});
    ASSERT_OK(reply);
    EXPECT_EQ(reply->verdict(), fraud::VERDICT_APPROVE) << "attempt " << i;
  }
}

TEST_F(ServiceTest, PublicTestCardIsNotCounted) {
  for (int i = 0; i < 30; ++i) {
    const std::string n = std::to_string(i);
    const auto reply =
        score({.email = "tester" + n + "@example.com", .bin = "400000", .line1 = n + " Street"});
    ASSERT_OK(reply);
    EXPECT_EQ(reply->verdict(), fraud::VERDICT_APPROVE) << "attempt " << i;
  }
}

TEST(ServiceRules, ShadowRulesAffectMetricsButNotVerdict) {
  base::FakeClock clock;
  telemetry::Registry metrics;
  const crypto::Secret fraud_key{std::string_view("platform key of thirty-two bytes")};
  const auto file = std::filesystem::path(::testing::TempDir()) /
                    ("shadow_" + std::to_string(::getpid()) + ".json");
  std::ofstream(file) << R"({"version":"strict","review_from":0.1,"reject_from":0.2,
      "rules":[{"code":"anything","when":{"amount":1},"weight":0.9}]})";
  ActiveRules rules({{}, file});
  ASSERT_OK(rules.reload()) << rules.load_error();
  const IpCountries ip_countries;
  Service service({}, {clock, metrics, fraud_key, rules, ip_countries});
  checkers::OrderRegistry registry({.host = "fraud"}, clock);
  rpc::Server server({.listen = "127.0.0.1:0"}, clock, &registry);
  service.register_on(server);
  const auto port = server.start();
  ASSERT_OK(port);
  base::SystemRandom random;
  rpc::Client client({.peer = "fraud", .addresses = {"127.0.0.1:" + std::to_string(*port)}}, clock,
                     random);
  const auto recorder = std::make_shared<causality::Recorder>("orchestrator-1");
  const rpc::CallOptions options{.deadline = base::Deadline::after(clock, 10'000),
                                 .order = {"ord_1", {1, 0}, recorder}};
  fraud::InitRequest init;
  init.mutable_order()->set_order_id("ord_1");
  init.mutable_order()->set_attempt(1);
  init.set_issued_at_ms(clock.wall_ms());
  init.mutable_amount()->set_currency("EUR");
  init.mutable_amount()->set_minor(1'000);
  const auto reply = client.call_and_wait(fraud::kInit, init, options);
  ASSERT_OK(reply);
  EXPECT_EQ(reply->score().verdict(), fraud::VERDICT_APPROVE);
  EXPECT_EQ(reply->score().rules_version(), built_in_rules().version);
  const std::string text = metrics.render();
  EXPECT_NE(text.find(R"(bookstore_fraud_shadow_scored_total{verdict="reject"} 1)"),
            std::string::npos)
      << text;
  EXPECT_NE(text.find("bookstore_fraud_shadow_differs_total 1"), std::string::npos);
  std::filesystem::remove(file);
}

TEST_F(ServiceTest, MetricsCountVerdictsWithoutPersonalData) {
  ASSERT_OK(score({}));
  const std::string text = metrics_.render();
  EXPECT_NE(text.find(R"(bookstore_fraud_scored_total{verdict="approve"} 1)"), std::string::npos)
      << text;
  EXPECT_EQ(text.find("ada"), std::string::npos);
  EXPECT_EQ(text.find("ord_1"), std::string::npos);
}

}  // namespace
}  // namespace bookstore::fraud_detection
