// End-to-end test of payment provider faults. Places one order with each scenario card in
// src/services/payment/README.md, lets them execute concurrently, and checks that each has the
// documented outcome and that the audit passes.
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
// Two scenarios are covered by src/services/payment/faults_test.cc instead: 06 times out for two
// minutes, and 13 captures a different amount, which permanently fails the audit.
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
  // Aborts an order through the admin API. TearDownTestSuite() also validates the resulting
  // timeline.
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

TEST_F(ProviderFaults, EveryScenarioCardHasDocumentedOutcome) {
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
