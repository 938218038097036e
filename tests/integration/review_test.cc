// End-to-end tests of manual review: no card is charged before approval, only the first decision
// applies, and an approval survives an orchestrator crash.
#include <gtest/gtest.h>

#include <thread>

#include "base/file.h"
#include "contracts/methods.h"
#include "orders/store.h"
#include "payment/vault.h"
#include "platform/state/state_dir.h"
#include "running_platform.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::integration {
namespace {

class Review : public RunningPlatform {
 protected:
  void SetUp() override {
    RunningPlatform::SetUp();
    if (IsSkipped()) return;
    auto token = base::read_file(platform().endpoints().admin_token_file);
    ASSERT_OK(token);
    token_ = token->substr(0, 64);
  }

  // Returns a checkout body that the fraud rules send to review: a disposable e-mail address and a
  // total above EUR 100.
  std::string suspicious_body() {
    cli::Shopper buyer = shopper();
    buyer.email = new_key() + "@mailinator.com";
    return cli::checkout_body(buyer, {kAlsoPlenty.id, 4});
  }
  // Places an order that goes to review and returns its id.
  std::string order_in_review() {
    const auto response = shop().checkout(suspicious_body(), new_key());
    EXPECT_EQ(text_of(response, "/status"), "in_review") << (response.ok() ? response->body : "");
    return text_of(response, "/id");
  }
  absl::StatusOr<http::Response> admin(const std::string& method, const std::string& path,
                                       const std::string& body = "") {
    http::Client client("127.0.0.1", platform().endpoints().http_port, platform().clock());
    platform().enforce_contract(client);
    http::Headers headers{{"Authorization", "Bearer " + token_}};
    if (!body.empty()) headers.set("Content-Type", "application/json");
    return client.request(method, "/admin/v1/orders" + path, headers, body, within(20'000));
  }
  std::string state_of(const std::string& id) {
    const auto order = shop().order(id, within(10'000));
    return order.ok() ? cli::text_at(*order, "/status") : std::string(order.status().message());
  }
  int64_t captures(const std::string& id) { return shop().capture_count(id).value_or(-1); }
  int64_t cards_of(const std::string& id) {
    const auto rows = platform().pool().query(
        {"SELECT count(*) AS n FROM payment.vault WHERE order_id = $1 AND decline_code IS NULL"},
        {id}, within(10'000));
    EXPECT_OK(rows);
    return rows.ok() ? rows->row_or_die().int64("n") : -1;
  }

  std::string token_;
};

TEST_F(Review, ApprovedOrderExecutesOnceAndReplaysOriginalResponse) {
  const std::string body = suspicious_body(), key = new_key();
  const auto first = shop().checkout(body, key);
  const std::string id = text_of(first, "/id");
  ASSERT_EQ(text_of(first, "/status"), "in_review") << id;
  EXPECT_EQ(captures(id), 0);
  EXPECT_EQ(cards_of(id), 1) << "the card should stay in the vault during review";
  const auto listed = admin("GET", "?state=in_review");
  ASSERT_OK(listed);
  EXPECT_NE(listed->body.find(id), std::string::npos) << listed->body;

  const auto approved = admin("POST", "/" + id + "/approve", "{}");
  ASSERT_OK(approved);
  EXPECT_EQ(approved->status, 200) << approved->body;
  EXPECT_EQ(wait_for_outcome(id), "completed");
  EXPECT_EQ(captures(id), 1);
  const auto again = shop().checkout(body, key);
  ASSERT_OK(again);
  expect_same_order(again, first);
  EXPECT_EQ(again->headers.get("Idempotency-Replayed"), "true");
}

TEST_F(Review, DeclinedOrderIsNotChargedAndWakesLongPoll) {
  const std::string id = order_in_review();
  http::Client client("127.0.0.1", platform().endpoints().http_port, platform().clock());
  platform().enforce_contract(client);
  const auto seen = client.request("GET", "/v1/orders/" + id, {}, "", within(20'000));
  ASSERT_OK(seen);
  std::string polled_status;
  std::thread shopper([&, etag = std::string(seen->headers.get("ETag"))] {
    polled_status = text_of(
        client.request("GET", "/v1/orders/" + id, {{"Prefer", "wait=30"}, {"If-None-Match", etag}},
                       "", within(40'000)),
        "/status");
  });
  const auto declined = admin("POST", "/" + id + "/decline", R"({"reason":"a known thief"})");
  shopper.join();
  ASSERT_OK(declined);
  EXPECT_EQ(declined->status, 200) << declined->body;
  EXPECT_EQ(polled_status, "rejected");
  EXPECT_EQ(wait_for_outcome(id), "rejected review_declined");
  EXPECT_EQ(captures(id), 0);
  telemetry::Registry metrics;
  payment::VaultSweeper sweeper(platform().pool(), {}, metrics);
  const auto swept = sweeper.sweep(within(20'000));
  ASSERT_OK(swept);
  EXPECT_EQ(cards_of(id), 0) << "the sweeper should erase the card of a declined order";
}

TEST_F(Review, SecondDecisionIsRejected) {
  const std::string id = order_in_review();
  EXPECT_EQ(admin("POST", "/" + id + "/decline")->status, 200);
  const auto second = admin("POST", "/" + id + "/approve");
  ASSERT_OK(second);
  EXPECT_EQ(second->status, 409) << second->body;
  EXPECT_EQ(text_of(second, "/code"), "not_in_review");
  EXPECT_EQ(state_of(id), "rejected");
}

TEST_F(Review, WrongAdminTokenIsRejected) {
  const std::string id = order_in_review();
  token_ = std::string(64, '0');
  EXPECT_EQ(admin("POST", "/" + id + "/approve")->status, 403);
  EXPECT_EQ(admin("GET", "/" + id)->status, 403);
  EXPECT_EQ(state_of(id), "in_review");
}

// Simulates an orchestrator that crashes after storing an approval and before calling Submit, which
// leaves only the database row. Any orchestrator, including the restarted one, must recover the
// order.
TEST_F(Review, ApprovalSurvivesOrchestratorCrash) {
  const std::string id = order_in_review();
  orders::Store store(platform().pool());
  const auto order = store.read_review({id}, within(10'000));
  ASSERT_OK(order);
  order_executor::v1::SubmitRequest submit;
  submit.set_order_id(id);
  for (const orders::Line& line : order->lines) {
    submit.add_lines()->set_book_id(line.book_id);
    submit.mutable_lines(submit.lines_size() - 1)->set_quantity(line.quantity);
  }
  submit.mutable_amount()->set_currency(order->total.currency);
  submit.mutable_amount()->set_minor(order->total.minor);
  submit.set_card_token(order->card_token);
  submit.set_shipping_class(common::v1::SHIPPING_CLASS_STANDARD);
  submit.set_clock(order->clock);
  const orders::ReviewDecision approved{
      .order_id = {id},
      .revision = order->revision,
      .to = orders::State::kSubmitting,
      .reason = "",
      .by = "one who died",
      .note = "",
      .clock = order->clock,
      .lease_ms = 0,
      .submit_bytes = submit.SerializeAsString(),
      .accept_before_ms = base::SystemClock().wall_ms() - 1'000};  // Already expired at recovery.
  const absl::Status killed = platform().kill_service("orchestrator");
  ASSERT_OK(killed);
  const auto attempt = store.decide_review(approved, within(10'000));
  ASSERT_TRUE(attempt.ok() && attempt->has_value()) << attempt.status();
  ASSERT_OK(platform().wait_ready("orchestrator"));
  EXPECT_EQ(wait_for_outcome(id), "completed");
  EXPECT_EQ(captures(id), 1);
}

}  // namespace
}  // namespace bookstore::integration
