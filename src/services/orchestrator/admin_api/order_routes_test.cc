#include "orchestrator/admin_api/order_routes.h"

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
  http::Response ask(const std::string& method, const std::string& path, http::Headers headers = {},
                     const std::string& body = "") {
    if (!headers.has("Authorization")) headers.set("Authorization", operator_bearer());
    return send(method, "/admin/v1/" + path, std::move(headers), body);
  }
  http::Response act(const std::string& action, http::Headers headers = {},
                     const std::string& body = "") {
    return ask("POST", "orders/" + order_id_ + "/" + action, std::move(headers), body);
  }
  json::Value shown() { return *json::parse(ask("GET", "orders/" + order_id_).body); }
  json::Value actions() { return shown().at("operator").at("actions"); }
  // Replaces order_id_ with a new order in state needs_attention.
  void park() {
    order_id_ = id_of(checkout(cart(/*quantity=*/1)));
    project(order_id_, State::kExecuting);
    project(order_id_, State::kNeedsAttention, "capture_refused");
  }
  void answer_retry(std::function<absl::StatusOr<AdminReply>()> reply) {
    platform_->services.set([&](checkout::FakeServices::Answers& answers) {
      answers.retry_order = answers.abort_order = [this, reply](const auto&) {
        ++asked_;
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
  std::atomic<int> asked_ = 0;
};

TEST_F(AdminOrderRoutesTest, AllRoutesRejectMissingOrWrongToken) {
  size_t tried = 0;
  for (const http::Route& route : platform_->router.routes()) {
    if (!route.pattern.starts_with("/admin/v1/")) continue;
    std::string path = route.pattern.substr(10);
    if (const size_t id = path.find("{id}"); id != std::string::npos)
      path.replace(id, 4, order_id_);
    const auto missing = ask(route.method, path, {{"Authorization", ""}});
    EXPECT_EQ(missing.status, 401) << path;
    EXPECT_EQ(code(missing), "token_missing");
    EXPECT_THAT(std::string(missing.headers.get("WWW-Authenticate")), HasSubstr("Bearer"));
    const auto wrong = ask(route.method, path,
                           {{"Authorization", "Bearer " + base::to_hex(std::string(32, 'x'))}});
    EXPECT_EQ(wrong.status, 403) << path;
    EXPECT_EQ(code(wrong), "token_wrong");
    ++tried;
  }
  EXPECT_GT(tried, 8u);
  EXPECT_EQ(shown().at("status"), "in_review");
}

TEST_F(AdminOrderRoutesTest, OrderListsAllowedActions) {
  const auto response = ask("GET", "orders/" + order_id_);
  EXPECT_EQ(response.status, 200) << response.body;
  EXPECT_EQ(response.headers.get("ETag"), "\"2\"");
  EXPECT_THAT(response.body, HasSubstr("ada@example.org"));
  EXPECT_EQ(actions(), json::Value({"approve", "decline"}));

  park();
  const auto describe = [this](absl::StatusOr<contracts::executor::DescribeOrderReply> described) {
    platform_->services.set([&](checkout::FakeServices::Answers& answers) {
      answers.describe_order = [described](const auto&) { return described; };
    });
  };
  contracts::executor::DescribeOrderReply parked;
  parked.mutable_order()->set_state(contracts::executor::ORDER_STATE_NEEDS_ATTENTION);
  parked.set_abort_refusal("it is decided");
  describe(parked);
  EXPECT_EQ(actions(), json::Value({"retry"}));
  describe(absl::UnavailableError("unavailable"));
  EXPECT_EQ(actions(), json::Value(json::Array()));
  EXPECT_THAT(ask("GET", "orders/" + order_id_).body, HasSubstr("\"error\":\"UNAVAILABLE"));
  EXPECT_EQ(ask("GET", std::string("orders/") + kNoOrder).status, 404);
  EXPECT_EQ(ask("GET", "orders/nonsense").status, 404);
}

TEST_F(AdminOrderRoutesTest, ListPaginatesAndValidatesParameters) {
  order_in_review();
  order_in_review();
  const json::Value first = *json::parse(ask("GET", "orders?state=in_review&limit=2").body);
  EXPECT_EQ(first.at("items").as_array().size(), 2u);
  const std::string next(first.at("next_cursor").as_string());
  const json::Value last =
      *json::parse(ask("GET", "orders?state=in_review&limit=2&cursor=" + next).body);
  EXPECT_EQ(last.at("items").as_array().size(), 1u);
  EXPECT_TRUE(last.at("next_cursor").is_null());

  const auto wrong = ask("GET", "orders?state=lost&limit=101&cursor=x");
  EXPECT_EQ(wrong.status, 400);
  for (const char* pointer : {"query:state", "query:limit", "query:cursor"}) {
    EXPECT_THAT(wrong.body, HasSubstr(pointer));
  }
}

TEST_F(AdminOrderRoutesTest, ReviewChecksRevisionAndStoresOperatorAndReason) {
  EXPECT_EQ(code(act("approve", {{"If-Match", "\"9\""}})), "revision_mismatch");
  EXPECT_EQ(code(act("approve", {{"If-Match", "yes"}})), "revision_mismatch");
  const auto declined =
      act("decline", {{"If-Match", "\"2\""}}, R"({"reason":"a stolen card","by":"ada"})");
  EXPECT_EQ(declined.status, 200) << declined.body;
  EXPECT_THAT(declined.body, HasSubstr("\"status\":\"rejected\""));
  const auto row = sql("SELECT reviewed_by, review_note FROM orders.orders");
  EXPECT_EQ(row[0].text("reviewed_by"), "ada");
  EXPECT_EQ(row[0].text("review_note"), "a stolen card");
  EXPECT_EQ(code(act("approve")), "not_in_review");
  EXPECT_EQ(code(ask("POST", std::string("orders/") + kNoOrder + "/approve")), "no_such_order");
}

TEST_F(AdminOrderRoutesTest, ApprovedOrderIsSubmittedToExecutor) {
  EXPECT_EQ(act("approve").status, 200);
  EXPECT_TRUE(platform_->services.submitted().contains(order_id_));
}

TEST_F(AdminOrderRoutesTest, RetryAndAbortReturnExecutorResult) {
  park();
  answer_retry([] { return reply(contracts::executor::ADMIN_OUTCOME_DONE); });
  EXPECT_EQ(act("retry").status, 200);
  EXPECT_EQ(asked_, 1);
  EXPECT_EQ(code(act("abort")), "validation_failed") << "abort requires a reason";
  EXPECT_EQ(asked_, 1);
  EXPECT_EQ(act("abort", {}, R"({"reason":"the customer asked"})").status, 200);
  EXPECT_EQ(ask("POST", std::string("orders/") + kNoOrder + "/retry").status, 404);
  EXPECT_EQ(asked_, 2) << "the executor must not be called for an unknown order";

  answer_retry([] {
    AdminReply refused = reply(contracts::executor::ADMIN_OUTCOME_REJECTED);
    refused.set_refusal_code("decided_commit");
    refused.set_refusal("It is paid.");
    return refused;
  });
  const auto refused = act("retry");
  EXPECT_EQ(refused.status, 409);
  EXPECT_THAT(refused.body, HasSubstr("decided_commit"));
  EXPECT_THAT(refused.body, HasSubstr("It is paid."));
  answer_retry([] { return reply(contracts::executor::ADMIN_OUTCOME_UNKNOWN_ORDER); });
  EXPECT_EQ(code(act("retry")), "action_refused");
  answer_retry([] { return absl::DeadlineExceededError("late"); });
  EXPECT_EQ(code(act("retry")), "outcome_unknown");
}

TEST_F(AdminOrderRoutesTest, InvalidBodyIsRejectedWithoutSideEffects) {
  EXPECT_EQ(code(act("approve", {}, "{")), "malformed_json");
  EXPECT_EQ(code(act("approve", {}, "[]")), "validation_failed");
  EXPECT_EQ(code(act("approve", {}, R"({"by":{}})")), "validation_failed");
  EXPECT_EQ(code(act("approve", {}, R"({"becuase":"x"})")), "validation_failed");
  EXPECT_EQ(act("approve", {{"Content-Type", "text/plain"}}, "yes").status, 415);
  EXPECT_EQ(shown().at("status"), "in_review");
}

TEST_F(AdminOrderRoutesTest, ClusterStatusIncludesUnresponsiveMember) {
  platform_->services.set([](checkout::FakeServices::Answers& answers) {
    answers.status = []() -> absl::StatusOr<contracts::executor::StatusReply> {
      return absl::UnavailableError("frozen");
    };
  });
  const auto response = ask("GET", "cluster");
  EXPECT_EQ(response.status, 200);
  const json::Value cluster = *json::parse(response.body);
  EXPECT_TRUE(cluster.at("leader").is_null());
  EXPECT_EQ(cluster.at("members").at(0).at("role"), "unreachable");
  EXPECT_THAT(response.body, HasSubstr("no order executor member responds"));
}

}  // namespace
}  // namespace bookstore::orchestrator
