// Kills a service with SIGKILL under load. Checks that every response is either an accepted order
// or a retryable error, that accepted orders are executed exactly once, and that checkouts resume
// after the restart. The executor is covered by the chaos suite.
#include <gtest/gtest.h>

#include <condition_variable>
#include <map>
#include <mutex>
#include <set>
#include <thread>

#include "running_platform.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::integration {
namespace {

constexpr int kShoppers = 4;
constexpr int kOrdersEach = 25;
constexpr size_t kResponsesBeforeKill = 12;
// On a busy host, a call may time out even without a kill. Allow this many unexpected 503s.
constexpr int kUnexpectedErrorsMax = kShoppers * kOrdersEach / 5;

struct Victim {
  const char* service;
  // The response other than 202 that is expected while the service is down.
  const char* expected_error;
};

// Collects the checkout responses of all shoppers. add() and wait_for() are thread-safe; call the
// accessors after the shoppers have finished.
class ResponseLog {
 public:
  void add(const absl::StatusOr<http::Response>& response) {
    const std::lock_guard lock(mutex_);
    ++count_;
    if (response.ok() && response->status == 202) {
      accepted_.push_back(text_of(response, "/id"));
    } else {
      const std::string status = response.ok() ? std::to_string(response->status) + " " : "";
      ++others_[status + text_of(response, "/code")];
      if (!is_retryable(response)) ++non_retryable_;
    }
    changed_.notify_all();
  }
  bool wait_for(size_t count) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, std::chrono::seconds(60), [&] { return count_ >= count; });
  }
  const std::vector<std::string>& accepted() const { return accepted_; }
  // Counts of the other responses by status and code, e.g. "503 verification_unavailable".
  const std::map<std::string, int>& others() const { return others_; }
  // Number of responses that are neither a 202 nor a retryable 503 with Retry-After.
  int non_retryable() const { return non_retryable_; }

 private:
  static bool is_retryable(const absl::StatusOr<http::Response>& response) {
    if (!response.ok() || response->status != 503) return false;
    const auto problem = json::parse(response->body);
    if (!problem.ok() || response->headers.get("Retry-After").empty()) return false;
    const auto* retryable = problem->as_object().if_contains("retryable");
    return retryable != nullptr && retryable->is_bool() && retryable->get_bool();
  }

  std::mutex mutex_;  // Guards the members below.
  std::condition_variable changed_;
  size_t count_ = 0;
  std::vector<std::string> accepted_;
  std::map<std::string, int> others_;
  int non_retryable_ = 0;
};

class ServiceKill : public RunningPlatform, public ::testing::WithParamInterface<Victim> {
 protected:
  static void place_orders(ResponseLog& responses) {
    cli::ShopClient shop(platform().endpoints(), platform().clock());
    platform().enforce_contract(shop);
    for (int i = 0; i < kOrdersEach; ++i) {
      const std::string body = cli::checkout_body(shopper(), {kPlenty.id, 1});
      responses.add(shop.checkout(body, new_key()));
    }
  }
  // Returns true if a new order is accepted within 30 s and completes. Checkouts return 503 until
  // the circuit breaker allows a probe.
  bool order_completes() {
    const base::Deadline deadline = within(30'000);
    while (!deadline.passed(platform().clock())) {
      const auto response =
          shop().checkout(cli::checkout_body(shopper(), {kPlenty.id, 1}), new_key());
      if (response.ok() && response->status == 202)
        return wait_for_outcome(text_of(response, "/id")) == "completed";
    }
    return false;
  }
};

TEST_P(ServiceKill, ErrorsAreRetryableAndCheckoutsResume) {
  const Victim victim = GetParam();
  if (victim.service == std::string("suggestions") && !platform().has_suggestions()) {
    GTEST_SKIP()
        << "no model: use ./bookstore test, which downloads it, or set BOOKSTORE_MODEL_DIR";
  }
  ASSERT_TRUE(order_completes());
  ResponseLog responses;
  std::vector<std::thread> shoppers;
  shoppers.reserve(kShoppers);
  for (int i = 0; i < kShoppers; ++i) shoppers.emplace_back([&] { place_orders(responses); });
  const bool busy = responses.wait_for(kResponsesBeforeKill);
  const absl::Status killed = platform().kill_service(victim.service);
  for (std::thread& shopper : shoppers) shopper.join();
  ASSERT_TRUE(busy);
  ASSERT_OK(killed);

  int unexpected = 0;
  for (const auto& [other, count] : responses.others()) {
    std::printf("%s x%d\n", other.c_str(), count);
    if (other != victim.expected_error) unexpected += count;
  }
  EXPECT_EQ(responses.non_retryable(), 0);
  EXPECT_LE(unexpected, kUnexpectedErrorsMax);
  const absl::Status ready = platform().wait_ready(victim.service);
  EXPECT_OK(ready);
  EXPECT_GE(responses.accepted().size(), 1u);
  for (const std::string& id : responses.accepted()) {
    EXPECT_EQ(wait_for_outcome(id), "completed") << id;
    const auto captures = shop().capture_count(id);
    ASSERT_OK(captures);
    EXPECT_EQ(*captures, 1) << id;
  }
  EXPECT_TRUE(order_completes());
}

class OrchestratorKill : public RunningPlatform {
 protected:
  // Retries one checkout with the same key until it is accepted. Returns the order id, or an error
  // message after 60 s.
  static std::string buy_once(cli::ShopClient& shop) {
    const std::string body = cli::checkout_body(shopper(), {kPlenty.id, 1});
    const std::string key = new_key();
    const base::Deadline deadline = within(60'000);
    std::string last;
    while (!deadline.passed(platform().clock())) {
      const auto response = shop.checkout(body, key);
      if (response.ok() && response->status == 202) return text_of(response, "/id");
      last = text_of(response, "/code");
      if (!response.ok()) platform().wait_ready("orchestrator").IgnoreError();
    }
    return "not accepted in time; last error: " + last;
  }
};

TEST_F(OrchestratorKill, RetryWithSameKeyChargesOnce) {
  constexpr int kEach = 10;
  std::mutex mutex;
  std::condition_variable changed;
  std::vector<std::string> ids;
  std::vector<std::thread> shoppers;
  shoppers.reserve(kShoppers);
  for (int i = 0; i < kShoppers; ++i) {
    shoppers.emplace_back([&] {
      cli::ShopClient shop(platform().endpoints(), platform().clock());
      platform().enforce_contract(shop);
      for (int order = 0; order < kEach; ++order) {
        std::string id = buy_once(shop);
        const std::lock_guard lock(mutex);
        ids.push_back(std::move(id));
        changed.notify_all();
      }
    });
  }
  {
    std::unique_lock lock(mutex);
    changed.wait_for(lock, std::chrono::seconds(60), [&] { return ids.size() >= kEach; });
  }
  const absl::Status killed = platform().kill_service("orchestrator");
  for (std::thread& shopper : shoppers) shopper.join();
  ASSERT_OK(killed);
  EXPECT_EQ(std::set(ids.begin(), ids.end()).size(), ids.size());
  for (const std::string& id : ids) {
    EXPECT_EQ(wait_for_outcome(id), "completed") << id;
    const auto captures = shop().capture_count(id);
    ASSERT_OK(captures);
    EXPECT_EQ(*captures, 1) << id;
  }
}

INSTANTIATE_TEST_SUITE_P(
    EachService, ServiceKill,
    ::testing::Values(Victim{"verification", "503 verification_unavailable"},
                      Victim{"fraud", "none: the fallback accepts small orders"},
                      Victim{"suggestions", "none: suggestions never block a checkout"},
                      Victim{"inventory", "none: accepted orders wait for inventory"},
                      Victim{"payment", "503 payment_unavailable"}),
    [](const auto& victim) { return std::string(victim.param.service); });

}  // namespace
}  // namespace bookstore::integration
