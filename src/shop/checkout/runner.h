#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/concurrency/worker_pool.h"
#include "base/deadline.h"
#include "base/health_issue.h"
#include "base/random.h"
#include "checkout/api/request.h"
#include "checkout/counters.h"
#include "failure_policy/failure_policy.h"
#include "ids/ids.h"
#include "selling/payment_provider.h"
#include "selling/settings/settings.h"

namespace bookstore::postgres {
class Pool;
}
namespace bookstore::keys {
class KeyRing;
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

// A shopper's request for the status of an order's payment.
struct PaymentCheck {
  enum class SandboxChallenge { kNone, kPassed, kFailed };
  ids::OrderId order_id;
  SandboxChallenge sandbox_challenge = SandboxChallenge::kNone;
  std::string traceparent = {};
};

struct PaymentCheckResult {
  enum class Kind {
    kSeeOrder,        // The order's state is the result. If it still awaits payment, check again.
    kActionRequired,  // The shopper must complete a challenge.
    kPaymentUnavailable,
  };
  Kind kind = Kind::kSeeOrder;
  std::string client_secret = {};  // For kActionRequired. Must not be stored or logged.
};

struct ReviewRequest;
enum class ReviewResult;

// The parts of an HTTP request, other than its body, that a checkout needs.
struct RequestContext {
  std::string idempotency_key;  // As sent. Empty if the header was missing.
  std::string traceparent;      // May be empty.
  std::string client_ip;
  std::string customer_id;  // From the shopper's verified bearer token. Empty if none was sent.
  std::string recovery_secret = {};  // As sent. Empty if the header was missing.
  std::string language = {};         // For the order's e-mails (ISO 639). Empty if unknown.
};

// Entry point of the checkout module, used by the orchestrator, the platform's HTTP server
// (docs/life-of-a-checkout.md). Applies admission control and runs each checkout (checkout.h) on
// one pool thread. Also owns three background workers: LeaseRecovery resumes interrupted orders,
// PaymentWorker advances those that await their payment, and CleanupWorker frees the per-order
// state in the checkers (the verification, fraud and suggestions services). Thread-safe, except for
// start_workers() and stop_stock_waits().
class Runner {
 public:
  struct Config {
    std::string host = "orchestrator-1";  // This process's name in vector clocks.
    // Timeout of a whole checkout, excluding its wait for stock (stock/demand.h).
    base::DurationMs request_ms = 8'000;
    // The card budget: unconfirmed cards per client and hour (orders/cards/card_budget.h).
    int64_t unconfirmed_cards_max = 15;
    // The shop has no public URL and takes no real money, so it expects clients on loopback.
    bool is_trial = false;
    // Maximum number of book suggestions in a response.
    uint32_t suggestions_limit = 3;
    // How long one request has the exclusive right to process an order, before others may take it
    // over. Must exceed request_ms and not exceed orders::kLeaseMaxMs (CHECKed).
    base::DurationMs lease_ms = 9'000;
    // How long the executor may still accept a Submit after it was created.
    base::DurationMs accept_before_ms = 120'000;
    // With any provider but the sandbox, only payment methods are accepted, and no card numbers.
    selling::PaymentProvider payment_provider = selling::PaymentProvider::kSandbox;
    // How long an order may await its payment. Must be positive.
    base::DurationMs payment_timeout_ms = 1'800'000;
    // If more orders than this await their payment, in all orchestrators together, the oldest
    // expire early. Rejecting new ones instead would let abandoned challenges close the shop.
    int64_t awaiting_payments_max = 2'000;
    // Pause between the polls of an idle LeaseRecovery or PaymentWorker.
    base::DurationMs recovery_interval_ms = 1'000;
    // How long cleanup waits for more outcomes to fill a batch. A batch costs two calls per
    // checker, which from 20 orders per second is at most one call per ten orders.
    base::DurationMs cleanup_linger_ms = 1'000;
    // The failure policy: call timeouts, and the fallback for unavailable fraud detection. Not
    // owned.
    const failure_policy::ActivePolicy* policies = &failure_policy::ActivePolicy::of_process();
    // Delivery prices and tax rates. Not owned. If null, as in tests, neither is charged.
    const selling::ActiveSettings* settings = nullptr;
  };
  struct Services {
    rpc::Client& verification;
    rpc::Client& fraud;
    rpc::Client& suggestions;
    rpc::Client& payment;
    executor_client::Client& executor;
    orders::Store& orders;
    orders::HistoryWriter& histories;
    postgres::Pool& pool;               // For key and price lookups and the background workers.
    const keys::KeyRing& platform_key;  // The source of the HMAC and token keys.
    // One thread per checkout in flight. The runner stops this pool, so it must not be shared. It
    // should have no queue, because resilience::Admission does the queueing.
    base::WorkerPool& threads;
    const base::Clock& clock;
    base::Random& random;
    telemetry::Registry& metrics;  // Must also outlive `fraud`, whose callbacks count reports.
  };

  // Everything in `services` must outlive the runner.
  Runner(Config config, Services services);
  // Waits for running checkouts, each of which is bounded by its request timeout.
  ~Runner();
  Runner(const Runner&) = delete;
  Runner& operator=(const Runner&) = delete;

  // Returns a 503 response if the runner is shedding load, so that the caller can skip parsing the
  // request. Returns nullopt if the caller should proceed to run().
  std::optional<Response> shed(std::string_view traceparent);

  // Starts or queues a checkout. `done` is called exactly once with no lock held, on a thread
  // of the checkout or its payment step. If the request is shed, `done` receives 503 `overloaded`
  // before anything is written, and may run on this thread, another caller's or a pool
  // thread.
  void run(CheckoutRequest request, RequestContext request_context,
           std::function<void(Response)> done);

  // Returns the response to POST /v1/quotes, or a database error. Blocks the calling thread on
  // `pool`, and uses none of the checkouts' threads.
  absl::StatusOr<Response> quote(const CartRequest& cart, const RequestContext& request_context,
                                 postgres::Pool& pool, base::Deadline deadline);

  // Applies a decision on an order in review (submission/review.h). `done` is called exactly once,
  // on a pool thread, or inline with RESOURCE_EXHAUSTED if no thread is free.
  void review(ReviewRequest call, const std::function<void(absl::StatusOr<ReviewResult>)>& done);

  // Makes a worker read the order's payment from the provider at once (docs/protocol.md A10).
  // Returns OK once that is durable, and also if no such order awaits its payment. Blocks on the
  // database.
  absl::Status mark_payment_due(const ids::OrderId& order_id, base::Deadline deadline);
  // Reads the order's payment from the provider, unless another check did within the last second,
  // and advances the order. `done` is called exactly once: on a thread that may block, or inline
  // with RESOURCE_EXHAUSTED if none is free. Any other error is the database's.
  void check_payment(PaymentCheck request,
                     const std::function<void(absl::StatusOr<PaymentCheckResult>)>& done);
  // Rejects an order that awaits its payment as `payment_abandoned`. Returns false if there is no
  // such order. Blocks on the database.
  absl::StatusOr<bool> cancel_payment(const ids::OrderId& order_id, base::Deadline deadline);

  // Starts the background workers. Call at most once.
  void start_workers();
  // Lets the checkouts that wait for stock continue, now and later, so that each ends within
  // request_ms. Call it before the server drains its requests.
  void stop_stock_waits();

  // Returns true while checkouts are shed for lack of CPU, so that less important work can yield.
  bool overloaded() const;
  // Returns a warning for operators if a checkout was shed in the last 5 seconds, or else an empty
  // string.
  std::string overload_warning() const;
  // Returns a warning if a checkout of the last 10 minutes had no usable client address.
  base::HealthIssue client_address_warning() const;
  const Counters& counters() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace bookstore::checkout
