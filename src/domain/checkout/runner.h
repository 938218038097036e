#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/concurrency/worker_pool.h"
#include "base/random.h"
#include "checkout/api/request.h"
#include "checkout/validation/decline_reports.h"
#include "resilience/failure_policy.h"

namespace bookstore::postgres {
class Pool;
}
namespace bookstore::crypto {
class Secret;
}
namespace bookstore::executor_client {
class Client;
}
namespace bookstore::orders {
class HistoryWriter;
class Store;
}  // namespace bookstore::orders
namespace bookstore::rpc {
class Client;
}

namespace bookstore::checkout {

struct ReviewCall;
enum class ReviewVerdict;

// What a request says besides its body.
struct RequestContext {
  std::string idempotency_key;  // as sent; empty when the header was missing
  std::string traceparent;      // may be empty
  std::string client_ip;
  std::string customer_id;  // of a customer token that was judged; empty: none came
};

// Runs checkouts (docs/life-of-a-checkout.md), each on a thread of its own from its first to its
// last line (checkout.h), and the workers that finish what others left behind.
class Runner {
 public:
  struct Config {
    std::string host = "orchestrator-1";  // of the vector clocks
    base::DurationMs request_ms = 2'000;
    uint32_t suggestions_limit = 3;
    base::DurationMs executor_lookup_ms = 500;
    base::DurationMs lease_ms = 5'000;
    base::DurationMs accept_before_ms = 120'000;
    base::DurationMs takeover_every_ms = 1'000;
    // How long an outcome waits for others, to be cleaned up after in one list. A list is two calls
    // to each checker: from 40 orders a second on, that is at most one call for ten orders.
    base::DurationMs clean_up_linger_ms = 500;
    // How long each service may take, and what an order does without it.
    const resilience::PolicyInForce* policies = &resilience::PolicyInForce::of_process();
  };
  struct Services {
    rpc::Client& verification;
    rpc::Client& fraud;
    rpc::Client& suggestions;
    rpc::Client& payment;
    executor_client::Client& executor;
    orders::Store& orders;
    orders::HistoryWriter& histories;
    postgres::Pool& pool;  // of keys and prices
    const crypto::Secret& platform_key;
    // A thread for each checkout under way, and nobody else's: the runner stops it. Without a line
    // of its own: who waits, and how long, resilience::Admission says.
    base::WorkerPool& threads;
    const base::Clock& clock;
    base::Random& random;
  };
  struct Counters {
    std::atomic<uint64_t> at_once_max{0};  // a level: how many checkouts may run now
    std::atomic<uint64_t> started{0}, accepted{0}, in_review{0}, rejected{0}, replayed{0},
        refused{0}, unavailable{0}, unknown{0}, shed{0}, steps_cancelled{0}, begun_anew{0},
        taken_over{0}, reviews_approved{0}, reviews_declined{0}, reviews_overdue{0}, cleaned_up{0},
        clean_up_calls{0}, clean_up_conflicts{0};
  };

  // All services outlive the runner.
  Runner(Config config, Services services);
  // After every running checkout has answered (each is bounded by its request's time).
  ~Runner();
  Runner(const Runner&) = delete;
  Runner& operator=(const Runner&) = delete;

  // In a flood: the refusal of a request that need not even be read. Else run() it. Any thread.
  std::optional<Answer> shed(std::string_view traceparent);

  // `done` runs exactly once: on the checkout's thread or, with 503 `overloaded` and before
  // anything is read or written, on that of this or another caller. Any thread.
  void run(CheckoutRequest request, RequestContext context, std::function<void(Answer)> done);

  // An operator's decision about an order in review; see review.h. `done` as above:
  // RESOURCE_EXHAUSTED when there is no thread.
  void review(ReviewCall call, std::function<void(absl::StatusOr<ReviewVerdict>)> done);

  // An order of this platform failed because its card was refused: fraud will hear of it. Any
  // thread; never waits.
  void report_decline(std::string order_id);

  // Starts the workers: the one that takes over `submitting` orders whose lease is over, and the
  // one that cleans up at the checkers. Once.
  void start_workers();

  // For operators, when checkouts were refused for want of room a moment ago; else empty.
  std::string complaint() const;
  const Counters& counters() const;
  DeclineReports::Counters decline_reports() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace bookstore::checkout
