// An operator holds back the charging of accepted orders, through all real processes.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/admin_client.h"
#include "platform/executor_group.h"
#include "running_platform.h"

namespace bookstore::integration {
namespace {

class Breakers : public RunningPlatform {
 protected:
  static void SetUpTestSuite() { start_platform(TestPlatform::Settings{.executors = 3}); }

  static cli::AdminClient admin() {
    const platform::Endpoints& at = platform().endpoints();
    return cli::AdminClient::open({{"127.0.0.1", at.http_port}, at.admin_token_file},
                                  platform().clock())
        .value();
  }
  static cli::AdminReply say(const std::string& mode) {
    return admin().post("/breakers/payment/execution/" + mode, {}, "").value();
  }
  // Of the executor that leads now, once it has kept payment from being asked.
  static bool spares_payment() {
    for (const auto deadline = within(30'000); !deadline.passed(platform().clock());) {
      const cli::AdminReply shown = admin().get("/breakers").value();
      for (const json::Value& breaker : shown.body.at("items").as_array()) {
        const bool it = breaker.at("target") == "payment" && breaker.at("work") == "execution";
        if (it && breaker.at("state") == "forced_open" && breaker.at("refused") != 0) return true;
      }
    }
    return false;
  }
  static int64_t leader() {
    const cli::AdminReply cluster = admin().get("/cluster").value();
    const json::Value& id = cluster.body.at("leader");
    return id.is_null() ? 0 : id.to_number<int64_t>();
  }
};

TEST_F(Breakers, NobodyIsChargedUntilPaymentIsReleasedWhoeverLeads) {
  const cli::AdminReply forced = say("forced_open");
  ASSERT_EQ(forced.status, 200) << forced.body;
  EXPECT_EQ(forced.body.at_pointer("/forced/0/work"), "execution");
  const std::string id =
      text_of(shop().checkout(cli::checkout_body(shopper(), {kPlenty.id, 1}), new_key()), "/id");
  ASSERT_TRUE(spares_payment());

  const json::Value shown = admin().get("/breakers").value().body;
  EXPECT_EQ(std::ranges::count_if(
                shown.at("items").as_array(),
                [](const json::Value& one) { return one.at("state") == "forced_open"; }),
            1)
      << shown;

  const int64_t first = leader();
  ASSERT_NE(first, 0);
  const std::string name = platform::executor_name(static_cast<int>(first));
  platform().keep_down(name);
  ASSERT_EQ(platform().kill_service(name), absl::OkStatus());
  for (const auto deadline = within(30'000); leader() == 0;)
    ASSERT_FALSE(deadline.passed(platform().clock()));
  ASSERT_TRUE(spares_payment()) << "the next one has heard it, too";
  EXPECT_EQ(shop().captures(id).value_or(-1), 0);

  platform().let_up(name);
  for (int member = 1; member <= 3; ++member) {
    if (member != first) {
      ASSERT_EQ(platform().kill_service(platform::executor_name(member)), absl::OkStatus());
    }
  }
  for (const auto deadline = within(30'000); leader() == 0;)
    ASSERT_FALSE(deadline.passed(platform().clock()));
  ASSERT_TRUE(spares_payment()) << "nobody is left who ran when it was said";
  EXPECT_EQ(shop().captures(id).value_or(-1), 0);

  const cli::AdminReply released = say("automatic");
  ASSERT_EQ(released.status, 200) << released.body;
  EXPECT_THAT(released.body.at("forced").as_array(), ::testing::IsEmpty());
  EXPECT_EQ(end_of(id), "completed");
  EXPECT_EQ(shop().captures(id).value_or(-1), 1);
}

}  // namespace
}  // namespace bookstore::integration
