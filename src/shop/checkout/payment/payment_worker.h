#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "absl/status/statusor.h"
#include "base/concurrency/lease_worker.h"
#include "base/concurrency/worker_pool.h"
#include "causality/recorder.h"
#include "checkout/context.h"
#include "checkout/runner.h"
#include "orders/history.h"
#include "orders/payment/awaiting_orders.h"
#include "orders/payment/payment_decision.h"

namespace bookstore::checkout {

// The steps that move an order out of the state awaiting_payment. They block, and any number of
// threads and processes may run them for one order at once.

// Returns the failure policy's timeout for one call of Authorise.
base::DurationMs authorise_timeout_ms(const Context& context);

// The vector clock events of one step. Every step continues from the order's stored clock, so their
// counters collide, and only the step that ends the wait stores its events.
struct PaymentEvents {
  PaymentEvents(const Context& context, const orders::AwaitingOrder& order);

  std::shared_ptr<causality::Recorder> recorder;  // This process's events.
  orders::HistoryRow payment;                     // The payment service's events.
};

// Calls Payment.Authorise. `check` is the shopper's status request, or null for a call under the
// lease.
absl::StatusOr<contracts::payment::AuthoriseReply> call_authorise(
    Context& context, const orders::AwaitingOrder& order, const PaymentCheck* check,
    PaymentEvents& events, base::Deadline deadline);

orders::PaymentDecision decide_payment(
    const orders::AwaitingOrder& order,
    const absl::StatusOr<contracts::payment::AuthoriseReply>& reply);

struct EndedWait {
  bool won = false;  // False if the order had already left the state.
  // Set if the order is now `submitting`. The caller submits it.
  std::optional<orders::TakenOverOrder> to_submit = {};
};
// Stores `decision`, which must leave the state. After an error it may or may not be stored.
absl::StatusOr<EndedWait> end_wait(Context& context, const orders::AwaitingOrder& order,
                                   const orders::PaymentDecision& decision, PaymentEvents events,
                                   base::Deadline deadline);

// Advances the orders that await their payment (docs/adr/0090). It leases those that are due, calls
// Payment.Authorise for each, and then moves or reschedules the order. Every orchestrator runs one.
//
// Checkout requests, woken orders, polls, and the shoppers' checks each have their own threads, so
// that open challenges cannot delay another order. If all threads of a kind are busy, orders stay
// due and checks are rejected. Thread-safe, except for start().
class PaymentWorker {
 public:
  static constexpr size_t kRequestThreads = 128, kWokenThreads = 128, kPollThreads = 8,
                          kCheckThreads = 128;

  // `context` must outlive this object. The destructor waits for the calls in flight, which all
  // have timeouts.
  explicit PaymentWorker(Context& context) : context_(context) {}
  ~PaymentWorker() { leases_.stop(); }

  // Begins to lease orders. Call at most once.
  void start();

  // A checkout request that waits for its order's first payment step (docs/protocol.md A11).
  struct Request {
    base::Deadline deadline;
    // Called exactly once, by `deadline`, with the state that the order has durably reached.
    std::function<void(const orders::PaymentDecision&)> respond;
  };
  // Starts the step under the request's lease. If no thread is free, responds at once and ends the
  // lease, which blocks on the database.
  void run_first_step(const orders::AwaitingOrder& order, const Request& request);

  size_t requests_in_progress() const { return requests_.busy(); }
  size_t woken_in_progress() const { return leases_.in_progress(kWokenLane); }

  // See the methods of Runner.
  absl::Status mark_due(const ids::OrderId& order_id, base::Deadline deadline);
  void check(PaymentCheck request,
             const std::function<void(absl::StatusOr<PaymentCheckResult>)>& done);
  absl::StatusOr<bool> cancel(const ids::OrderId& order_id, base::Deadline deadline);

 private:
  static constexpr size_t kWokenLane = 0, kPollLane = 1;

  class Step;

  void lease_due_orders();
  void trim_backlog();
  absl::StatusOr<PaymentCheckResult> run_check(const PaymentCheck& request,
                                               std::optional<orders::TakenOverOrder>& to_submit);
  base::Deadline database_deadline() const;
  void record_status(const char* step, const absl::Status& status) const;

  Context& context_;
  base::SteadyMs trim_at_ms_ = 0;  // Used only by the polling thread.
  // Declared before the pools, because their tasks wake it.
  base::LeaseWorker leases_{{{"payment-woken", kWokenThreads}, {"payment-poll", kPollThreads}}};
  base::WorkerPool requests_{"payment-request", kRequestThreads, 0};
  base::WorkerPool checks_{"payment-check", kCheckThreads, 0};
};

}  // namespace bookstore::checkout
