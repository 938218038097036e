#pragma once

#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "checkout/context.h"

namespace bookstore::checkout {

// A decision on an order that the fraud check sent to manual review. An operator may approve or
// decline it; its customer may only cancel it.
struct ReviewRequest {
  enum class Decision { kApprove, kDecline, kCancel };
  ids::OrderId order_id;
  Decision decision = Decision::kDecline;
  std::optional<int64_t> revision;  // The revision that the operator saw. Empty: any.
  // An operator's name or "customer", and an optional note. Both are stored with the order.
  std::string by;
  std::string note;
  std::string traceparent = {};  // The execution of an approved order joins this trace.
};

enum class ReviewResult {
  // This call stored the decision. An approved order was submitted or will be by LeaseRecovery.
  kDecided,
  kNoSuchOrder,
  kNotInReview,  // Already decided, or never in review.
  kStale,        // The order's revision differs from the requested one.
};

// Stores the decision and, if the order was approved, submits it to the executor. If that fails,
// LeaseRecovery (submit.h) repeats it. After an error, which is always a database error,
// the decision may or may not be stored, so the caller should read the order again. Blocks for at
// most two database timeouts and one request timeout.
absl::StatusOr<ReviewResult> decide_review(Context& context, const ReviewRequest& request);

// Declines up to `limit` orders that have been in review for four days. Returns the number
// declined. Blocks.
absl::StatusOr<size_t> decline_overdue(Context& context, size_t limit, base::Deadline deadline);

}  // namespace bookstore::checkout
