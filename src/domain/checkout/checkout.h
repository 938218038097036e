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

// One request, from its key to its answer: run() is read from top to bottom and blocks in what it
// asks for, by the request's deadline. One thread.
class Checkout {
 public:
  Checkout(Shared& shared, CheckoutRequest request, RequestContext context);

  // Once. The card is overwritten before it returns.
  Answer run();
  // Instead, when there is no thread to run it.
  Answer overloaded();

 private:
  // Nothing: somebody else moved the order meanwhile; look at its key again and answer as a retry
  // would.
  std::optional<Answer> attempt(bool first);
  std::optional<Answer> work_on(const orders::Held& order, int32_t refusals);
  std::optional<Answer> conclude(const orders::Held& order, const Checked& checked,
                                 const std::shared_ptr<causality::Recorder>& recorder);
  std::optional<Answer> finish_submitting(const orders::KeyRecord& used);
  // What the shopper hears once the executor has answered. `only_try`: none before this one can
  // still arrive there.
  std::optional<Answer> answer_submitted(const executor_client::SubmitResult& result,
                                         int32_t attempt, bool only_try, Answer promised);

  // Fraud hears of a refused card, the operator of what was done without a service.
  void tell(const orders::Outcome& outcome, const std::string& silence);

  // The claim of a new order, or why there is none.
  std::variant<orders::Claim, Answer> price_order(Lookup lookup, const orders::KeyDecision& known);
  Answer replay(const orders::KeyRecord& used);

  // `retry_after_ms`: sooner it is no use to come back, if that is later than usual.
  Answer refuse(std::string_view code, std::string detail = {},
                base::DurationMs retry_after_ms = 0);
  Answer in_progress(base::DurationMs retry_after_ms);
  Answer database_failed(const absl::Status& status);
  Problem problem(std::string_view code) const;
  std::string customer_token(const orders::OrderCustomer& customer) const;
  // The last thing: counts it and overwrites the card.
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
  std::string order_id_;  // that this is about; answers name it
  bool held_ = false;     // it was ours to work on
  bool replayed_ = false;
  bool in_review_ = false;
};

}  // namespace bookstore::checkout
