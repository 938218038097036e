// End-to-end tests of breaker overrides, with which an operator pauses payments for accepted
// orders.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/cleanup/cleanup.h"
#include "cli/admin_client.h"
#include "platform/cluster_startup.h"
#include "running_platform.h"

namespace bookstore::integration {
namespace {

class Breakers : public RunningPlatform {
 protected:
  static void SetUpTestSuite() { start_platform(TestPlatform::Settings{.executors = 3}); }

  static cli::AdminClient admin() {
    const platform::Endpoints& at = platform().endpoints();
    return cli::AdminClient::open({at.http_url(), at.admin_token_file}).value();
  }
  static cli::AdminResponse set_payment_mode(const std::string& mode) {
    return admin().post("/breakers/payment/execution/" + mode, {}, "").value();
  }
  // Returns an authorised order whose capture is blocked by the payment breaker.
  std::string blocked_order() {
    EXPECT_EQ(admin().post("/breakers/inventory/execution/forced_open", {}, "").value().status,
              200);
    const std::string id =
        text_of(shop().checkout(cli::checkout_body(shopper(), {kPlenty.id, 1}), new_key()), "/id");
    EXPECT_EQ(set_payment_mode("forced_open").status, 200);
    EXPECT_EQ(admin().post("/breakers/inventory/execution/automatic", {}, "").value().status, 200);
    return id;
  }
  // Waits up to 30 s until the executor leader's payment breaker satisfies `predicate`.
  static bool wait_for_payment_breaker(const std::function<bool(const json::Value&)>& predicate) {
    for (const auto deadline = within(30'000); !deadline.passed(platform().clock());) {
      const cli::AdminResponse breakers = admin().get("/breakers").value();
      std::vector<json::Value> found;  // The orchestrator's breaker, then the leader's.
      for (const json::Value& breaker : breakers.body.at("items").as_array()) {
        if (breaker.at("target") == "payment" && breaker.at("traffic_class") == "execution")
          found.push_back(breaker);
      }
      if (found.size() == 2 && predicate(found.back())) return true;
    }
    return false;
  }
  // Waits until the payment breaker is forced open and has rejected a call.
  static bool wait_for_rejected_payment_call() {
    return wait_for_payment_breaker([](const json::Value& it) {
      return it.at("state") == "forced_open" && it.at("rejected") != 0;
    });
  }
  // Returns the member id of the executor leader, or 0 if there is none.
  static int64_t leader() {
    const cli::AdminResponse cluster = admin().get("/cluster").value();
    const json::Value& id = cluster.body.at("leader");
    return id.is_null() ? 0 : id.to_number<int64_t>();
  }
};

TEST_F(Breakers, ForcedOpenBlocksChargesAcrossLeaderChangesAndRestarts) {
  const std::string id = blocked_order();
  const cli::AdminResponse forced = set_payment_mode("forced_open");
  ASSERT_EQ(forced.status, 200) << forced.body;
  EXPECT_EQ(forced.body.at_pointer("/forced/0/traffic_class"), "execution");
  ASSERT_TRUE(wait_for_rejected_payment_call());

  const json::Value breakers = admin().get("/breakers").value().body;
  EXPECT_EQ(std::ranges::count_if(
                breakers.at("items").as_array(),
                [](const json::Value& one) { return one.at("state") == "forced_open"; }),
            2)
      << breakers;

  const int64_t first = leader();
  ASSERT_NE(first, 0);
  const std::string name = platform::executor_name(static_cast<int>(first));
  platform().suspend_restart(name);
  ASSERT_EQ(platform().kill_service(name), absl::OkStatus());
  for (const auto deadline = within(30'000); leader() == 0;)
    ASSERT_FALSE(deadline.passed(platform().clock()));
  ASSERT_TRUE(wait_for_rejected_payment_call()) << "the new leader should apply the override";
  EXPECT_EQ(shop().capture_count(id).value_or(-1), 0);

  platform().allow_restart(name);
  for (int member = 1; member <= 3; ++member) {
    if (member != first) {
      ASSERT_EQ(platform().kill_service(platform::executor_name(member)), absl::OkStatus());
    }
  }
  for (const auto deadline = within(30'000); leader() == 0;)
    ASSERT_FALSE(deadline.passed(platform().clock()));
  ASSERT_TRUE(wait_for_rejected_payment_call())
      << "the override should survive a restart of all members";
  EXPECT_EQ(shop().capture_count(id).value_or(-1), 0);

  const cli::AdminResponse released = set_payment_mode("automatic");
  ASSERT_EQ(released.status, 200) << released.body;
  EXPECT_THAT(released.body.at("forced").as_array(), ::testing::IsEmpty());
  EXPECT_EQ(wait_for_outcome(id), "completed");
  EXPECT_EQ(shop().capture_count(id).value_or(-1), 1);
}

TEST_F(Breakers, OverrideIsUnconfirmedWhileFrozenPaymentHasPendingCalls) {
  const std::string id = blocked_order();
  const pid_t payment = platform().view("payment").pid;
  ASSERT_EQ(kill(payment, SIGSTOP), 0);
  absl::Cleanup thaw = [payment] { kill(payment, SIGCONT); };
  ASSERT_EQ(set_payment_mode("automatic").status, 200);
  ASSERT_TRUE(
      wait_for_payment_breaker([](const json::Value& it) { return it.at("in_flight") != 0; }));
  EXPECT_EQ(set_payment_mode("forced_open").status, 202);
  ASSERT_TRUE(
      wait_for_payment_breaker([](const json::Value& it) { return it.at("in_flight") == 0; }));
  EXPECT_EQ(set_payment_mode("forced_open").status, 202)
      << "the call timed out, but payment may still read it from its socket";
  std::move(thaw).Invoke();
  EXPECT_EQ(set_payment_mode("forced_open").status, 200);
  ASSERT_EQ(set_payment_mode("automatic").status, 200);
  EXPECT_EQ(wait_for_outcome(id), "completed");
}

TEST_F(Breakers, CheckoutOverrideDoesNotAffectExecutor) {
  ASSERT_EQ(admin().post("/breakers/payment/checkout/forced_open", {}, "").value().status, 200);
  ASSERT_EQ(set_payment_mode("observing").status, 200)
      << "the leader should have loaded both overrides";
  EXPECT_THAT(json::write(admin().get("/cluster").value().body.at("issues")),
              ::testing::Not(::testing::HasSubstr("breaker override")));
  EXPECT_EQ(set_payment_mode("automatic").status, 200);
  EXPECT_EQ(admin().post("/breakers/payment/checkout/automatic", {}, "").value().status, 200);
}

}  // namespace
}  // namespace bookstore::integration
