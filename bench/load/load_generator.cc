#include "bench/load/load_generator.h"

#include <sys/epoll.h>
#include <sys/timerfd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <deque>
#include <map>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/status.h"
#include "bench/load/load_connection.h"
#include "cli/demo/shop_client.h"
#include "ids/ids.h"

namespace bookstore::bench {
namespace {

constexpr int64_t kUsPerMs = 1'000;
constexpr int64_t kTickUs = 100 * kUsPerMs;
constexpr uint64_t kTimerEvent = UINT64_MAX;

bool is_retryable(const OrderResult& result) {
  return result.status == 0 || result.status == 503 || result.status == 429 ||
         result.code == "in_progress";
}

}  // namespace

int64_t steady_us() {
  using namespace std::chrono;
  return duration_cast<microseconds>(steady_clock::now().time_since_epoch()).count();
}

class LoadGenerator::Impl {
 public:
  Impl(LoadConfig config, const base::Clock& clock, base::Random& identity)
      : config_(std::move(config)),
        clock_(clock),
        identity_(identity.next()),
        book_random_(config_.seed) {
    BOOKSTORE_CHECK(!config_.orchestrators.empty() && !config_.books.empty());
    BOOKSTORE_CHECK(config_.rate_per_s > 0);
    total_ = config_.schedule().orders();
  }

  absl::Status run(int64_t start_us, const OnResult& on_result, const std::function<bool()>& tick) {
    start_us_ = start_us;
    on_result_ = &on_result;
    poll_ = platform::Fd(epoll_create1(EPOLL_CLOEXEC));
    timer_ = platform::Fd(timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC));
    if (!poll_.open() || !timer_.open())
      return absl::UnavailableError("cannot create the epoll instance or timerfd");
    watch(timer_.get(), kTimerEvent, EPOLLIN);
    int64_t tick_us = start_us;
    while (next_ < total_ || !in_flight_.empty()) {
      const int64_t now_us = steady_us();
      if (now_us >= tick_us) {
        tick_us = now_us + kTickUs;
        if (!tick()) total_ = std::min(total_, next_);
        expire_timed_out(now_us);
      }
      start_due_orders(now_us);
      send_waiting();
      wait(std::min(tick_us, next_event_us()));
    }
    return absl::OkStatus();
  }

  size_t opened() const { return opened_; }

 private:
  struct Slot {
    std::optional<LoadConnection> connection;
    uint64_t generation = 0;            // Identifies stale events of an earlier connection.
    std::optional<size_t> order_index;  // Index of the order in flight.
  };
  struct InFlightOrder {
    OrderResult result;
    std::string request;  // Every attempt sends the same bytes and key.
    int64_t last_attempt_us = 0;
    std::optional<size_t> slot;
  };

  void watch(int fd, uint64_t tag, uint32_t events) {
    epoll_event event{.events = events, .data = {.u64 = tag}};
    BOOKSTORE_CHECK(epoll_ctl(poll_.get(), EPOLL_CTL_ADD, fd, &event) == 0, "epoll");
  }

  int64_t scheduled_us(size_t index) const { return start_us_ + config_.schedule().due_us(index); }

  bool may_start_order() const {
    return next_ < total_ && (config_.clients == 0 || in_flight_.size() < config_.clients);
  }

  int64_t next_event_us() const {
    int64_t next_us = may_start_order() ? scheduled_us(next_) : INT64_MAX;
    if (!retries_.empty()) next_us = std::min(next_us, retries_.begin()->first);
    return next_us;
  }

  // --- Orders

  void start_due_orders(int64_t now_us) {
    if (config_.clients > 0 && now_us >= start_us_ + config_.duration_ms * kUsPerMs) total_ = next_;
    for (; may_start_order() && scheduled_us(next_) <= now_us; ++next_) {
      InFlightOrder& order = in_flight_[next_];
      order.result.scheduled_us = config_.clients > 0 ? now_us : scheduled_us(next_);
      order.request = build_request();
      waiting_.push_back(next_);
    }
    while (!retries_.empty() && retries_.begin()->first <= now_us) {
      waiting_.push_back(retries_.begin()->second);
      retries_.erase(retries_.begin());
    }
  }

  std::string build_request() {
    const QuotedBook& book = config_.books[book_random_.below(config_.books.size())];
    const cli::Shopper shopper = cli::make_shopper(clock_, identity_);
    const std::string body = config_.raw_cards ? cli::checkout_body(shopper, {book.id, 1})
                                               : payment_method_body(shopper, book);
    return absl::StrCat("POST /v1/checkout HTTP/1.1\r\nHost: bookstore\r\n",
                        "Content-Type: application/json\r\nIdempotency-Key: bench-",
                        ids::make_ulid(clock_, identity_), "\r\nContent-Length: ", body.size(),
                        "\r\n\r\n", body);
  }

  void finish_attempt(size_t index) {
    const auto found = in_flight_.find(index);
    OrderResult& result = found->second.result;
    const int64_t now_us = steady_us();
    if (result.status != 0) result.responded_us = now_us;
    const int64_t retry_us = now_us + config_.retry_delay_ms * kUsPerMs;
    const bool within_window = retry_us < result.scheduled_us + config_.retry_window_ms * kUsPerMs;
    if (within_window && is_retryable(result)) {
      if (config_.on_retry) config_.on_retry(result);
      retries_.emplace(retry_us, index);
      return;
    }
    (*on_result_)(index, result);
    in_flight_.erase(found);
  }

  void expire_timed_out(int64_t now_us) {
    std::vector<size_t> timed_out;
    for (const auto& [index, order] : in_flight_) {
      if (order.slot && now_us - order.last_attempt_us > config_.response_timeout_ms * kUsPerMs) {
        timed_out.push_back(*order.slot);
      }
    }
    for (const size_t slot : timed_out) drop_connection(slot);
  }

  // --- Connections

  void send_waiting() {
    while (!waiting_.empty()) {
      const auto slot = free_slot();
      if (!slot) return;
      const size_t index = waiting_.front();
      waiting_.pop_front();
      InFlightOrder& order = in_flight_.at(index);
      order.slot = slot;
      order.last_attempt_us = steady_us();
      order.result.status = 0;
      ++order.result.attempts;
      slots_[*slot].order_index = index;
      slots_[*slot].connection->send(order.request);
      advance(*slot);
    }
  }

  // Returns the connection that has been idle longest, so that none hits the server's idle timeout.
  // Opens a new one if none is idle. Returns nullopt at the connection limit or on error.
  std::optional<size_t> free_slot() {
    while (!idle_.empty()) {
      const size_t slot = idle_.front();
      idle_.pop_front();
      if (slots_[slot].connection) return slot;
      unused_.push_back(slot);
    }
    if (unused_.empty()) {
      if (slots_.size() >= config_.connections_max) return std::nullopt;
      unused_.push_back(slots_.size());
      slots_.emplace_back();
    }
    auto connection =
        LoadConnection::open(config_.orchestrators[opened_++ % config_.orchestrators.size()]);
    if (!connection.ok()) return std::nullopt;  // Retried on the next loop iteration.
    const size_t slot = unused_.back();
    unused_.pop_back();
    slots_[slot].connection = std::move(*connection);
    watch(slots_[slot].connection->fd(), ++slots_[slot].generation << 32 | slot,
          EPOLLIN | EPOLLOUT | EPOLLET);
    return slot;
  }

  void advance(size_t slot) {
    auto response = slots_[slot].connection->advance();
    if (!response.ok()) return drop_connection(slot);
    if (!response->has_value()) return;
    const std::optional<size_t> index = std::exchange(slots_[slot].order_index, std::nullopt);
    if (!index) return drop_connection(slot);  // Unsolicited response.
    InFlightOrder& order = in_flight_.at(*index);
    order.slot.reset();
    order.result.status = (*response)->status;
    order.result.code = std::move((*response)->code);
    order.result.order_id = std::move((*response)->order_id);
    if ((*response)->closing) {
      close(slot);
    } else {
      idle_.push_back(slot);
    }
    finish_attempt(*index);
  }

  // Closes a broken connection and fails the attempt in flight on it, if any.
  void drop_connection(size_t slot) {
    const std::optional<size_t> index = std::exchange(slots_[slot].order_index, std::nullopt);
    if (index) {
      close(slot);
      in_flight_.at(*index).slot.reset();
      return finish_attempt(*index);
    }
    slots_[slot].connection.reset();  // free_slot() moves it from `idle_` to `unused_`.
  }
  void close(size_t slot) {
    slots_[slot].connection.reset();
    unused_.push_back(slot);
  }

  // --- Event loop

  void wait(int64_t until_us) {
    const int64_t remaining_us = std::max<int64_t>(1, until_us - steady_us());
    const itimerspec timer{{}, {remaining_us / 1'000'000, remaining_us % 1'000'000 * 1'000}};
    timerfd_settime(timer_.get(), 0, &timer, nullptr);
    std::array<epoll_event, 64> events;
    const int count = epoll_wait(poll_.get(), events.data(), events.size(), -1);
    for (int i = 0; i < count; ++i) {
      const uint64_t tag = events[static_cast<size_t>(i)].data.u64;
      if (tag == kTimerEvent) continue;  // The timer is re-armed before every wait.
      const auto slot = static_cast<size_t>(tag & UINT32_MAX);
      if (slots_[slot].connection && slots_[slot].generation == tag >> 32) advance(slot);
    }
  }

  const LoadConfig config_;
  const base::Clock& clock_;
  base::SeededRandom identity_;  // SystemRandom would make a system call per digit.
  base::SeededRandom book_random_;
  size_t total_ = 0;
  int64_t start_us_ = 0;
  const OnResult* on_result_ = nullptr;
  platform::Fd poll_, timer_;
  size_t next_ = 0;  // Index of the next order to start.
  std::map<size_t, InFlightOrder> in_flight_;
  std::deque<size_t> waiting_;              // Orders waiting for a connection.
  std::multimap<int64_t, size_t> retries_;  // Retry time to order index.
  std::vector<Slot> slots_;
  std::deque<size_t> idle_;  // Longest idle first. May contain closed slots.
  std::vector<size_t> unused_;
  size_t opened_ = 0;
};

LoadGenerator::LoadGenerator(LoadConfig config, const base::Clock& clock, base::Random& identity)
    : impl_(std::make_unique<Impl>(std::move(config), clock, identity)) {}
LoadGenerator::~LoadGenerator() = default;

absl::Status LoadGenerator::run(int64_t start_us, const OnResult& on_result,
                                const std::function<bool()>& tick) {
  return impl_->run(start_us, on_result, tick);
}

size_t LoadGenerator::connections_opened() const {
  return impl_->opened();
}

}  // namespace bookstore::bench
