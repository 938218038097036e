#pragma once

#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "checkout/context.h"

namespace bookstore::checkout {

// What an operator says about an order in review, or its customer, who may only cancel it.
struct ReviewCall {
  enum class Decision { kApprove, kDecline, kCancel };
  base::OrderId order_id;
  Decision decision = Decision::kDecline;
  std::optional<int64_t> revision;  // which the operator looked at; empty: whichever it is
  std::string by;
  std::string note;
};

enum class ReviewVerdict {
  kDecided,  // by this call, durably; an approved order is on its way or will be taken over
  kNoSuchOrder,
  kNotInReview,  // decided before, or never in review
  kStale,        // the order has another revision than the operator looked at
};

// Decides, and submits what was approved: an order whose Submit does not end well here is taken
// over later. Any failure: nobody knows, look again. Blocks.
absl::StatusOr<ReviewVerdict> decide_review(Shared& shared, const ReviewCall& call);

// Declines what nobody decided about in time, at most `limit` orders. How many. Blocks.
absl::StatusOr<size_t> decline_overdue(Shared& shared, size_t limit, base::Deadline deadline);

}  // namespace bookstore::checkout
