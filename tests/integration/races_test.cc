// High-concurrency tests with one or two orchestrators: 1,000 requests with the same idempotency
// key (also while an orchestrator or the executor leader is killed), more buyers than copies, and
// more connections than the server's limit. Run with `./bookstore test --suite races`.
#include <gtest/gtest.h>

#include <cstdlib>
#include <functional>
#include <latch>
#include <mutex>
#include <set>
#include <thread>

#include "cli/audit/audit.h"
#include "running_platform.h"
#include "tests/chaos/group.h"
#include "tests/chaos/patient_buyer.h"

namespace bookstore::integration {
namespace {

constexpr base::DurationMs kAnswerMs = 90'000;
constexpr base::DurationMs kRestMs = 120'000;
constexpr int kCrowd = 1'000;

// Collects the final responses and intermediate errors of concurrent clients. record() is
// thread-safe.
struct Heard {
  std::mutex mutex;  // Guards the members below.
  std::map<std::string, int> answers;  // Final responses, e.g. "202", "422 card_declined".
  std::map<std::string, int> refusals;  // Errors that were retried.
  std::set<std::string> bodies;  // Distinct bodies of the 202 responses.
  std::vector<std::string> accepted;  // Order ids of the 202 responses.
  int replayed = 0;
  int dishonest = 0;

  void note(const absl::StatusOr<chaos::PatientPurchase>& purchase) {
    const std::lock_guard lock(mutex);
    if (!purchase.ok()) {
      ++answers[std::string(purchase.status().message())];
      return;
    }
    for (const auto& [what, count] : purchase->refusals) refusals[what] += count;
    dishonest += purchase->dishonest;
    ++answers[chaos::describe_answer(purchase->answer)];
    if (purchase->answer.status != 202) return;
    bodies.insert(purchase->answer.body);
    accepted.push_back(text_of(purchase->answer, "/id"));
    replayed += purchase->answer.headers.get("Idempotency-Replayed") == "true" ? 1 : 0;
  }
  std::string to_string() const {
    std::string text;
    for (const auto& [what, count] : answers) text += what + " x" + std::to_string(count) + "; ";
    text += "retried:";
    for (const auto& [what, count] : refusals)
      text += " " + what + " x" + std::to_string(count) + ",";
    return text + " " + std::to_string(replayed) + " replayed";
  }
};

class Races : public RunningPlatform {
 protected:
  struct Buyer {
    std::string body;
    std::string key;
  };
  // Sends all checkouts concurrently, round-robin over the orchestrators, and waits for them. Runs
  // `meanwhile` right after the clients are released.
  static void rush(
      const std::vector<Buyer>& buyers, Heard& heard,
      const std::function<void()>& meanwhile = [] {}) {
    std::latch gate(1);
    std::vector<std::thread> threads;
    const int orchestrators = platform().endpoints().orchestrators;
    for (size_t i = 0; i < buyers.size(); ++i) {
      threads.emplace_back([&, i] {
        chaos::PatientBuyer patient(platform().endpoints(), platform().clock(), platform().random(),
                                    static_cast<int>(i) % orchestrators + 1);
        gate.wait();
        heard.note(patient.buy(buyers[i].body, buyers[i].key, within(kAnswerMs)));
      });
    }
    gate.count_down();
    meanwhile();
    for (std::thread& thread : threads) thread.join();
    std::printf("%s\n", heard.to_string().c_str());
  }
  static std::vector<Buyer> one_key(int count) {
    return {static_cast<size_t>(count),
            {cli::checkout_body(shopper(), {kPlenty.id, 1}), new_key()}};
  }
  static std::vector<Buyer> strangers(int count, const TestBook& book) {
    std::vector<Buyer> buyers;
    for (int i = 0; i < count; ++i)
      buyers.push_back({cli::checkout_body(shopper(), {book.id, 1}), new_key()});
    return buyers;
  }
  // Waits until no order is in flight, then checks that the audit passes.
  static void expect_sound(const std::vector<std::string>& accepted) {
    const absl::Status rest = cli::wait_for_rest(platform().pool(), within(kRestMs));
    ASSERT_TRUE(rest.ok()) << rest;
    const auto report = cli::audit(platform().pool(), within(30'000), accepted);
    ASSERT_TRUE(report.ok()) << report.status();
    EXPECT_TRUE(report->ok()) << report->to_string();
  }
  // Returns one of the audit's counts, such as "orders completed", or 0 if it is absent.
  static int64_t figure(const std::string& name) {
    const auto report = cli::audit(platform().pool(), within(30'000));
    EXPECT_TRUE(report.ok()) << report.status();
    const auto found = report.ok() ? report->figures.find(name) : decltype(report->figures.end()){};
    return report.ok() && found != report->figures.end() ? found->second : 0;
  }

  void one_key_is_one_order() {
    const int64_t before = figure("orders completed");
    const int64_t captures = figure("provider capture approved");
    Heard heard;
    rush(one_key(kCrowd), heard);
    expect_one_order(heard, before, captures);
    EXPECT_FALSE(heard.refusals.contains("no connection"));
  }
  static std::string door() {
    return platform().endpoints().orchestrators > 1 ? "orchestrator-1" : "orchestrator";
  }
  static std::string leader() {
    chaos::Group group(platform().endpoints(), platform().clock(), platform().random());
    return group.leader().value_or("");
  }
  static void kill_after(int ms, const std::string& victim) {
    std::this_thread::sleep_for(std::chrono::milliseconds(ms));
    const absl::Status killed = platform().kill_service(victim);
    EXPECT_TRUE(killed.ok()) << killed;
  }
  // Kills the process that `pick_victim` returns, at a different stage of the order in each round.
  void one_key_is_one_order_without(const std::function<std::string()>& whom) {
    const bool slice = std::getenv("BOOKSTORE_SLICE") != nullptr;
    for (const int after_ms : slice ? std::vector{15} : std::vector{0, 15, 40, 90}) {
      const int64_t before = figure("orders completed");
      const int64_t captures = figure("provider capture approved");
      const std::string victim = whom();
      Heard heard;
      rush(one_key(kCrowd), heard, [&] { kill_after(after_ms, victim); });
      expect_one_order(heard, before, captures);
      ASSERT_TRUE(platform().wait_ready(victim).ok());
    }
  }
  static void expect_one_order(const Heard& heard, int64_t completed_before,
                               int64_t captures_before) {
    EXPECT_EQ(heard.answers, (std::map<std::string, int>{{"202", kCrowd}}));
    EXPECT_EQ(heard.bodies.size(), 1u) << "all responses should be identical";
    EXPECT_GE(heard.replayed, kCrowd - 1);
    EXPECT_EQ(heard.dishonest, 0);
    expect_sound(heard.accepted);
    EXPECT_EQ(figure("orders completed"), completed_before + 1);
    EXPECT_EQ(figure("provider capture approved"), captures_before + 1);
  }
  void fifty_copies_are_sold_to_fifty(const std::function<void()>& meanwhile = [] {}) {
    const auto copies = shop().free_stock(kFifty.id);
    ASSERT_TRUE(copies.ok()) << copies.status();
    ASSERT_EQ(*copies, 50);
    Heard heard;
    rush(strangers(500, kFifty), heard, meanwhile);
    // Requests that arrive after the last copy is sold are rejected immediately.
    EXPECT_EQ(heard.answers["202"] + heard.answers["409 out_of_stock"], 500);
    EXPECT_EQ(heard.dishonest, 0);
    expect_sound(heard.accepted);
    std::map<std::string, int> ends;
    for (const std::string& id : heard.accepted) ++ends[end_of(id)];
    EXPECT_EQ(ends["completed"], 50);
    EXPECT_EQ(ends["failed out_of_stock"], heard.answers["202"] - 50);
    EXPECT_EQ(shop().free_stock(kFifty.id).value_or(-1), 0);
    expect_nothing_held();
  }
  static void expect_nothing_held() {
    const auto held = platform().pool().query(
        {"SELECT coalesce(sum(held), 0)::bigint AS held FROM inventory.stock"}, {}, within(10'000));
    ASSERT_TRUE(held.ok()) << held.status();
    EXPECT_EQ((*held)[0].int64("held"), 0);
    EXPECT_EQ(figure("payments prepared"), 0);
    EXPECT_EQ(figure("payments preparing"), 0);
  }
};

class OneOrchestrator : public Races {};
class TwoOrchestrators : public Races {
 public:
  static void SetUpTestSuite() { start_platform(2); }
};
class ThreeExecutors : public Races {
 public:
  static void SetUpTestSuite() { start_platform({.executors = 3}); }
};

TEST_F(OneOrchestrator, ConcurrentRequestsWithOneKeyCreateOneOrder) {
  one_key_is_one_order();
}
TEST_F(TwoOrchestrators, ConcurrentRequestsWithOneKeyCreateOneOrder) {
  one_key_is_one_order();
}
TEST_F(OneOrchestrator, OneKeyCreatesOneOrderWhenOrchestratorIsKilled) {
  one_key_is_one_order_without(door);
}
TEST_F(TwoOrchestrators, OneKeyCreatesOneOrderWhenOrchestratorIsKilled) {
  one_key_is_one_order_without(door);
}
TEST_F(ThreeExecutors, OneKeyCreatesOneOrderWhenLeaderIsKilled) {
  one_key_is_one_order_without(leader);
}
TEST_F(ThreeExecutors, ConcurrentBuyersDoNotOversellWhenLeaderIsKilled) {
  const std::string victim = leader();
  fifty_copies_are_sold_to_fifty([&] { kill_after(300, victim); });
}
TEST_F(OneOrchestrator, ConcurrentBuyersDoNotOversell) {
  fifty_copies_are_sold_to_fifty();
}
TEST_F(TwoOrchestrators, ConcurrentBuyersDoNotOversell) {
  fifty_copies_are_sold_to_fifty();
}

// An orchestrator accepts 1,024 connections. Further clients get a retryable error and succeed on a
// retry.
TEST_F(OneOrchestrator, ClientsOverConnectionLimitSucceedOnRetry) {
  Heard heard;
  rush(strangers(1'500, kPlenty), heard);
  EXPECT_EQ(heard.answers, (std::map<std::string, int>{{"202", 1'500}}));
  EXPECT_EQ(heard.dishonest, 0);
  EXPECT_LE(heard.refusals["503 outcome_unknown"], 75) << "admitted requests should rarely time out";
  expect_sound(heard.accepted);
  EXPECT_EQ(std::set(heard.accepted.begin(), heard.accepted.end()).size(), 1'500u);
}

// Places each order on one orchestrator, then replays and long-polls it on the other.
TEST_F(TwoOrchestrators, OrderIsVisibleOnBothOrchestrators) {
  cli::Shop other(platform().endpoints(), platform().clock(), 2);
  platform().hold_to_contract(other);
  for (int i = 0; i < 20; ++i) {
    const std::string body = cli::checkout_body(shopper(), {kAlsoPlenty.id, 1});
    const std::string key = new_key();
    const auto answer = shop().checkout(body, key);
    ASSERT_TRUE(answer.ok()) << answer.status();
    ASSERT_EQ(answer->status, 202) << answer->body;
    const auto replay = other.checkout(body, key);
    ASSERT_TRUE(replay.ok()) << replay.status();
    EXPECT_EQ(replay->body, answer->body);
    EXPECT_EQ(replay->headers.get("Idempotency-Replayed"), "true");
    const base::SteadyMs asked_ms = platform().clock().steady_ms();
    const auto end = other.order(text_of(answer, "/id"), within(10'000));
    ASSERT_TRUE(end.ok()) << end.status();
    EXPECT_EQ(cli::text_at(*end, "/status"), "completed") << "one long poll should be enough";
    EXPECT_LT(platform().clock().steady_ms() - asked_ms, 4'000) << "the long poll should be notified, not time out";
    EXPECT_TRUE(end->at("vector_clock").as_object().contains("orchestrator-1"));
  }
}

}  // namespace
}  // namespace bookstore::integration
