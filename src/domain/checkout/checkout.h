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
  Checkout(Shared& shared, CheckoutRequest request, RequestContext context);

  // Runs the checkout and returns its response. Wipes the card data before returning. Call at most
  // once.
  Answer run();
  // Returns 503 `overloaded` and wipes the card data. Called instead of run() when the request is
  // shed.
  Answer overloaded();

 private:
  // Runs one round. The functions that return an optional return nullopt if they lost a
  // compare-and-set on the order. run() then looks the key up again, as a client retry would.
  std::optional<Answer> attempt(bool first);
  std::optional<Answer> work_on(const orders::Held& order, int32_t refusals);
  std::optional<Answer> conclude(const orders::Held& order, const Checked& checked,
                                 const std::shared_ptr<causality::Recorder>& recorder);
  std::optional<Answer> finish_submitting(const orders::KeyRecord& used);
  // Maps the result of a Submit to a response. `only_try` means that no earlier Submit of this
  // order can still reach the executor. Returns `success_response` if the executor has the order.
  std::optional<Answer> answer_submitted(const executor_client::SubmitResult& result,
                                         int32_t attempt, bool only_try, Answer promised);

  // Reports an invalid or declined card to fraud detection and logs each fallback policy that was
  // applied.
  void tell(const orders::Outcome& outcome, const std::string& silence);

  // Prices the request. Returns the claim for a new order, or an error response.
  std::variant<orders::Claim, Answer> price_order(Lookup lookup, const orders::KeyDecision& known);
  Answer replay(const orders::KeyRecord& used);

  // Builds a problem response. `retry_after_ms` replaces the code's default if it is longer.
  Answer refuse(std::string_view code, std::string detail = {},
                base::DurationMs retry_after_ms = 0);
  Answer in_progress(base::DurationMs retry_after_ms);
  Answer database_failed(const absl::Status& status);
  Problem problem(std::string_view code) const;
  std::string customer_token(const orders::OrderCustomer& customer) const;
  // Wipes the card data and updates the counters. Every response passes through here.
  Answer finished(Answer answer);

  Shared& shared_;
  const Runner::Services& to_;
  const Runner::Config& config_;
  CheckoutRequest request_;
  const RequestContext context_;
  const base::Deadline deadline_;
  const base::Deadline checks_deadline_;

  orders::Key key_;
  std::string fingerprint_;
  std::string order_id_;  // Included in responses. Empty until an order is known.
  bool held_ = false;  // True if this request acquired the order's lease.
  bool replayed_ = false;
  bool in_review_ = false;
};

}  // namespace bookstore::checkout
