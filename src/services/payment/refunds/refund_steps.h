#pragma once

#include <functional>
#include <vector>

#include "absl/status/statusor.h"
#include "payment/refunds/refund_rules.h"

namespace bookstore::payment {

// The state of an order's refunds and disputes.
struct RefundState {
  RefundAttempts attempts;
  std::vector<ProviderRefund> unmatched;
  std::vector<ProviderDispute> disputes;
  // The last request that had no outcome. Its attempt is still kRequested.
  absl::Status send_error;
};

struct RefundTask {
  PaymentReference payment;
  int64_t captured_minor = 0;
  RefundAttempts requested;  // Must satisfy validate_attempts().
};

// Changes an order's attempts at the time `now_ms`. It may run more than once.
using ChangeAttempts = std::function<absl::Status(base::WallMs now_ms, RefundAttempts& attempts)>;
// Runs a change in a transaction that excludes all others of the order, and commits it unless it
// fails.
using AttemptTransaction = std::function<absl::Status(const ChangeAttempts&)>;

// Lists the payment's refunds and disputes, records the attempts, sends those that may be sent and
// records the responses. `provider` is null if the service no longer uses the payment's provider.
// Blocks on `provider` and `transact`, and does no other I/O. Concurrent calls for one order are
// safe, because they send an attempt with the same key. Returns the error of a transaction or of
// the first lists.
absl::StatusOr<RefundState> run_refund_sync(RefundProvider* provider, const RefundTask& task,
                                            const AttemptTransaction& transact, IntentCall call);

}  // namespace bookstore::payment
