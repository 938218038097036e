#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "checkout/api/request.h"
#include "checkout/api/response.h"
#include "checkout/context.h"
#include "checkout/idempotency/key_and_price_lookup.h"
#include "checkout/outcome.h"
#include "checkout/pricing.h"
#include "checkout/runner.h"
#include "checkout/submission/submit.h"
#include "checkout/validation/step_runner.h"
#include "orders/payment/awaiting_orders.h"
#include "orders/payment/payment_decision.h"
#include "orders/store.h"
#include "telemetry/span.h"

namespace bookstore::checkout {

// Executes one POST /v1/checkout request: looks up the idempotency key, prices the order and
// inserts ("claims") it, validates it (validation/step_graph.h) and stores the outcome.
// Runner creates one per request, and then runs the payment step (payment/payment_worker.h).
// Every call blocks, at most until the request's deadline. Not thread-safe.
//
// A lease is one request's time-limited right to process an order. After it expires, another
// request or process may take the order over with the next attempt number.
class Checkout {
 public:
  // `context` must outlive this object. The request's deadline starts here.
  Checkout(Context& context, CheckoutRequest request, RequestContext request_context);

  // Runs `call`, which waits for the payment provider, on the calling thread.
  using ProviderWait = std::function<void(const std::function<void()>& call)>;
  // Runs the checkout up to its outcome, and wipes the card data. The response is final unless
  // awaiting_order() is set. Returns nullopt, at most once and before any write, if other checkouts
  // may leave no copy. The caller then calls wait_for_stock().
  std::optional<Response> run(ProviderWait wait_for_provider);
  // Calls `resume`, on any thread, when run() is to be called again. Does not block. The wait does
  // not count against the deadline.
  void wait_for_stock(std::function<void()> resume);
  // Returns 503 `overloaded` and wipes the card data. Called instead of run() when the request is
  // shed.
  Response overloaded();

  // After run(): the order, if this request has left it awaiting its payment and holds its lease.
  const std::optional<orders::AwaitingOrder>& awaiting_order() const { return awaiting_order_; }
  // Returns the final response for that order, whose payment step has reached `progress`.
  Response respond_after_payment(const orders::PaymentDecision& progress);

  base::Deadline deadline() const { return deadline_; }

 private:
  // Runs one round: a key lookup and the action that follows from it. The functions that return an
  // optional return nullopt if they lost a compare-and-set on the order. run() then starts another
  // round, as a client retry would, and returns 409 `in_progress` after three. A round also returns
  // nullopt if it sets must_wait_for_.
  std::optional<Response> run_round(bool first);
  std::optional<Response> create_order(const KeyAndPrices& lookup,
                                       const orders::KeyDecision& key_decision);
  std::optional<Response> process_order(const orders::LeasedOrder& order, int32_t rejections);
  std::optional<Response> finish_order(const orders::LeasedOrder& order,
                                       const ValidationReport& validation,
                                       const std::shared_ptr<causality::Recorder>& recorder);
  // Registers the payment method, if there is one, and continues with the next function.
  ValidationReport validate(ValidationInput input);
  // Runs the validation steps if the client's card budget allows it (docs/protocol.md C5).
  ValidationReport validate_within_card_budget(ValidationInput input);

  // Reports an invalid or declined card to fraud detection and logs each fallback policy that was
  // applied.
  void report_outcome(const orders::Outcome& outcome, const std::string& failure_reason);

  // Prices the request. Returns the claim for a new order, or an error response.
  std::variant<orders::Claim, Response> price_order(const KeyAndPrices& lookup,
                                                    const orders::KeyDecision& key_decision);
  // Returns the copies that this request wants of the books in `available`.
  StockQueue::Request stock_request(const CopiesByBook& available) const;
  // Stops counting this request's copies, or leaves them to its order if that was submitted.
  void release_stock_ticket();
  // Returns true if so much of the timeout has passed that the writes would probably not finish.
  bool too_late_to_write() const;
  // Returns a 503 if the executor is known to accept no orders (docs/protocol.md A12).
  std::optional<Response> executor_error();
  // Returns the response stored for the key, or the current order once it has left
  // awaiting_payment.
  Response replay(const orders::KeyRecord& record);

  // Builds a problem response. `retry_after_ms` replaces the code's default if it is longer.
  Response error_response(std::string_view code, std::string detail = {},
                          base::DurationMs retry_after_ms = 0);
  Response pricing_error(PricingError error) const;
  Response in_progress(base::DurationMs retry_after_ms);
  Response database_failed(const absl::Status& status);
  Response card_not_accepted();
  // Returns the problem code for a failed statement, or `fallback` if the error has no specific
  // code.
  static std::string_view database_problem_code(const absl::Status& status,
                                                std::string_view fallback);
  Problem problem(std::string_view code) const;
  // Returns the bearer token with which the shopper can later list and cancel their orders.
  std::string customer_token(const orders::OrderCustomer& customer) const;
  // Wipes the card data and updates the counters. Every response passes through here.
  Response finalize(Response response);

  Context& context_;
  const Runner::Services& services_;
  const Runner::Config& config_;
  CheckoutRequest request_;
  telemetry::Span span_;            // Includes the time in the admission queue.
  RequestContext request_context_;  // Its traceparent is that of span_.
  base::Deadline deadline_;
  // Ends validation early enough to leave 35% of the timeout for the outcome.
  base::Deadline checks_deadline_;
  ProviderWait wait_for_provider_;

  std::string key_hash_;
  std::string fingerprint_;
  std::string order_id_;  // Included in responses. Empty until an order is known.
  bool leased_ = false;   // True if this request acquired the order's lease.
  bool replayed_ = false;
  std::optional<StockQueue::Request> must_wait_for_;
  std::optional<StockQueue::Ticket> stock_ticket_;  // Set while this request's copies count.
  std::optional<orders::AwaitingOrder> awaiting_order_;
  orders::Order shown_order_;  // This and the next are set with awaiting_order_.
  orders::OrderCustomer customer_;
};

}  // namespace bookstore::checkout
