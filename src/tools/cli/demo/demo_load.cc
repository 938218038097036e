#include "cli/demo/demo_load.h"

#include <pthread.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include "ids/ids.h"
#include "json/json.h"
#include "postgres/decode.h"

namespace bookstore::cli {
namespace {

constexpr base::DurationMs kPurchaseTimeoutMs = 60'000;
constexpr base::DurationMs kAttemptTimeoutMs = 10'000;
constexpr base::DurationMs kRetryIntervalMs = 250;
constexpr base::DurationMs kBookQueryTimeoutMs = 1'000;

constexpr postgres::Statement kStockedBooks{
    "SELECT book_id FROM inventory.published_stock JOIN catalogue.published_books USING (book_id) "
    "WHERE free >= 20 AND price_minor BETWEEN 500 AND 2500 ORDER BY random() LIMIT 200"};

constexpr std::array kClasses = {"express", "standard", "standard", "economy"};

bool is_final(const absl::StatusOr<http::Response>& response) {
  if (!response.ok() || response->status == 429 || response->status >= 500) return false;
  const auto body = json::parse(response->body);
  return response->status != 409 || !body.ok() || text_at(*body, "/code") != "in_progress";
}

}  // namespace

DemoLoad::DemoLoad(const platform::Endpoints& endpoints, postgres::Pool& pool,
                   const base::Clock& clock, base::Random& random)
    : endpoints_(endpoints), pool_(pool), clock_(clock), random_(random) {
  for (size_t shopper = 0; shopper < kShoppers; ++shopper) {
    threads_.emplace_back([this, shopper] {
      pthread_setname_np(pthread_self(), "shopper");
      run_shopper(shopper);
    });
  }
}

DemoLoad::~DemoLoad() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_all();
  for (std::thread& thread : threads_) thread.join();
}

void DemoLoad::set_rate(int orders_per_second) {
  {
    const std::lock_guard lock(mutex_);
    stats_.per_second = std::clamp(orders_per_second, 0, kRateMax);
  }
  changed_.notify_all();
}

DemoLoad::Stats DemoLoad::stats() const {
  const std::lock_guard lock(mutex_);
  return stats_;
}

std::vector<std::string> DemoLoad::accepted_orders() const {
  const std::lock_guard lock(mutex_);
  return {accepted_.begin(), accepted_.end()};
}

void DemoLoad::run_shopper(size_t first_client) {
  std::vector<std::unique_ptr<http::Client>> clients;
  for (int instance = 1; instance <= endpoints_.orchestrators; ++instance) {
    clients.push_back(std::make_unique<http::Client>(endpoints_.http_host(),
                                                     endpoints_.http_port_of(instance), clock_));
  }
  size_t client_index = first_client % clients.size();
  while (wait_for_turn()) {
    const std::string book_id = choose_book();
    const std::string order_id =
        book_id.empty() ? ""
                        : buy(clients, client_index,
                              checkout_body(make_shopper(clock_, random_), {book_id, 1},
                                            kClasses[random_.below(kClasses.size())]));
    const std::lock_guard lock(mutex_);
    --stats_.in_flight;
    ++(order_id.empty() ? stats_.rejected : stats_.accepted);
    if (order_id.empty()) continue;
    accepted_.push_back(order_id);
    if (accepted_.size() > kAcceptedMax) accepted_.pop_front();
  }
}

// Blocks until the next purchase is due. Returns false on shutdown. If all shoppers are busy,
// missed slots are skipped and not made up later.
bool DemoLoad::wait_for_turn() {
  std::unique_lock lock(mutex_);
  while (!stopping_) {
    const base::SteadyMs now_ms = clock_.steady_ms();
    if (stats_.per_second == 0) {
      changed_.wait(lock);
    } else if (next_purchase_ms_ > now_ms) {
      changed_.wait_for(lock, std::chrono::milliseconds(next_purchase_ms_ - now_ms));
    } else {
      next_purchase_ms_ = now_ms + 1'000 / stats_.per_second;
      ++stats_.in_flight;
      return true;
    }
  }
  return false;
}

bool DemoLoad::wait_before_retry(base::DurationMs pause_ms) {
  std::unique_lock lock(mutex_);
  ++stats_.retries;
  return !changed_.wait_for(lock, std::chrono::milliseconds(pause_ms),
                            [this] { return stopping_; });
}

std::string DemoLoad::choose_book() {
  {
    const std::lock_guard lock(mutex_);
    if (!books_.empty()) return books_[random_.below(books_.size())];
  }
  const auto stocked = postgres::all<std::string>(
      pool_.query(kStockedBooks, {}, base::Deadline::after(clock_, kBookQueryTimeoutMs)));
  if (!stocked.ok() || stocked->empty()) return "";
  const std::lock_guard lock(mutex_);
  books_ = *stocked;
  return books_[random_.below(books_.size())];
}

std::string DemoLoad::buy(std::vector<std::unique_ptr<http::Client>>& clients, size_t& client_index,
                          const std::string& body) {
  const std::string key = "demo-load-" + ids::make_ulid(clock_, random_);
  const base::Deadline deadline = base::Deadline::after(clock_, kPurchaseTimeoutMs);
  do {
    const auto response = clients[client_index]->request(
        "POST", "/v1/checkout", {{"Content-Type", "application/json"}, {"Idempotency-Key", key}},
        body, deadline.at_most(clock_, kAttemptTimeoutMs));
    if (is_final(response)) {
      const auto order = json::parse(response->body);
      if (response->status == 202 && order.ok()) return text_at(*order, "/id");
      const std::lock_guard lock(mutex_);
      books_.clear();  // a cached book may be sold out
      return "";
    }
    client_index = (client_index + 1) % clients.size();
  } while (!deadline.passed(clock_) && wait_before_retry(kRetryIntervalMs));
  return "";
}

}  // namespace bookstore::cli
