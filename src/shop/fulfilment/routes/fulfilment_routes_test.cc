#include <gtest/gtest.h>

#include <future>

#include "fulfilment/routes/refund_worker.h"
#include "fulfilment/store.h"
#include "orders/routes/stripe_event.h"
#include "postgres/listener.h"
#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

using fulfilment_routes::sync_refunds;
using order_routes::read_stripe_event;

// The order has 2 copies of "dune" at 1299.
class FulfilmentRoutesTest : public ApiTest {
 protected:
  using SyncReply = contracts::payment::SyncRefundsReply;

  void SetUp() override {
    ApiTest::SetUp();
    if (IsSkipped()) return;
    id_ = id_of(checkout(cart()));
    project(id_, orders::State::kCompleted);
  }
  json::Value fulfilment() {
    return *json::parse(
        get("/admin/v1/orders/" + id_ + "/fulfilment", {{"Authorization", operator_bearer()}})
            .body);
  }
  // Adds the current version unless `fields` has one. A path without a slash is below the order.
  http::Response post(const std::string& path, const std::string& fields = "",
                      const std::string& key = "key") {
    json::Object body = json::parse("{" + fields + "}")->as_object();
    body.emplace("version", fulfilment().at("version"));
    return send("POST", path.starts_with('/') ? path : "/admin/v1/orders/" + id_ + "/" + path,
                {{"Authorization", operator_bearer()}, {"Idempotency-Key", key}},
                json::write(body));
  }
  // Waits until the value at `pointer` of the order's fulfilment equals `expected`.
  void await(std::string_view pointer, const json::Value& expected) {
    const base::Deadline deadline = TestDatabase::shared().deadline();
    const auto listener = postgres::Listener::open(TestDatabase::shared().conninfo(),
                                                   {"order_changed"}, clock_, deadline);
    for (boost::system::error_code missing;;) {
      const json::Value now = fulfilment();
      const json::Value* const found = now.find_pointer(pointer, missing);
      if (found != nullptr && *found == expected) return;
      ASSERT_TRUE(listener.value()->wait_for_any(deadline).value()) << json::write(now);
    }
  }
  // Makes the payment service report `status` for every attempt, and the rest of `reply`.
  void provider_reports(contracts::payment::RefundStatus status, SyncReply reply = {}) {
    platform_->services.set([&](auto& handlers) {
      handlers.sync_refunds = [=](rpc::ServerCall&, const auto& request) {
        SyncReply full = reply;
        for (const auto& attempt : request.attempts()) {
          auto& state = *full.add_attempts();
          state.set_attempt_id(attempt.attempt_id());
          state.set_status(status);
        }
        return full;
      };
    });
  }
  void report_dispute(const char* status) {
    SyncReply reply;
    reply.add_disputes()->set_dispute_id("dp_1");
    reply.mutable_disputes(0)->set_status(status);
    reply.mutable_disputes(0)->set_reason("fraudulent");
    provider_reports(contracts::payment::REFUND_STATUS_REQUESTED, reply);
    sql("SELECT orders.request_refund_sync('" + id_ + "')");
  }

  std::string id_;
};

TEST_F(FulfilmentRoutesTest, SalesSummaryDeductsRefundsAndOmitsOldAndHiddenOrders) {
  const auto summary = [&] {
    return *json::parse(
        get("/admin/v1/sales/summary", {{"Authorization", operator_bearer()}}).body);
  };
  EXPECT_EQ(summary().at_pointer("/days/0/total/minor"), 2598);
  EXPECT_EQ(summary().at_pointer("/bestsellers/0/copies"), 2);
  EXPECT_EQ(summary().at("low_stock"), json::Array());

  sql("UPDATE inventory.stock SET sold = initial - 1");
  ASSERT_EQ(post("refunds", R"("reason":"r","lines":[{"book_id":"dune","quantity":1}])").status,
            202);
  sql("UPDATE orders.refund SET created_at = (SELECT updated_at FROM orders.orders)");
  EXPECT_EQ(summary().at_pointer("/days/0/total/minor"), 1299);
  EXPECT_EQ(summary().at_pointer("/days/0/orders"), 1);
  EXPECT_EQ(summary().at_pointer("/low_stock/0/copies"), 1);

  sql("UPDATE orders.orders SET hidden = true");
  for (const char* list : {"days", "bestsellers", "low_stock"})
    EXPECT_EQ(summary().at(list), json::Array()) << list;

  sql("UPDATE orders.orders SET hidden = false, updated_at = now() - interval '32 days'");
  EXPECT_EQ(summary().at_pointer("/days/0/total/minor"), -1299);
  EXPECT_EQ(summary().at("bestsellers"), json::Array());
}

TEST_F(FulfilmentRoutesTest, InvalidRequestNamesItsFieldAndChangesNothing) {
  const json::Value before = fulfilment();
  const std::string three = R"("lines":[{"book_id":"dune","quantity":3}])";
  for (const auto& [path, fields, status, pointer] :
       std::vector<std::tuple<std::string, std::string, int, std::string>>{
           {"shipments", R"("carrier":"DHL",)" + three, 422, "/lines/0/quantity"},
           {"shipments", R"("carrier":"DHL","lines":[])", 422, "/lines"},
           {"shipments", R"("carrier":"DHL","tracking_url":"javascript:1")", 422, "/tracking_url"},
           {"shipments/1/tracking", R"("carrier":"A","tracking_url":"x:1")", 422, "/tracking_url"},
           {"shipments/1/void", R"("reason":"stolen")", 422, "/reason"},
           {"recipient", R"("email":"ada")", 422, "/email"},
           {"recipient",
            R"("shipping_address":{"name":"A","line1":"B 1","city":"C","country":"DE"})", 422,
            "/shipping_address/postal_code"},
           {"shipments", R"("carrier":"DHL","version":1)", 409, "/version"},
           {"refunds", R"("reason":"r","amount":2599)", 422, "/amount"},
           {"refunds", R"("reason":"r","amount":1,"delivery":true)", 422, "/amount"},
           {"refunds", R"("reason":"r","amount":1,"restock":true)", 422, "/restock"},
           {"refunds", R"("all":true)", 422, "/reason"}}) {
    const http::Response response = post(path, fields);
    EXPECT_EQ(response.status, status) << fields;
    EXPECT_NE(response.body.find('"' + pointer + '"'), std::string::npos) << response.body;
  }
  EXPECT_EQ(code(post("shipments", R"("carrier":"DHL")", "")), "idempotency_key_missing");
  EXPECT_EQ(code(post("/admin/v1/refunds/ref_1/retry")), "no_such_refund");
  const http::Response preview = post("refunds", R"("all":true,"preview":true)", "");
  EXPECT_EQ(json::parse(preview.body)->at_pointer("/amount/minor"), 2598);
  EXPECT_EQ(fulfilment(), before);
}

TEST_F(FulfilmentRoutesTest, RepeatedShipmentWithACardLikeTrackingNumberIsStoredOnce) {
  const std::string fields =
      R"("carrier":"DHL","tracking_number":"4012888888881881","lines":[{"book_id":"dune",)"
      R"("quantity":1}],"version":)" +
      json::write(fulfilment().at("version"));
  const http::Response first = post("shipments", fields);
  ASSERT_EQ(first.status, 201) << first.body;
  EXPECT_EQ(post("shipments", fields).body, first.body);
  EXPECT_EQ(fulfilment().at("status"), "partly_shipped");
}

TEST_F(FulfilmentRoutesTest, UnknownRefundIsNotPaidOutsideIfTheFreshListHasIt) {
  provider_reports(contracts::payment::REFUND_STATUS_UNKNOWN);
  const std::string path =
      "/admin/v1/refunds/" + id_of(post("refunds", R"("reason":"r","all":true)")) + "/paid-outside";
  await("/refunds/0/status", "unknown");
  sql("DELETE FROM orders.refund_sync");  // Leaves all further syncs to the route.
  EXPECT_EQ(code(post(path)), "action_refused");
  sql("UPDATE orders.refund SET status_changed_at = now() - interval '25 hours'");
  provider_reports(contracts::payment::REFUND_STATUS_SUCCEEDED);
  EXPECT_EQ(code(post(path)), "stale_version");
  EXPECT_EQ(fulfilment().at_pointer("/refunds/0/status"), "succeeded");

  sql("UPDATE orders.refund SET status = 'unknown', status_changed_at = now() - interval '2 days'");
  provider_reports(contracts::payment::REFUND_STATUS_UNKNOWN);
  EXPECT_EQ(post(path).status, 200);
  EXPECT_EQ(fulfilment().at_pointer("/refunds/0/status"), "paid_outside");
}

TEST_F(FulfilmentRoutesTest, RefundsAreNotSentWhilePaymentsArePaused) {
  provider_reports(contracts::payment::REFUND_STATUS_SUCCEEDED);
  failure_policy::ActivePolicy policies;
  Backends& backends = platform_->backends;
  const fulfilment_routes::RefundServices refunds{backends.pool, backends.payment, backends.fraud,
                                                  policies};
  const fulfilment::Record record =
      fulfilment::read_record(backends.pool, {id_}, TestDatabase::shared().deadline()).value();
  EXPECT_EQ(sync_refunds(refunds, record, 20'000).status(), absl::OkStatus());
  policies.set_override({"payment", failure_policy::TrafficClass::kExecution},
                        resilience::CircuitBreaker::Mode::kForcedOpen);
  EXPECT_TRUE(absl::IsUnavailable(sync_refunds(refunds, record, 20'000).status()));
}

TEST_F(FulfilmentRoutesTest, DisputeIsLabelledAfterAnOutageAndUnlabelledWhenWon) {
  struct Fraud {
    std::atomic<int> puts = 0;
    std::promise<contracts::fraud::Label> stored;
    std::promise<void> withdrawn;
  };
  const auto service = std::make_shared<Fraud>();
  const std::shared_future<contracts::fraud::Label> label = service->stored.get_future();
  platform_->services.set([&](auto& handlers) {
    handlers.put_labels =
        [=](auto&, const auto& request) -> absl::StatusOr<contracts::fraud::PutLabelsReply> {
      if (++service->puts == 1) return absl::UnavailableError("down");
      service->stored.set_value(request.labels(0).label());
      return contracts::fraud::PutLabelsReply();
    };
    handlers.get_assessment = [=](auto&, const auto&) {
      contracts::fraud::GetAssessmentReply reply;
      if (service->puts > 1) *reply.mutable_label() = label.get();
      return reply;
    };
    handlers.withdraw_label = [=](auto&, const auto&) {
      service->withdrawn.set_value();
      return contracts::fraud::WithdrawLabelReply();
    };
  });
  report_dispute("open");
  ASSERT_EQ(label.wait_for(std::chrono::seconds(20)), std::future_status::ready);
  EXPECT_TRUE(label.get().fraud());
  EXPECT_EQ(label.get().source(), contracts::fraud::LABEL_SOURCE_CHARGEBACK);
  EXPECT_EQ(code(post("shipments", R"("carrier":"DHL")")), "order_disputed");
  const std::future<void> withdrawn = service->withdrawn.get_future();
  report_dispute("won");
  ASSERT_EQ(withdrawn.wait_for(std::chrono::seconds(20)), std::future_status::ready);
  EXPECT_EQ(post("shipments", R"("carrier":"DHL")").status, 201);
}

TEST(StripeEvent, RefundAndDisputeEventsNameTheirPaymentIntent) {
  const auto intent_of = [](const std::string& type) {
    return read_stripe_event(R"({"livemode":false,"type":")" + type +
                                 R"(","data":{"object":{"payment_intent":"pi_1"}}})",
                             /*live=*/false)
        .refunded_intent_id;
  };
  for (const char* type :
       {"refund.failed", "charge.refunded", "charge.refund.updated", "charge.dispute.created"})
    EXPECT_EQ(intent_of(type), "pi_1") << type;
  EXPECT_EQ(intent_of("charge.succeeded"), "");
}

}  // namespace
}  // namespace bookstore::orchestrator
