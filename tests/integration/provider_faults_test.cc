// The provider's misbehaviour through all real processes: an order with each scenario card of
// src/services/payment/README.md, all at once, ends as that page says, and the books agree
// afterwards.
#include <gtest/gtest.h>

#include <map>
#include <thread>
#include <vector>

#include "cli/admin_client.h"
#include "cli/audit/audit.h"
#include "running_platform.h"

namespace bookstore::integration {
namespace {

struct Story {
  const char* card;
  const char* end;
};
// Not here: 06 is silent for two minutes; 13 captures another amount, which the audit must call
// wrong for ever. src/services/payment/faults_test.cc has both.
constexpr Story kStories[] = {{"4000009901000003", "completed"},
                              {"4000009902000002", "completed"},
                              {"4000009903000001", "completed"},
                              {"4000009904000000", "completed"},
                              {"4000009905000009", "completed"},
                              {"4000009907000007", "completed"},
                              {"4000009908000006", "completed"},
                              {"4000009909000005", "completed"},
                              {"4000009910000002", "needs_attention payment: capture_refused"},
                              {"4000009911000001", "needs_attention payment: capture_refused"},
                              {"4000009912000000", "needs_attention payment: amount_differs"},
                              {"4000009914000008", "failed do_not_honor"},
                              {"4000009915000007", "completed"}};

class ProviderFaults : public RunningPlatform {
 protected:
  // Its timeline, too, says who decided so (TearDownTestSuite).
  void give_up(const std::string& id) {
    const platform::Endpoints& endpoints = platform().endpoints();
    auto admin = cli::AdminClient::open(
        {{"127.0.0.1", endpoints.http_port}, endpoints.admin_token_file}, platform().clock());
    ASSERT_TRUE(admin.ok()) << admin.status();
    const auto aborted = admin->post("/orders/" + id + "/abort", {{"reason", "no money"}}, "");
    ASSERT_TRUE(aborted.ok()) << aborted.status();
    EXPECT_TRUE(aborted->ok()) << json::write(aborted->body);
    for (const auto deadline = within(20'000);
         end_of(id) != "failed aborted_by_operator" && !deadline.passed(platform().clock());)
      std::this_thread::yield();
    EXPECT_EQ(end_of(id), "failed aborted_by_operator");
  }
};

TEST_F(ProviderFaults, EveryScenarioCardEndsAsItsPageSays) {
  std::map<std::string, const Story*> placed;
  std::vector<std::string> accepted;
  for (const Story& story : kStories) {
    cli::Shopper buyer = shopper();
    buyer.card_number = story.card;
    const auto answer = shop().checkout(cli::checkout_body(buyer, {kAlsoPlenty.id, 1}), new_key());
    ASSERT_TRUE(answer.ok()) << answer.status();
    ASSERT_EQ(answer->status, 202) << story.card << " " << answer->body;
    accepted.push_back(text_of(answer, "/id"));
    placed[accepted.back()] = &story;
  }
  for (const auto& [id, story] : placed) EXPECT_EQ(end_of(id), story->end) << story->card;
  for (const auto& [id, story] : placed) {
    if (std::string(story->end).ends_with("capture_refused")) give_up(id);
  }

  postgres::Pool pool({.conninfo = platform().endpoints().database, .connections_max = 1},
                      platform().clock());
  const auto report = cli::audit(pool, within(20'000), accepted);
  ASSERT_TRUE(report.ok()) << report.status();
  EXPECT_TRUE(report->ok()) << report->to_string();
  EXPECT_EQ(platform().unexpected_ends(), "");
}

}  // namespace
}  // namespace bookstore::integration
