#include "cli/demo/demo_load.h"

#include <pthread.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include "base/ids.h"
#include "json/json.h"

namespace bookstore::cli {
namespace {

constexpr base::DurationMs kPatienceMs = 60'000;
constexpr base::DurationMs kOneTryMs = 10'000;
constexpr base::DurationMs kTryAgainMs = 250;
constexpr base::DurationMs kAskBooksMs = 1'000;

constexpr postgres::Statement kManyCopies{
    "SELECT book_id FROM inventory.published_stock JOIN catalogue.published_books USING (book_id) "
    "WHERE free >= 20 AND price_minor BETWEEN 500 AND 2500 ORDER BY random() LIMIT 200"};

constexpr std::array kClasses = {"express", "standard", "standard", "economy"};

bool is_final(const absl::StatusOr<http::Response>& answer) {
  if (!answer.ok() || answer->status == 429 || answer->status >= 500) return false;
  const auto body = json::parse(answer->body);
  return answer->status != 409 || !body.ok() || text_at(*body, "/code") != "in_progress";
}

}  // namespace

PlayOrders::PlayOrders(const platform::Endpoints& endpoints, postgres::Pool& pool,
                       const base::Clock& clock, base::Random& random)
    : endpoints_(endpoints), pool_(pool), clock_(clock), random_(random) {
  for (size_t shopper = 0; shopper < kShoppers; ++shopper) {
    threads_.emplace_back([this, shopper] {
      pthread_setname_np(pthread_self(), "shopper");
      shop(shopper);
    });
  }
}

PlayOrders::~PlayOrders() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_all();
  for (std::thread& thread : threads_) thread.join();
}

void PlayOrders::set_rate(int orders_a_second) {
  {
    const std::lock_guard lock(mutex_);
    count_.a_second = std::clamp(orders_a_second, 0, kRateMax);
  }
  changed_.notify_all();
}

PlayOrders::Count PlayOrders::count() const {
  const std::lock_guard lock(mutex_);
  return count_;
}

std::vector<std::string> PlayOrders::promised() const {
  const std::lock_guard lock(mutex_);
  return {promised_.begin(), promised_.end()};
}

void PlayOrders::shop(size_t first_door) {
  std::vector<std::unique_ptr<http::Client>> doors;
  for (int instance = 1; instance <= endpoints_.orchestrators; ++instance) {
    doors.push_back(
        std::make_unique<http::Client>("127.0.0.1", endpoints_.http_port_of(instance), clock_));
  }
  size_t door = first_door % doors.size();
  while (wait_for_turn()) {
    const std::string book_id = choose_book();
    const std::string order_id =
        book_id.empty() ? ""
                        : buy(doors, door,
                              checkout_body(make_shopper(clock_, random_), {book_id, 1},
                                            kClasses[random_.below(kClasses.size())]));
    const std::lock_guard lock(mutex_);
    --count_.waiting;
    ++(order_id.empty() ? count_.refused : count_.promised);
    if (order_id.empty()) continue;
    promised_.push_back(order_id);
    if (promised_.size() > kPromisedMax) promised_.pop_front();
  }
}

// Blocks until the next purchase is due. Returns false on shutdown. If all shoppers are busy,
// missed slots are skipped and not made up later.
bool PlayOrders::wait_for_turn() {
  std::unique_lock lock(mutex_);
  while (!stopping_) {
    const base::SteadyMs now_ms = clock_.steady_ms();
    if (count_.a_second == 0) {
      changed_.wait(lock);
    } else if (next_ms_ > now_ms) {
      changed_.wait_for(lock, std::chrono::milliseconds(next_ms_ - now_ms));
    } else {
      next_ms_ = now_ms + 1'000 / count_.a_second;
      ++count_.waiting;
      return true;
    }
  }
  return false;
}

bool PlayOrders::pause(base::DurationMs pause_ms) {
  std::unique_lock lock(mutex_);
  ++count_.again;
  return !changed_.wait_for(lock, std::chrono::milliseconds(pause_ms),
                            [this] { return stopping_; });
}

std::string PlayOrders::choose_book() {
  {
    const std::lock_guard lock(mutex_);
    if (!books_.empty()) return books_[random_.below(books_.size())];
  }
  const auto rows = pool_.query(kManyCopies, {}, base::Deadline::after(clock_, kAskBooksMs));
  if (!rows.ok() || rows->empty()) return "";
  const std::lock_guard lock(mutex_);
  books_.clear();
  for (const auto row : *rows) books_.push_back(row.text("book_id"));
  return books_[random_.below(books_.size())];
}

std::string PlayOrders::buy(std::vector<std::unique_ptr<http::Client>>& doors, size_t& door,
                            const std::string& body) {
  const std::string key = "play-" + base::make_ulid(clock_, random_);
  const base::Deadline deadline = base::Deadline::after(clock_, kPatienceMs);
  do {
    const auto answer = doors[door]->request(
        "POST", "/v1/checkout", {{"Content-Type", "application/json"}, {"Idempotency-Key", key}},
        body, deadline.at_most(clock_, kOneTryMs));
    if (is_final(answer)) {
      const auto order = json::parse(answer->body);
      if (answer->status == 202 && order.ok()) return text_at(*order, "/id");
      const std::lock_guard lock(mutex_);
      books_.clear();  // a cached book may be sold out
      return "";
    }
    door = (door + 1) % doors.size();
  } while (!deadline.passed(clock_) && pause(kTryAgainMs));
  return "";
}

}  // namespace bookstore::cli
