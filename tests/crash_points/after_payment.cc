#include "after_payment.h"

#include <gtest/gtest.h>

#include <chrono>
#include <thread>
#include <vector>

#include "absl/strings/str_join.h"
#include "ids/ids.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::crash_points {
namespace {

constexpr base::DurationMs kStepTimeoutMs = 60'000;
constexpr std::chrono::milliseconds kStepPollInterval(20);

// Lets the workers recover from a crash immediately.
constexpr postgres::Statement kExpireWorkerLeases{
    "WITH syncs AS (UPDATE orders.refund_sync SET due_at = now(), lease_until = '-infinity' "
    " WHERE order_id = $1), destinations AS (UPDATE orders.destination SET lease_until = now()) "
    "SELECT '' AS value, pg_notify('refund_sync', ''), pg_notify('outbox', '')"};
constexpr postgres::Statement kDeleteEndpoints{
    "DELETE FROM orders.destination WHERE destination_id > 0"};
constexpr postgres::Statement kVersion{
    "SELECT revision::text AS value FROM orders.orders WHERE order_id = $1"};
constexpr postgres::Statement kShipmentId{
    "SELECT min(shipment_id) AS value FROM orders.shipment WHERE order_id = $1"};
constexpr postgres::Statement kBuyerEmail{
    "SELECT customer_email AS value FROM orders.orders WHERE order_id = $1"};
constexpr postgres::Statement kRefundId{
    "SELECT min(refund_id) AS value FROM orders.refund WHERE order_id = $1"};
constexpr postgres::Statement kSettledRefundStatuses{
    "SELECT string_agg(status, ' ') AS value FROM orders.refund WHERE order_id = $1 "
    "AND NOT EXISTS (SELECT FROM orders.refund_sync WHERE order_id = $1)"};
constexpr postgres::Statement kRefundedAmounts{
    "SELECT string_agg(amount_minor::text, ' ') AS value FROM sandbox.published_refunds "
    "WHERE order_id = $1 AND outcome <> 'declined'"};
constexpr postgres::Statement kRestockedCopies{
    "SELECT string_agg(change::text, ' ') AS value FROM inventory.adjustment "
    "JOIN orders.refund r ON r.refund_id = adjustment.reference WHERE order_id = $1"};
constexpr postgres::Statement kUnsentCount{
    "SELECT ((SELECT count(*) FROM orders.change WHERE order_id = $1 AND position IS NULL) + "
    " (SELECT count(*) FROM orders.message WHERE order_id = $1 AND status = 'pending'))::text "
    "AS value"};
constexpr postgres::Statement kChangeTypes{
    "SELECT string_agg(type, ' ' ORDER BY position) AS value FROM orders.change "
    "WHERE order_id = $1"};
constexpr postgres::Statement kChangeIds{
    "SELECT string_agg(change_id, ' ' ORDER BY change_id COLLATE \"C\") AS value "
    "FROM orders.change WHERE order_id = $1"};
constexpr postgres::Statement kMailKinds{
    "SELECT string_agg(kind, ' ' ORDER BY kind) AS value FROM orders.message "
    "WHERE order_id = $1 AND status = 'kept'"};

struct ExpectedEffects {
  std::string refunded_minor, restocked_copies, mail_kinds, change_types;
};

ExpectedEffects expected_effects(const ScenarioSpec& spec) {
  const std::string total = std::to_string(spec.total_minor());
  switch (spec.after_payment) {
    case AfterPaymentSteps::kShipAndReturn:
      return {total, "1", "confirmation confirmation refund shipment shipment shipment withdrawal",
              "order.completed shipment.created shipment.updated shipment.voided "
              "order.email_changed shipment.created withdrawal.declared refund.created "
              "withdrawal.closed refund.succeeded"};
    case AfterPaymentSteps::kCancelAndRetryRefund:
      return {total, "1", "cancellation confirmation refund",
              "order.completed refund.created order.canceled_after_payment refund.succeeded "
              "refund.failed refund.succeeded"};
    case AfterPaymentSteps::kNone:
      break;
  }
  // The sandbox's card captures one minor unit too much.
  return {"1", "", "confirmation", "order.needs_attention order.completed"};
}

}  // namespace

AfterPayment::AfterPayment(CrashPlatform& platform)
    : platform_(platform),
      processes_(platform.processes()),
      admin_(processes_.endpoints(), processes_.clock(), platform.admin_token()),
      receiver_({.listen = "127.0.0.1:0"}, router_, processes_.clock(), processes_.random()) {
  router_.add("POST", "/", [this](const std::shared_ptr<http::Exchange>& exchange) {
    const std::lock_guard lock(mutex_);
    received_bodies_.emplace(exchange->request().header("webhook-id"), exchange->request().body);
    exchange->respond({.status = 204});
  });
  const std::string url = "http://127.0.0.1:" + std::to_string(receiver_.start().value()) + "/";
  EXPECT_EQ(admin_.post("/webhooks", json::write(json::Object{{"url", url}})), 201);
}

AfterPayment::~AfterPayment() {
  const auto deadline = base::Deadline::after(processes_.clock(), kStepTimeoutMs);
  EXPECT_OK(processes_.pool().query(kDeleteEndpoints, {}, deadline));
}

std::string AfterPayment::query(const postgres::Statement& statement) {
  const auto rows = processes_.pool().query(
      statement, {order_id_}, base::Deadline::after(processes_.clock(), kStepTimeoutMs));
  EXPECT_OK(rows);
  return rows.ok() ? std::string(rows->row_or_die().raw("value")) : "";
}

void AfterPayment::wait_until(const char* event, const std::function<bool()>& has_happened) {
  const auto deadline = base::Deadline::after(processes_.clock(), kStepTimeoutMs);
  while (!::testing::Test::HasFailure() && !has_happened()) {
    ASSERT_FALSE(deadline.passed(processes_.clock())) << "timeout waiting for " << event;
    if (const size_t crashes = platform_.fired(); crashes > crashes_seen_) {
      crashes_seen_ = crashes;
      query(kExpireWorkerLeases);
    }
    std::this_thread::sleep_for(kStepPollInterval);
  }
}

void AfterPayment::wait_for_refund(const std::string& status) {
  wait_until(status.c_str(), [&] { return query(kSettledRefundStatuses) == status; });
}

void AfterPayment::post(const std::string& path, json::Object body) {
  body["version"] = std::stoll(query(kVersion));
  const std::string key = ids::make_ulid(processes_.clock(), processes_.random());
  int status = 0;
  wait_until(path.c_str(), [&] {
    status = admin_.post(path, json::write(body), key);
    return status != 0 && status != 503;
  });
  // Only shipments and refunds are replayed. Any other repeat has a stale version.
  const bool was_applied_before =
      status == 409 && !path.ends_with("/shipments") && !path.ends_with("/refunds");
  EXPECT_TRUE(status / 100 == 2 || was_applied_before) << path << ": " << status;
}

void AfterPayment::run(const ScenarioSpec& spec, CheckoutClient& buyer,
                       const std::string& order_id) {
  order_id_ = order_id;
  const std::string order_path = "/orders/" + order_id;
  if (spec.after_payment == AfterPaymentSteps::kShipAndReturn) {
    post(order_path + "/shipments", {{"carrier", "Post"}});
    const std::string shipment_path = order_path + "/shipments/" + query(kShipmentId);
    post(shipment_path + "/tracking", {{"carrier", "DHL"}});
    post(shipment_path + "/void", {{"reason", "never_sent"}});
    post(order_path + "/recipient", {{"email", "new." + query(kBuyerEmail)}});
    post(order_path + "/shipments", {{"carrier", "Post"}});
    wait_until("the withdrawal", [&] { return !buyer.post(order_id, "withdrawal", "{}").empty(); });
    post(order_path + "/refunds", {{"reason", "returned"}, {"all", true}, {"restock", true}});
    wait_for_refund("succeeded");
  } else if (spec.after_payment == AfterPaymentSteps::kCancelAndRetryRefund) {
    wait_until("the cancellation", [&] { return !buyer.post(order_id, "cancel").empty(); });
    wait_for_refund("succeeded");
    wait_until("the sandbox event", [&] {
      const int status = admin_.post(order_path + "/sandbox", R"({"event": "fail_refund"})");
      return status != 0 && status != 503;
    });
    wait_for_refund("failed");
    post("/refunds/" + query(kRefundId) + "/retry", {});
    wait_for_refund("succeeded");
  }
  wait_until("the messages", [&] { return query(kUnsentCount) == "0"; });
}

void AfterPayment::check(const ScenarioSpec& spec) {
  const ExpectedEffects expected = expected_effects(spec);
  EXPECT_EQ(query(kRefundedAmounts), expected.refunded_minor);
  EXPECT_EQ(query(kRestockedCopies), expected.restocked_copies);
  EXPECT_EQ(query(kMailKinds), expected.mail_kinds);
  EXPECT_EQ(query(kChangeTypes), expected.change_types);
  const std::lock_guard lock(mutex_);
  // The endpoint may also receive a late change of the previous case's order.
  std::vector<std::string> received_ids;
  for (const auto& [id, body] : received_bodies_) {
    if (body.find(order_id_) != std::string::npos) received_ids.push_back(id);
  }
  EXPECT_EQ(absl::StrJoin(received_ids, " "), query(kChangeIds));
}

}  // namespace bookstore::crash_points
