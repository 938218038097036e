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

// Shoppers who buy as long as somebody wants them to, so that whoever breaks a platform sees what
// it costs them. Each does as the API asks of a client: one purchase, one key, sent again until
// there is an answer, at the next orchestrator if need be. Any thread.
class PlayOrders {
 public:
  static constexpr int kRateMax = 20;

  // All outlive this.
  PlayOrders(const platform::Endpoints& endpoints, postgres::Pool& pool, const base::Clock& clock,
             base::Random& random);
  ~PlayOrders();
  PlayOrders(const PlayOrders&) = delete;
  PlayOrders& operator=(const PlayOrders&) = delete;

  // 0: nobody buys any more; who has begun goes on until the answer.
  void set_rate(int orders_a_second);

  struct Count {
    int a_second = 0;
    uint64_t promised = 0;  // 202
    uint64_t refused = 0;   // another final answer, or none within a minute
    uint64_t again = 0;     // times that somebody had to try again
    uint64_t waiting = 0;   // shoppers without an answer yet
  };
  Count count() const;
  // The orders that were promised, the latest kPromisedMax of them.
  std::vector<std::string> promised() const;

 private:
  static constexpr size_t kShoppers = 16;
  static constexpr size_t kPromisedMax = 10'000;

  void shop(size_t first_door);
  bool wait_for_turn();
  bool pause(base::DurationMs pause_ms);
  // A book with enough copies; empty when nobody can say one now.
  std::string choose_book();
  // Empty: nobody answered in time, or this ends.
  std::string buy(std::vector<std::unique_ptr<http::Client>>& doors, size_t& door,
                  const std::string& body);

  const platform::Endpoints& endpoints_;
  postgres::Pool& pool_;
  const base::Clock& clock_;
  base::Random& random_;
  mutable std::mutex mutex_;  // guards what follows but threads_
  std::condition_variable changed_;
  Count count_;
  base::SteadyMs next_ms_ = 0;  // whose turn comes next, when
  std::deque<std::string> promised_;
  std::vector<std::string> books_;
  bool stopping_ = false;
  std::vector<std::thread> threads_;
};

}  // namespace bookstore::cli
