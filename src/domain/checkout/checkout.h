#pragma once

#include <cstdint>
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
#include "checkout/runner.h"
#include "checkout/submission/submit.h"
#include "checkout/validation/step_runner.h"
#include "orders/store.h"

namespace bookstore::checkout {

// Executes one POST /v1/checkout request: looks up the idempotency key, prices and claims the
// order, runs the checks, stores the outcome and submits the order to the executor. Runner creates
// one per request. Every call blocks, at most until the request's deadline. Not thread-safe.
class Checkout {
 public:
  // `context` must outlive this object. The request's deadline starts here.
  Checkout(Context& context, CheckoutRequest request, RequestContext request_context);

  // Runs the checkout and returns its response. Wipes the card data before returning. Call at most
  // once.
  Response run();
  // Returns 503 `overloaded` and wipes the card data. Called instead of run() when the request is
  // shed.
  Response overloaded();

 private:
  // Runs one round. The functions that return an optional return nullopt if they lost a
  // compare-and-set on the order. run() then looks the key up again, as a client retry would.
  std::optional<Response> attempt(bool first);
  std::optional<Response> process_order(const orders::LeasedOrder& order, int32_t rejections);
  std::optional<Response> finish_order(const orders::LeasedOrder& order,
                                       const ValidationReport& validation,
                                       const std::shared_ptr<causality::Recorder>& recorder);
  std::optional<Response> finish_submitting(const orders::KeyRecord& record);
  // Maps the result of a Submit to a response. `only_try` means that no earlier Submit of this
  // order can still reach the executor. Returns `success_response` if the executor has the order.
  std::optional<Response> response_for_submit(const executor_client::SubmitResult& result,
                                              int32_t attempt, bool only_try,
                                              Response success_response);

  // Reports an invalid or declined card to fraud detection and logs each fallback policy that was
  // applied.
  void report_outcome(const orders::Outcome& outcome, const std::string& failure_reason);

  // Prices the request. Returns the claim for a new order, or an error response.
  std::variant<orders::Claim, Response> price_order(KeyAndPrices lookup,
                                                    const orders::KeyDecision& key_decision);
  Response replay(const orders::KeyRecord& record);

  // Builds a problem response. `retry_after_ms` replaces the code's default if it is longer.
  Response error_response(std::string_view code, std::string detail = {},
                          base::DurationMs retry_after_ms = 0);
  Response in_progress(base::DurationMs retry_after_ms);
  Response database_failed(const absl::Status& status);
  Problem problem(std::string_view code) const;
  std::string customer_token(const orders::OrderCustomer& customer) const;
  // Wipes the card data and updates the counters. Every response passes through here.
  Response finalize(Response response);

  Context& context_;
  const Runner::Services& services_;
  const Runner::Config& config_;
  CheckoutRequest request_;
  const RequestContext request_context_;
  const base::Deadline deadline_;
  const base::Deadline checks_deadline_;

  orders::Key key_;
  std::string fingerprint_;
  std::string order_id_;  // Included in responses. Empty until an order is known.
  bool leased_ = false;   // True if this request acquired the order's lease.
  bool replayed_ = false;
  bool in_review_ = false;
};

}  // namespace bookstore::checkout
