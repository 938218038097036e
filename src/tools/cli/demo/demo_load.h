#pragma once

#include <condition_variable>
#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "base/clock.h"
#include "base/random.h"
#include "cli/demo/shop_client.h"
#include "platform/state/endpoints.h"
#include "postgres/pool.h"

namespace bookstore::cli {

// Generates checkout traffic for fault injection (`up --fault-injection`), so that the effect of a
// fault on shoppers is visible. Each simulated shopper is a thread that follows the API's retry
// contract: it uses one idempotency key per purchase and retries, on the next orchestrator, for up
// to a minute until it gets a final response (anything but 429, 5xx or 409 `in_progress`).
// Thread-safe.
class DemoLoad {
 public:
  // Maximum rate in orders per second.
  static constexpr int kRateMax = 20;

  // All arguments must outlive this object. The initial rate is 0.
  DemoLoad(const platform::Endpoints& endpoints, postgres::Pool& pool, const base::Clock& clock,
           base::Random& random);
  // Abandons retries and waits for the requests in flight, each of which times out after 10 s.
  ~DemoLoad();
  DemoLoad(const DemoLoad&) = delete;
  DemoLoad& operator=(const DemoLoad&) = delete;

  // Clamps the rate to [0, kRateMax]. At 0 no new purchases start; those in flight still finish.
  void set_rate(int orders_per_second);

  struct Stats {
    int per_second = 0;      // configured rate
    uint64_t accepted = 0;   // received 202
    uint64_t rejected = 0;   // any other final response, none within a minute, or no book to order
    uint64_t retries = 0;    // requests that were retried
    uint64_t in_flight = 0;  // purchases in flight
  };
  Stats stats() const;
  // Returns the ids of the most recent kAcceptedMax accepted orders.
  std::vector<std::string> accepted_orders() const;

 private:
  static constexpr size_t kShoppers = 16;
  static constexpr size_t kAcceptedMax = 10'000;

  void run_shopper(size_t first_client);
  // These two block, and return false on shutdown.
  bool wait_for_turn();
  bool wait_before_retry(base::DurationMs pause_ms);
  // Returns a book with enough stock, or "" if there is none or the query fails.
  std::string choose_book();
  // Returns the order id, or "" after a rejection, a timeout or shutdown.
  std::string buy(std::vector<std::unique_ptr<http::Client>>& clients, size_t& client_index,
                  const std::string& body);

  const platform::Endpoints& endpoints_;
  postgres::Pool& pool_;
  const base::Clock& clock_;
  base::Random& random_;
  mutable std::mutex mutex_;  // guards all fields below except threads_
  std::condition_variable changed_;
  Stats stats_;
  base::SteadyMs next_purchase_ms_ = 0;  // earliest start of the next purchase
  std::deque<std::string> accepted_;
  std::vector<std::string> books_;
  bool stopping_ = false;
  std::vector<std::thread> threads_;
};

}  // namespace bookstore::cli
