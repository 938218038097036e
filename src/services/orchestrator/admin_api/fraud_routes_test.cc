#include "orchestrator/admin_api/fraud_routes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <mutex>
#include <tuple>
#include <utility>

#include "rpc/call_context.h"
#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

using ::testing::HasSubstr;

class FraudRoutesTest : public ApiTest {
 protected:
  using Handlers = checkout::FakeServices::Handlers;

  http::Response admin(const std::string& method, const std::string& path,
                       const std::string& body = "") {
    return send(method, "/admin/v1/" + path, {{"Authorization", operator_bearer()}}, body);
  }
  // Makes PutLabels return `reply`. last_labels() returns its latest request.
  void reply_to_labels(const absl::StatusOr<contracts::fraud::PutLabelsReply>& reply =
                           contracts::fraud::PutLabelsReply()) {
    platform_->services.set([&](Handlers& handlers) {
      handlers.put_labels = [this, reply](rpc::ServerCall&, const auto& request) {
        const std::lock_guard lock(mutex_);
        labels_ = request;
        return reply;
      };
    });
  }
  contracts::fraud::PutLabelsRequest last_labels() {
    const std::lock_guard lock(mutex_);
    return std::exchange(labels_, {});
  }

  std::mutex mutex_;
  contracts::fraud::PutLabelsRequest labels_;
};

TEST_F(FraudRoutesTest, ReviewLabelsApprovalAsGenuineAndOnlyExplicitFindingAsFraud) {
  reply_to_labels();
  for (const auto& [action, body, is_fraud] :
       {std::tuple("approve", "{}", false), std::tuple("decline", R"({"label":"fraud"})", true)}) {
    const std::string id = order_in_review();
    EXPECT_THAT(admin("POST", "orders/" + id + "/" + action, body).body,
                ::testing::Not(HasSubstr("warning")));
    const auto request = last_labels();
    ASSERT_EQ(request.labels_size(), 1) << action;
    const contracts::fraud::NewLabel& sent = request.labels(0);
    EXPECT_EQ(sent.label().order_id(), id);
    EXPECT_EQ(sent.label().fraud(), is_fraud);
    EXPECT_EQ(sent.label().source(), contracts::fraud::LABEL_SOURCE_REVIEW);
    EXPECT_EQ(sent.label().recorded_by(), "admin");
    EXPECT_EQ(sent.customer_email(), "ada@example.org");
    EXPECT_EQ(sent.billing_address().city(), "London");
  }
  const std::string order = "orders/" + order_in_review();
  EXPECT_EQ(admin("POST", order + "/approve", R"({"label":"fraud"})").status, 422);
  EXPECT_EQ(admin("POST", order + "/decline").status, 200);
  EXPECT_EQ(code(admin("POST", order + "/decline", R"({"label":"fraud"})")), "not_in_review");
  EXPECT_EQ(last_labels().labels_size(), 0);
}

TEST_F(FraudRoutesTest, OutageFailsLabelButOnlyWarnsOnReview) {
  reply_to_labels(absl::UnavailableError("unavailable"));
  const std::string order = "orders/" + order_in_review();
  const http::Response declined = admin("POST", order + "/decline", R"({"label":"fraud"})");
  EXPECT_THAT(declined.body, HasSubstr("\"status\":\"rejected\""));
  EXPECT_THAT(declined.body, HasSubstr("\"warning\":"));
  EXPECT_EQ(code(admin("POST", order + "/label", R"({"label":"fraud","source":"review"})")),
            "fraud_service_unavailable");
}

TEST_F(FraudRoutesTest, ReviewUsesTokenNameAndWarnsWithTheReasonOfRefusedLabel) {
  contracts::fraud::PutLabelsReply reply;
  reply.add_errors()->set_message("Withdraw it first.");
  reply_to_labels(reply);
  const http::Response declined =
      admin("POST", "orders/" + order_in_review() + "/decline", R"({"label":"fraud"})");
  EXPECT_EQ(declined.status, 200);
  EXPECT_THAT(declined.body, HasSubstr("its label is not. Withdraw it first."));
  const auto request = last_labels();
  ASSERT_EQ(request.labels_size(), 1);
  EXPECT_EQ(request.labels(0).label().recorded_by(), "admin");
}

TEST_F(FraudRoutesTest, DomainOrPrefixLengthIsRefusedWithAdvice) {
  EXPECT_THAT(admin("POST", "fraud/lists/block/email", R"({"value":"@example.org","days":1})").body,
              HasSubstr("whole e-mail address"));
  EXPECT_THAT(
      admin("POST", "fraud/lists/block/network", R"({"value":"203.0.113.0/24","days":1})").body,
      HasSubstr("without the prefix length"));
}

TEST_F(FraudRoutesTest, LabelReportsEveryInvalidFieldAndSendsValidOnes) {
  reply_to_labels();
  const std::string path = std::string("orders/") + kNoOrder + "/label";
  const auto invalid = admin("POST", path, R"({"label":"bad","source":"x","known_at":"soon"})");
  for (const char* pointer : {"\"/label\"", "\"/source\"", "\"/known_at\""})
    EXPECT_THAT(invalid.body, HasSubstr(pointer));
  EXPECT_EQ(last_labels().labels_size(), 0);
  admin("POST", path,
        R"({"label":"fraud","source":"refund","known_at":"2026-03-14T02:00:00+02:00"})");
  const auto request = last_labels();
  ASSERT_EQ(request.labels_size(), 1);
  EXPECT_EQ(base::format_rfc3339(request.labels(0).label().known_at_ms()),
            "2026-03-14T00:00:00.000Z");
}

TEST_F(FraudRoutesTest, ImportReportsRejectedLabelWithItsLine) {
  contracts::fraud::PutLabelsReply reply;
  contracts::fraud::LabelError& error = *reply.add_errors();
  error.set_index(1);
  error.set_field("order_id");
  error.set_message("There is no such order.");
  reply_to_labels(reply);
  const std::string line = std::string(kNoOrder) + ",fraud,chargeback\n";
  const auto response = admin("POST", "fraud/labels/import?dry_run=true",
                              "order_id,label,source\n" + line + "\n" + line);
  EXPECT_EQ(response.status, 422);
  EXPECT_THAT(response.body, HasSubstr("line 4, column order_id: There is no such order."));
  EXPECT_TRUE(last_labels().dry_run());
  EXPECT_EQ(code(admin("POST", "fraud/labels/import?dry_run=yes", line)), "invalid_parameter");
}

TEST_F(FraudRoutesTest, ListEntryNeedsExpiryAndAcceptsValueOnlyToBlockEmailOrNetwork) {
  const std::string value = R"({"value":"mallory@example.org","days":30})";
  EXPECT_EQ(admin("POST", "fraud/lists/block/email", value).status, 200);
  EXPECT_EQ(admin("POST", "fraud/lists/allow/email", value).status, 422);
  EXPECT_EQ(admin("POST", "fraud/lists/block/card", value).status, 422);
  EXPECT_EQ(admin("POST", "fraud/lists/grey/email", value).status, 400);
  EXPECT_THAT(admin("POST", "fraud/lists/block/email", R"({"value":"a@example.org"})").body,
              HasSubstr("\"/days\""));
  EXPECT_THAT(admin("POST", "fraud/lists/block/card", R"({"days":1})").body,
              HasSubstr("\"/order_id\""));
}

TEST_F(FraudRoutesTest, PromotionNamesBothVersions) {
  platform_->services.set([](Handlers& handlers) {
    handlers.promote_model = [](rpc::ServerCall&, const auto&) {
      contracts::fraud::PromoteModelReply reply;
      reply.set_previous_version("m1");
      return reply;
    };
  });
  const http::Response promoted = admin("POST", "fraud/models/m2/promote");
  EXPECT_EQ(promoted.status, 200);
  EXPECT_EQ(promoted.body, R"({"version":"m2","previous_version":"m1","comparison":null})");
}

TEST_F(FraudRoutesTest, RefusedPromotionReturnsTheReason) {
  platform_->services.set([](Handlers& handlers) {
    handlers.promote_model = [](rpc::ServerCall&, const auto& request) {
      return request.version() == "m1"
                 ? rpc::make_error(absl::StatusCode::kFailedPrecondition, "model_not_better",
                                   "Too few frauds.")
                 : rpc::make_error(absl::StatusCode::kNotFound, "model_not_found", "Unknown.");
    };
  });
  const auto refused = admin("POST", "fraud/models/m1/promote");
  EXPECT_EQ(refused.status, 409);
  EXPECT_THAT(refused.body, HasSubstr("Too few frauds."));
  EXPECT_EQ(code(admin("POST", "fraud/models/m2/promote")), "no_such_model");
}

}  // namespace
}  // namespace bookstore::orchestrator
