#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "payment/refunds/refund_provider.h"

namespace bookstore::payment {

// Decides which of an order's refund attempts are sent, and what the provider's refunds mean for
// them (docs/protocol.md B1 to B5). The functions change the order's attempts, which are sorted
// oldest first and locked by the caller. No I/O.

// Half of the time for which the provider remembers an idempotency key.
inline constexpr base::DurationMs kRefundSendWindowMs = 12 * 3'600'000;
inline constexpr size_t kRefundAttemptsMax = 1'000;  // Of one order.

// A status only moves forward in this order, and may skip steps.
enum class AttemptStatus : uint8_t { kRequested, kUnknown, kPending, kSucceeded, kFailed };

// One try to pay a refund.
struct RefundAttempt {
  // These five come from the orchestrator.
  std::string attempt_id;
  std::string refund_id;
  int64_t amount_minor = 0;
  // A replaced attempt is never sent or changed again. If the provider has paid it after all, that
  // refund is unmatched, and therefore blocks the attempt that replaced it.
  bool replaced = false;
  std::string assigned_refund_id = {};  // If set, the attempt adopts that refund and is never sent.

  AttemptStatus status = AttemptStatus::kRequested;
  std::string failure = {};
  std::string provider_refund_id = {};  // Empty until the provider has returned the refund.
  std::optional<base::WallMs> first_sent_ms = {};

  friend bool operator==(const RefundAttempt&, const RefundAttempt&) = default;
};
using RefundAttempts = std::vector<RefundAttempt>;

// What one call has read from the provider. A concurrent call may have stored newer facts.
struct ProviderRefunds {
  std::vector<ProviderRefund> refunds = {};
  std::vector<ProviderDispute> disputes = {};
  // Error codes by attempt id, of the requests that were rejected before `refunds` was listed.
  std::map<std::string, std::string> rejections = {};
  // The service no longer uses the payment's provider, so nothing could be read.
  bool provider_changed = false;
};

// Returns INVALID_ARGUMENT if `requested` is malformed.
absl::Status validate_attempts(const RefundAttempts& requested);

// Appends the new attempts of `requested`, and records replacements and assignments, which an
// outdated request cannot undo. Returns INVALID_ARGUMENT if it contradicts a stored attempt.
absl::Status merge_attempts(const RefundAttempts& requested, RefundAttempts& attempts);

// Advances the status of each attempt.
void apply_provider_refunds(const ProviderRefunds& provider, base::WallMs now_ms,
                            RefundAttempts& attempts);

// Returns the pending and succeeded refunds that belong to no attempt and are not corrections
// (resolution/correction.h). Call it after apply_provider_refunds().
std::vector<ProviderRefund> unmatched_refunds(const ProviderRefunds& provider,
                                              const RefundAttempts& attempts);

struct RefundTask {
  PaymentReference payment;
  int64_t captured_minor = 0;
  RefundAttempts requested;        // Must satisfy validate_attempts().
  int64_t charged_back_minor = 0;  // The lost disputes that the orchestrator has counted.
};

// Returns the attempts to send, whose `first_sent_ms` is then set and must be committed first.
// Fails those that can never be sent. Only attempts of `task` are returned, because any other
// may be newer than the list in `provider`. Call it after apply_provider_refunds().
RefundAttempts choose_attempts_to_send(const RefundTask& task, const ProviderRefunds& provider,
                                       base::WallMs now_ms, RefundAttempts& attempts);

// The state of an order's refunds and disputes.
struct RefundState {
  RefundAttempts attempts;
  std::vector<ProviderRefund> unmatched;
  std::vector<ProviderDispute> disputes;
  // The last request that had no outcome. Its attempt is still kRequested.
  absl::Status send_error;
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
