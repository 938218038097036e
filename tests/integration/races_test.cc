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
#include "tests/chaos/executor_cluster.h"
#include "tests/chaos/retrying_client.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::integration {
namespace {

constexpr base::DurationMs kResponseTimeoutMs = 90'000;
constexpr base::DurationMs kIdleTimeoutMs = 120'000;
constexpr int kClients = 1'000;

// Collects the final responses and intermediate errors of concurrent clients. record() is
// thread-safe.
struct Results {
  std::mutex mutex;                           // Guards the members below.
  std::map<std::string, int> responses;       // Final responses, e.g. "202", "422 card_declined".
  std::map<std::string, int> retried_errors;  // Errors that were retried.
  std::set<std::string> orders;               // Distinct pairs of id and token in 202 responses.
  std::vector<std::string> accepted;          // Order ids of the 202 responses.
  int replayed = 0;
  int missing_retry_hints = 0;

  void record(const absl::StatusOr<chaos::PurchaseResult>& purchase) {
    const std::lock_guard lock(mutex);
    if (!purchase.ok()) {
      ++responses[std::string(purchase.status().message())];
      return;
    }
    for (const auto& [outcome, count] : purchase->errors) retried_errors[outcome] += count;
    missing_retry_hints += purchase->missing_retry_hints;
    ++responses[chaos::describe_response(purchase->response)];
    if (purchase->response.status != 202) return;
    orders.insert(text_of(purchase->response, "/id") +
                  text_of(purchase->response, "/customer_token"));
    accepted.push_back(text_of(purchase->response, "/id"));
    replayed += purchase->response.headers.get("Idempotency-Replayed") == "true" ? 1 : 0;
  }
  std::string to_string() const {
    std::string text;
    for (const auto& [outcome, count] : responses)
      text += outcome + " x" + std::to_string(count) + "; ";
    text += "retried:";
    for (const auto& [outcome, count] : retried_errors)
      text += " " + outcome + " x" + std::to_string(count) + ",";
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
  static void run_concurrently(
      const std::vector<Buyer>& buyers, Results& results,
      const std::function<void()>& meanwhile = [] {}) {
    std::latch gate(1);
    std::vector<std::thread> threads;
    const int orchestrators = platform().endpoints().orchestrators;
    threads.reserve(buyers.size());
    for (size_t i = 0; i < buyers.size(); ++i) {
      threads.emplace_back([&, i] {
        chaos::RetryingClient client(platform().endpoints(), platform().clock(),
                                     platform().random(), static_cast<int>(i) % orchestrators + 1);
        gate.wait();
        results.record(client.buy(buyers[i].body, buyers[i].key, within(kResponseTimeoutMs)));
      });
    }
    gate.count_down();
    meanwhile();
    for (std::thread& thread : threads) thread.join();
    std::printf("%s\n", results.to_string().c_str());
  }
  static std::vector<Buyer> one_key(int count) {
    return {static_cast<size_t>(count),
            {cli::checkout_body(shopper(), {kPlenty.id, 1}), new_key()}};
  }
  static std::vector<Buyer> distinct_buyers(int count, const TestBook& book) {
    std::vector<Buyer> buyers;
    buyers.reserve(count);
    for (int i = 0; i < count; ++i)
      buyers.push_back({cli::checkout_body(shopper(), {book.id, 1}), new_key()});
    return buyers;
  }
  // Waits until no order is in flight, then checks that the audit passes.
  static void expect_audit_passes(const std::vector<std::string>& accepted) {
    const absl::Status idle = cli::wait_until_idle(platform().pool(), within(kIdleTimeoutMs));
    ASSERT_OK(idle);
    const auto report = cli::audit(platform().pool(), within(30'000), accepted);
    ASSERT_OK(report);
    EXPECT_TRUE(report->ok()) << report->to_string();
  }
  // Returns one of the audit's counts, such as "orders completed", or 0 if it is absent.
  static int64_t audit_count(const std::string& name) {
    const auto report = cli::audit(platform().pool(), within(30'000));
    EXPECT_OK(report);
    const auto found = report.ok() ? report->counts.find(name) : decltype(report->counts.end()){};
    return report.ok() && found != report->counts.end() ? found->second : 0;
  }

  void expect_one_order_per_key() {
    const int64_t before = audit_count("orders completed");
    const int64_t captures = audit_count("provider capture approved");
    Results results;
    run_concurrently(one_key(kClients), results);
    expect_one_order(results, before, captures);
    EXPECT_FALSE(results.retried_errors.contains("no connection"));
  }
  static std::string first_orchestrator() {
    return platform().endpoints().orchestrators > 1 ? "orchestrator-1" : "orchestrator";
  }
  static std::string leader() {
    chaos::ExecutorCluster cluster(platform().endpoints(), platform().clock(), platform().random());
    return cluster.leader().value_or("");
  }
  static void kill_after(int ms, const std::string& victim) {
    std::this_thread::sleep_for(std::chrono::milliseconds(ms));
    const absl::Status killed = platform().kill_service(victim);
    EXPECT_OK(killed);
  }
  // Kills the process that `pick_victim` returns, at a different stage of the order in each round.
  void expect_one_order_per_key_with_kill(const std::function<std::string()>& pick_victim) {
    const bool slice = std::getenv("BOOKSTORE_SLICE") != nullptr;
    for (const int after_ms : slice ? std::vector{15} : std::vector{0, 15, 40, 90}) {
      const int64_t before = audit_count("orders completed");
      const int64_t captures = audit_count("provider capture approved");
      const std::string victim = pick_victim();
      Results results;
      run_concurrently(one_key(kClients), results, [&] { kill_after(after_ms, victim); });
      expect_one_order(results, before, captures);
      ASSERT_OK(platform().wait_ready(victim));
    }
  }
  static void expect_one_order(const Results& results, int64_t completed_before,
                               int64_t captures_before) {
    EXPECT_EQ(results.responses, (std::map<std::string, int>{{"202", kClients}}));
    EXPECT_EQ(results.orders.size(), 1u) << "all responses should have the same order and token";
    EXPECT_GE(results.replayed, kClients - 1);
    EXPECT_EQ(results.missing_retry_hints, 0);
    expect_audit_passes(results.accepted);
    EXPECT_EQ(audit_count("orders completed"), completed_before + 1);
    EXPECT_EQ(audit_count("provider capture approved"), captures_before + 1);
  }
  void expect_no_oversell(const std::function<void()>& meanwhile = [] {}) {
    const auto copies = shop().available_stock(kFifty.id);
    ASSERT_OK(copies);
    ASSERT_EQ(*copies, 50);
    Results results;
    run_concurrently(distinct_buyers(500, kFifty), results, meanwhile);
    // Requests that arrive after the last copy is sold are rejected immediately.
    EXPECT_EQ(results.responses["202"] + results.responses["409 out_of_stock"], 500);
    EXPECT_EQ(results.missing_retry_hints, 0);
    expect_audit_passes(results.accepted);
    std::map<std::string, int> outcomes;
    for (const std::string& id : results.accepted) ++outcomes[wait_for_outcome(id)];
    EXPECT_EQ(outcomes["completed"], 50);
    EXPECT_EQ(outcomes["failed out_of_stock"], results.responses["202"] - 50);
    EXPECT_EQ(shop().available_stock(kFifty.id).value_or(-1), 0);
    expect_nothing_held();
  }
  static void expect_nothing_held() {
    const auto held = platform().pool().query(
        {"SELECT coalesce(sum(held), 0)::bigint AS held FROM inventory.stock"}, {}, within(10'000));
    ASSERT_OK(held);
    EXPECT_EQ(held->row_or_die().int64("held"), 0);
    EXPECT_EQ(audit_count("payments prepared"), 0);
    EXPECT_EQ(audit_count("payments preparing"), 0);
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
  expect_one_order_per_key();
}
TEST_F(TwoOrchestrators, ConcurrentRequestsWithOneKeyCreateOneOrder) {
  expect_one_order_per_key();
}
TEST_F(OneOrchestrator, OneKeyCreatesOneOrderWhenOrchestratorIsKilled) {
  expect_one_order_per_key_with_kill(first_orchestrator);
}
TEST_F(TwoOrchestrators, OneKeyCreatesOneOrderWhenOrchestratorIsKilled) {
  expect_one_order_per_key_with_kill(first_orchestrator);
}
TEST_F(ThreeExecutors, OneKeyCreatesOneOrderWhenLeaderIsKilled) {
  expect_one_order_per_key_with_kill(leader);
}
TEST_F(ThreeExecutors, ConcurrentBuyersDoNotOversellWhenLeaderIsKilled) {
  const std::string victim = leader();
  expect_no_oversell([&] { kill_after(300, victim); });
}
TEST_F(OneOrchestrator, ConcurrentBuyersDoNotOversell) {
  expect_no_oversell();
}
TEST_F(TwoOrchestrators, ConcurrentBuyersDoNotOversell) {
  expect_no_oversell();
}

// An orchestrator accepts 1,024 connections. Further clients get a retryable error and succeed on a
// retry.
TEST_F(OneOrchestrator, ClientsOverConnectionLimitSucceedOnRetry) {
  Results results;
  run_concurrently(distinct_buyers(1'500, kPlenty), results);
  EXPECT_EQ(results.responses, (std::map<std::string, int>{{"202", 1'500}}));
  EXPECT_EQ(results.missing_retry_hints, 0);
  EXPECT_LE(results.retried_errors["503 outcome_unknown"], 75)
      << "admitted requests should rarely time out";
  expect_audit_passes(results.accepted);
  EXPECT_EQ(std::set(results.accepted.begin(), results.accepted.end()).size(), 1'500u);
}

// Places each order on one orchestrator, then replays and long-polls it on the other.
TEST_F(TwoOrchestrators, OrderIsVisibleOnBothOrchestrators) {
  cli::ShopClient other(platform().endpoints(), platform().clock(), 2);
  platform().enforce_contract(other);
  for (int i = 0; i < 20; ++i) {
    const std::string body = cli::checkout_body(shopper(), {kAlsoPlenty.id, 1});
    const std::string key = new_key();
    const auto response = shop().checkout(body, key);
    ASSERT_OK(response);
    ASSERT_EQ(response->status, 202) << response->body;
    const auto replay = other.checkout(body, key);
    ASSERT_OK(replay);
    expect_same_order(replay, response);
    EXPECT_EQ(replay->headers.get("Idempotency-Replayed"), "true");
    const base::SteadyMs sent_ms = platform().clock().steady_ms();
    const auto end = other.order(text_of(response, "/id"), within(10'000));
    ASSERT_OK(end);
    EXPECT_EQ(cli::text_at(*end, "/status"), "completed") << "one long poll should be enough";
    EXPECT_LT(platform().clock().steady_ms() - sent_ms, 4'000)
        << "the long poll should be notified, not time out";
    EXPECT_TRUE(vector_clock_of(text_of(response, "/id")).contains("orchestrator-1"));
  }
}

}  // namespace
}  // namespace bookstore::integration
