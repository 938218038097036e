#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

using contracts::executor::AdminReply;
using orders::State;
using ::testing::HasSubstr;

// Creates one order in review and sends requests with the admin token.
class AdminOrderRoutesTest : public ApiTest {
 protected:
  void SetUp() override {
    ApiTest::SetUp();
    if (IsSkipped()) return;
    order_id_ = order_in_review();
  }
  http::Response admin_request(const std::string& method, const std::string& path,
                               http::Headers headers = {}, const std::string& body = "") {
    if (!headers.has("Authorization")) headers.set("Authorization", operator_bearer());
    return send(method, "/admin/v1/" + path, std::move(headers), body);
  }
  http::Response post_action(const std::string& action, http::Headers headers = {},
                             const std::string& body = "") {
    return admin_request("POST", "orders/" + order_id_ + "/" + action, std::move(headers), body);
  }
  json::Value get_order() { return *json::parse(admin_request("GET", "orders/" + order_id_).body); }
  json::Value actions() { return get_order().at("operator").at("actions"); }
  // Replaces order_id_ with a new order in state needs_attention.
  void place_order_needing_attention() {
    order_id_ = id_of(checkout(cart(/*quantity=*/1)));
    project(order_id_, State::kExecuting);
    project(order_id_, State::kNeedsAttention, "capture_declined");
  }
  void set_command_reply(std::function<absl::StatusOr<AdminReply>()> reply) {
    platform_->services.set([&](checkout::FakeServices::Handlers& handlers) {
      handlers.retry_order = handlers.abort_order = [this, reply](const auto&) {
        ++calls_;
        return reply();
      };
    });
  }
  static AdminReply reply(contracts::executor::AdminOutcome outcome) {
    AdminReply reply;
    reply.set_outcome(outcome);
    return reply;
  }

  std::string order_id_;
  std::atomic<int> calls_ = 0;
};

TEST_F(AdminOrderRoutesTest, AllRoutesRejectMissingOrWrongToken) {
  size_t checked = 0;
  for (const http::Route& route : platform_->router.routes()) {
    if (!route.pattern.starts_with("/admin/v1/")) continue;
    std::string path = route.pattern.substr(10);
    if (const size_t id = path.find("{id}"); id != std::string::npos)
      path.replace(id, 4, order_id_);
    const auto missing = admin_request(route.method, path, {{"Authorization", ""}});
    EXPECT_EQ(missing.status, 401) << path;
    EXPECT_EQ(code(missing), "token_missing");
    EXPECT_THAT(std::string(missing.headers.get("WWW-Authenticate")), HasSubstr("Bearer"));
    const auto wrong = admin_request(
        route.method, path, {{"Authorization", "Bearer " + base::to_hex(std::string(32, 'x'))}});
    EXPECT_EQ(wrong.status, 403) << path;
    EXPECT_EQ(code(wrong), "token_wrong");
    ++checked;
  }
  EXPECT_GT(checked, 8u);
  EXPECT_EQ(get_order().at("status"), "in_review");
}

TEST_F(AdminOrderRoutesTest, OrderListsAllowedActions) {
  const auto response = admin_request("GET", "orders/" + order_id_);
  EXPECT_EQ(response.status, 200) << response.body;
  EXPECT_EQ(response.headers.get("ETag"), "\"3\"");
  EXPECT_THAT(response.body, HasSubstr("ada@example.org"));
  EXPECT_EQ(actions(), json::Value({"approve", "decline"}));

  place_order_needing_attention();
  const auto describe = [this](absl::StatusOr<contracts::executor::DescribeOrderReply> described) {
    platform_->services.set([&](checkout::FakeServices::Handlers& handlers) {
      handlers.describe_order = [described](const auto&) { return described; };
    });
  };
  contracts::executor::DescribeOrderReply needs_attention;
  needs_attention.mutable_order()->set_state(contracts::executor::ORDER_STATE_NEEDS_ATTENTION);
  needs_attention.set_abort_rejection("it is decided");
  describe(needs_attention);
  EXPECT_EQ(actions(), json::Value(json::Array{"retry"}));
  describe(absl::UnavailableError("unavailable"));
  EXPECT_EQ(actions(), json::Value(json::Array()));
  EXPECT_THAT(admin_request("GET", "orders/" + order_id_).body,
              HasSubstr("\"error\":\"UNAVAILABLE"));
  EXPECT_EQ(admin_request("GET", std::string("orders/") + kNoOrder).status, 404);
  EXPECT_EQ(admin_request("GET", "orders/nonsense").status, 404);
}

TEST_F(AdminOrderRoutesTest, ListPaginatesAndValidatesParameters) {
  order_in_review();
  order_in_review();
  const json::Value first =
      *json::parse(admin_request("GET", "orders?state=in_review&limit=2").body);
  EXPECT_EQ(first.at("items").as_array().size(), 2u);
  const std::string next(first.at("next_cursor").as_string());
  const json::Value last =
      *json::parse(admin_request("GET", "orders?state=in_review&limit=2&cursor=" + next).body);
  EXPECT_EQ(last.at("items").as_array().size(), 1u);
  EXPECT_TRUE(last.at("next_cursor").is_null());

  const auto wrong = admin_request("GET", "orders?state=lost&limit=101&cursor=x");
  EXPECT_EQ(wrong.status, 400);
  for (const char* pointer : {"query:state", "query:limit", "query:cursor"}) {
    EXPECT_THAT(wrong.body, HasSubstr(pointer));
  }
}

TEST_F(AdminOrderRoutesTest, ReviewChecksRevisionAndStoresOperatorAndReason) {
  EXPECT_EQ(code(post_action("approve", {{"If-Match", "\"9\""}})), "revision_mismatch");
  EXPECT_EQ(code(post_action("approve", {{"If-Match", "yes"}})), "revision_mismatch");
  const auto declined =
      post_action("decline", {{"If-Match", "\"3\""}}, R"({"reason":"a stolen card"})");
  EXPECT_EQ(declined.status, 200) << declined.body;
  EXPECT_THAT(declined.body, HasSubstr("\"status\":\"rejected\""));
  const auto row = sql("SELECT reviewed_by, review_note FROM orders.orders");
  EXPECT_EQ(row.row_or_die().text("reviewed_by"), "admin");
  EXPECT_EQ(row.row_or_die().text("review_note"), "a stolen card");
  EXPECT_EQ(code(post_action("approve")), "not_in_review");
  EXPECT_EQ(code(admin_request("POST", std::string("orders/") + kNoOrder + "/approve")),
            "no_such_order");
}

TEST_F(AdminOrderRoutesTest, ApprovedOrderIsSubmittedToExecutor) {
  EXPECT_EQ(post_action("approve").status, 200);
  EXPECT_TRUE(platform_->services.submitted().contains(order_id_));
}

TEST_F(AdminOrderRoutesTest, RetryAndAbortReturnExecutorResult) {
  place_order_needing_attention();
  set_command_reply([] { return reply(contracts::executor::ADMIN_OUTCOME_DONE); });
  EXPECT_EQ(post_action("retry").status, 200);
  EXPECT_EQ(calls_, 1);
  EXPECT_EQ(code(post_action("abort")), "validation_failed") << "abort requires a reason";
  EXPECT_EQ(calls_, 1);
  EXPECT_EQ(post_action("abort", {}, R"({"reason":"the customer asked"})").status, 200);
  EXPECT_EQ(admin_request("POST", std::string("orders/") + kNoOrder + "/retry").status, 404);
  EXPECT_EQ(calls_, 2) << "the executor must not be called for an unknown order";

  set_command_reply([] {
    AdminReply rejected = reply(contracts::executor::ADMIN_OUTCOME_REJECTED);
    rejected.set_rejection_code("decided_commit");
    rejected.set_rejection("It is paid.");
    return rejected;
  });
  const auto rejected = post_action("retry");
  EXPECT_EQ(rejected.status, 409);
  EXPECT_THAT(rejected.body, HasSubstr("decided_commit"));
  EXPECT_THAT(rejected.body, HasSubstr("It is paid."));
  set_command_reply([] { return reply(contracts::executor::ADMIN_OUTCOME_UNKNOWN_ORDER); });
  EXPECT_EQ(code(post_action("retry")), "action_refused");
  set_command_reply([] { return absl::DeadlineExceededError("late"); });
  EXPECT_EQ(code(post_action("retry")), "outcome_unknown");
}

TEST_F(AdminOrderRoutesTest, InvalidBodyIsRejectedWithoutSideEffects) {
  EXPECT_EQ(code(post_action("approve", {}, "{")), "malformed_json");
  EXPECT_EQ(code(post_action("approve", {}, "[]")), "validation_failed");
  EXPECT_EQ(code(post_action("approve", {}, R"({"by":"ada"})")), "validation_failed");
  EXPECT_EQ(code(post_action("approve", {}, R"({"becuase":"x"})")), "validation_failed");
  EXPECT_EQ(post_action("approve", {{"Content-Type", "text/plain"}}, "yes").status, 415);
  EXPECT_EQ(get_order().at("status"), "in_review");
}

TEST_F(AdminOrderRoutesTest, ClusterStatusIncludesUnresponsiveMember) {
  platform_->services.set([](checkout::FakeServices::Handlers& handlers) {
    handlers.status = []() -> absl::StatusOr<contracts::executor::StatusReply> {
      return absl::UnavailableError("frozen");
    };
  });
  const auto response = admin_request("GET", "cluster");
  EXPECT_EQ(response.status, 200);
  const json::Value cluster = *json::parse(response.body);
  EXPECT_TRUE(cluster.at("leader").is_null());
  EXPECT_EQ(cluster.at("members").at(0).at("role"), "unreachable");
  EXPECT_THAT(response.body, HasSubstr("no order executor member responds"));
}

}  // namespace
}  // namespace bookstore::orchestrator
