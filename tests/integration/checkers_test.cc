// Runs two instances each of the verification and fraud services. Checks that checkouts continue
// while one instance of each is killed or frozen, and that the fraud instances share their velocity
// counters.
#include <gtest/gtest.h>

#include <condition_variable>
#include <map>
#include <mutex>
#include <set>
#include <sstream>
#include <thread>

#include "eventually.h"
#include "http/client.h"
#include "platform/os/ports.h"
#include "running_platform.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::integration {
namespace {

constexpr int kBuyers = 5;
constexpr auto kOrderEvery = std::chrono::milliseconds(200);  // Per buyer.
constexpr base::DurationMs kFailoverMs = 2'500;  // The deadlines of both checkers, and a margin.
// Too expensive for the amount-based fallback: without a fraud score, the order goes to manual
// review.
const cli::CheckoutLine kExpensiveLine{kAlsoPlenty.id, 2};
constexpr const char* kInstances[] = {"verification-1", "verification-2", "fraud-1", "fraud-2"};

// Places orders at a fixed rate until it is stopped or destroyed. Each buyer has its own thread, so
// a slow request does not delay the others.
class Buyers {
 public:
  Buyers(std::function<cli::Shopper()> shopper, std::function<std::string()> key,
         const TestPlatform& platform)
      : shopper_(std::move(shopper)), key_(std::move(key)), platform_(platform) {
    for (int i = 0; i < kBuyers; ++i) threads_.emplace_back([this] { buy(); });
  }
  ~Buyers() { stop(); }
  void stop() {
    {
      const std::lock_guard lock(mutex_);
      stopping_ = true;
    }
    changed_.notify_all();
    for (std::thread& thread : threads_) thread.join();
    threads_.clear();
  }
  // Waits up to 60 s for `more` additional responses. Returns false on timeout.
  bool wait_for_responses(size_t more) {
    std::unique_lock lock(mutex_);
    const size_t target = responses_ + more;
    return changed_.wait_for(lock, std::chrono::seconds(60), [&] { return responses_ >= target; });
  }

  // Call these only after stop().
  const std::vector<std::string>& accepted() const { return accepted_; }
  const std::map<std::string, int>& others() const { return others_; }
  base::DurationMs slowest_ms() const { return slowest_ms_; }

 private:
  void buy() {
    cli::ShopClient shop(platform_.endpoints(), platform_.clock());
    platform_.enforce_contract(shop);
    auto next = std::chrono::steady_clock::now();
    std::unique_lock lock(mutex_);
    while (!changed_.wait_until(lock, next += kOrderEvery, [this] { return stopping_; })) {
      lock.unlock();
      const base::SteadyMs began_ms = platform_.clock().steady_ms();
      const auto response = shop.checkout(cli::checkout_body(shopper_(), kExpensiveLine), key_());
      const base::DurationMs took_ms = platform_.clock().steady_ms() - began_ms;
      lock.lock();
      ++responses_;
      slowest_ms_ = std::max(slowest_ms_, took_ms);
      if (response.ok() && response->status == 202 && text_of(response, "/status") == "accepted") {
        accepted_.push_back(text_of(response, "/id"));
      } else {
        ++others_[response.ok() ? std::to_string(response->status) + " " +
                                      text_of(response, "/code") + text_of(response, "/status")
                                : response.status().ToString()];
      }
      changed_.notify_all();
    }
  }

  const std::function<cli::Shopper()> shopper_;
  const std::function<std::string()> key_;
  const TestPlatform& platform_;
  std::mutex mutex_;  // Guards the members below, except threads_.
  std::condition_variable changed_;
  bool stopping_ = false;
  size_t responses_ = 0;
  std::vector<std::string> accepted_;
  std::map<std::string, int> others_;
  base::DurationMs slowest_ms_ = 0;
  std::vector<std::thread> threads_;
};

class TwoCheckers : public RunningPlatform {
 protected:
  static void SetUpTestSuite() { start_platform(TestPlatform::Settings{.checkers = 2}); }

  static postgres::Result sql(const std::string& text) {
    auto rows = platform().pool().query({text}, {}, within(10'000));
    EXPECT_OK(rows);
    return rows.ok() ? *std::move(rows) : postgres::Result();
  }
  // Returns the sum of a metric over all its series, or only over those that contain `label`.
  static int64_t metric(const std::string& service, const std::string& name,
                        const std::string& label = "") {
    const auto port = static_cast<uint16_t>(platform().endpoints().grpc.at(service) +
                                            platform::kMetricsPortOffset);
    http::Client client("127.0.0.1", port, platform().clock());
    const auto page = client.request("GET", "/metrics", {}, "", within(5'000));
    EXPECT_OK(page);
    if (!page.ok()) return -1;
    int64_t sum = 0;
    std::istringstream lines(page->body);
    for (std::string line; std::getline(lines, line);) {
      if (!line.starts_with(name) || line.find(label) == std::string::npos) continue;
      sum += static_cast<int64_t>(std::stod(line.substr(line.rfind(' '))));
    }
    return sum;
  }
  // Returns the checker instances that handled each of the newest `orders` orders.
  static std::vector<std::set<std::string>> instances_of_newest(int orders) {
    std::vector<std::set<std::string>> found;
    const auto rows =
        sql("SELECT instances FROM orders.orders WHERE state <> 'received'"
            " ORDER BY created_at DESC LIMIT " +
            std::to_string(orders));
    for (const postgres::Row& row : rows.rows_or_die()) {
      std::set<std::string>& instances = found.emplace_back();
      for (const std::string& instance : row.texts("instances")) {
        for (const char* name : kInstances) {
          const std::string address = platform().endpoints().grpc_address(name);
          if (instance.ends_with("=" + address)) instances.insert(name);
        }
      }
    }
    return found;
  }
  static std::map<std::string, int> count_orders_by_instance(
      const std::vector<std::set<std::string>>& instances_of) {
    std::map<std::string, int> orders;
    for (const auto& instances : instances_of) {
      for (const std::string& instance : instances) ++orders[instance];
    }
    return orders;
  }
};

TEST_F(TwoCheckers, CheckoutsContinueWhileInstancesAreKilledAndFrozen) {
  Buyers buyers(shopper, new_key, platform());
  EXPECT_TRUE(buyers.wait_for_responses(50));
  // Without faults, each order uses one instance of each service, and every instance gets orders.
  const auto baseline = instances_of_newest(40);
  for (const auto& instances : baseline) EXPECT_EQ(instances.size(), 2u);
  EXPECT_EQ(count_orders_by_instance(baseline).size(), std::size(kInstances));

  for (const std::string victim : {"verification-1", "fraud-2"}) {
    ASSERT_OK(platform().kill_service(victim));
    EXPECT_TRUE(buyers.wait_for_responses(25));
    ASSERT_OK(platform().wait_ready(victim));
  }
  for (const std::string victim : {"verification-1", "fraud-2"}) {
    const pid_t pid = platform().view(victim).pid;
    ASSERT_EQ(kill(pid, SIGSTOP), 0);
    EXPECT_TRUE(buyers.wait_for_responses(75));
    ASSERT_EQ(kill(pid, SIGCONT), 0);
  }
  EXPECT_TRUE(buyers.wait_for_responses(20));
  EXPECT_TRUE(eventually([] {
    return count_orders_by_instance(instances_of_newest(20)).size() == std::size(kInstances);
  })) << "recovered instances should receive orders again";
  buyers.stop();

  std::printf("%zu orders accepted, the slowest after %lld ms\n", buyers.accepted().size(),
              static_cast<long long>(buyers.slowest_ms()));
  // On a busy host, a fraud call may occasionally time out on both instances. Allow a few such
  // responses.
  int others = 0;
  for (const auto& [response, count] : buyers.others()) {
    others += count;
    EXPECT_EQ(response, "202 in_review");
  }
  EXPECT_LE(others, 5);
  EXPECT_LE(buyers.slowest_ms(), kFailoverMs);
  for (const std::string& id : buyers.accepted())
    EXPECT_EQ(wait_for_outcome(id), "completed") << id;
  if (!platform().has_suggestions()) return;  // Cleanup also needs the suggestions service.
  EXPECT_TRUE(eventually([] {
    return sql("SELECT count(*) AS n FROM orders.cleanup_pending").row_or_die().int64("n") == 0;
  })) << "cleanup should also finish on the instances that were frozen";
}

// The fraud rules (data/fraud_rules.json) reject the fifth e-mail address that uses one card, even
// if each instance has scored only two of the others.
TEST_F(TwoCheckers, FraudInstancesShareVelocityCounters) {
  const std::string stolen = shopper().card_number;
  const auto checkout_with = [](const std::string& card_number) {
    cli::Shopper buyer = shopper();
    buyer.card_number = card_number;
    http::Client client("127.0.0.1", platform().endpoints().http_port, platform().clock());
    const auto response =
        client.request("POST", "/v1/checkout",
                       {{"Content-Type", "application/json"}, {"Idempotency-Key", new_key()}},
                       cli::checkout_body(buyer, {kPlenty.id, 1}), within(30'000));
    return response.ok() ? response->status : 0;
  };
  const auto rejected = [](const std::string& instance) {
    return metric(instance, "bookstore_fraud_scored_total", "reject");
  };
  const auto counted = [](const std::string& instance) {
    return metric(instance, "bookstore_fraud_counted_intents");
  };
  // Attempts of the previous test may still be on their way to the other instance.
  int64_t initial = 0;
  ASSERT_TRUE(eventually([&] {
    initial = sql("SELECT count(*) AS n FROM fraud.attempt").row_or_die().int64("n");
    return counted("fraud-1") == initial && counted("fraud-2") == initial;
  })) << initial
      << " stored, " << counted("fraud-1") << " and " << counted("fraud-2") << " counted";
  constexpr int kAttempts = 4;
  for (int i = 0; i < kAttempts; ++i) checkout_with(stolen);
  const base::SteadyMs sent_ms = platform().clock().steady_ms();
  EXPECT_TRUE(eventually([&] {
    return counted("fraud-1") == initial + kAttempts && counted("fraud-2") == initial + kAttempts;
  })) << "each instance should count all attempts";
  std::printf("both instances counted the last attempts after %lld ms\n",
              static_cast<long long>(platform().clock().steady_ms() - sent_ms));
  const int64_t before_1 = rejected("fraud-1"), before_2 = rejected("fraud-2");
  for (int i = 0; i < 20; ++i) EXPECT_EQ(checkout_with(stolen), 422) << i;
  EXPECT_GT(rejected("fraud-1"), before_1);
  EXPECT_GT(rejected("fraud-2"), before_2);
  EXPECT_EQ(checkout_with(shopper().card_number), 202) << "other shoppers should not be blocked";
}

}  // namespace
}  // namespace bookstore::integration
