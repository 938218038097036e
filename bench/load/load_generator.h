#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/random.h"
#include "bench/load/quoted_book.h"
#include "bench/load/schedule.h"
#include "platform/state/address.h"

namespace bookstore::bench {

// Returns the time of the host's monotonic clock in microseconds.
int64_t steady_us();

// The result of one scheduled order. Times are steady_us() values.
struct OrderResult {
  int64_t scheduled_us = 0;
  int64_t responded_us = 0;  // Time of the last response; 0 if there was none.
  int status = 0;            // HTTP status of the last attempt; 0 if it got no response.
  std::string code;          // Problem code of an error response.
  std::string order_id;      // Empty unless the response contains one.
  int attempts = 0;
};

struct LoadConfig {
  std::vector<platform::Address> orchestrators;  // Connections use them round-robin.
  double rate_per_s = 100;
  base::DurationMs duration_ms = 30'000;
  Burst burst = {};
  std::vector<QuotedBook> books;  // Each order buys one copy of one of these.
  bool raw_cards = false;         // Pays with card numbers instead of payment methods.
  uint64_t seed = 1;              // Determines the book of each order.
  size_t connections_max = 1'000;
  // If positive, the load is a closed loop: an order starts only while fewer than this number await
  // their response, and its latency is measured from then. The schedule is an upper bound.
  size_t clients = 0;
  base::DurationMs response_timeout_ms = 15'000;
  // Retry window, measured from the scheduled start. Within it, an order is retried with the same
  // idempotency key after a 503, a 429, a 409 in_progress or a lost connection. 0 disables retries.
  base::DurationMs retry_window_ms = 0;
  base::DurationMs retry_delay_ms = 100;
  // If set, called with the result of each attempt that will be retried.
  std::function<void(const OrderResult&)> on_retry;

  Schedule schedule() const { return {rate_per_s, duration_ms, burst}; }
};

// An open-loop generator of POST /v1/checkout requests, used by the checkout benchmarks and the
// chaos tests.
//
// Each order has a scheduled start that does not depend on earlier responses, and its latency is
// measured from that time. This avoids coordinated omission: a stall counts against every order
// scheduled during it. Each order is a new shopper with a unique e-mail address, idempotency key,
// card and address. With a payment method, a 202 means only that the order awaits its payment.
//
// One thread drives all keep-alive connections. An order that finds no idle connection opens one,
// up to `connections_max`, or else waits; the wait counts as latency. Not thread-safe.
class LoadGenerator {
 public:
  // Called once per order with its final result. `index` is its position in the schedule.
  using OnResult = std::function<void(size_t index, const OrderResult&)>;

  // `identity` seeds the generated shoppers. `clock` provides the cards' expiry year and must
  // outlive this object.
  LoadGenerator(LoadConfig config, const base::Clock& clock, base::Random& identity);
  ~LoadGenerator();
  LoadGenerator(const LoadGenerator&) = delete;
  LoadGenerator& operator=(const LoadGenerator&) = delete;

  // Runs the schedule from `start_us`, a steady_us() value, and returns when every order has a
  // response or has been abandoned. Calls `tick` about every 100 ms and starts no more orders once
  // it returns false. All callbacks run on the calling thread. Call at most once.
  absl::Status run(int64_t start_us, const OnResult& on_result, const std::function<bool()>& tick);

  size_t connections_opened() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace bookstore::bench
