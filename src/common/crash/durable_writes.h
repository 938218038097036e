#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

// The list of all durable writes in an order's lifecycle. The system must tolerate a crash
// immediately before or after each of them. The crash point macros (crash/crash_point.h) refer to
// these entries, the `crash-points` test suite crashes at each one, and docs/failure-model.md
// states the invariants that must hold afterwards.
//
// The orchestrator serves checkout requests and has each order examined by the checkers (the
// verification, fraud and suggestions services). It then submits the order to the executor, a Raft
// cluster that runs two-phase commit across the participants (payment and inventory). Terms:
// - Attempt, lease: one numbered try at an order, and an orchestrator's time-limited ownership of
//   it. An order has lapsed if its lease expired.
// - Clean-up: collecting the checkers' vector clocks and events and freeing their per-order state.
// - Vault: the payment service's store of encrypted cards. Provider: the card processor.
// - Needs attention: the executor cannot finish the order without an operator.
// - Cluster time ("replicated time" in a description below): the time agreed through the Raft log.
//
// Each entry is X(enumerator, name, writing process, description of the data written).
#define BOOKSTORE_DURABLE_WRITES(X)                                                              \
  X(kClaim, "claim", "orchestrator", "order row, order lines and idempotency key")               \
  X(kRetake, "retake", "orchestrator", "new attempt and lease of a lapsed order")                \
  X(kOutcome, "outcome", "orchestrator", "verdicts, stored response and Submit request")         \
  X(kKeyTransfer, "key_transfer", "orchestrator", "key moved from an unsold order to a new one") \
  X(kReview, "review", "orchestrator", "manual review decision")                                 \
  X(kPaymentLease, "payment_lease", "orchestrator", "lease of an order that awaits payment")     \
  X(kPaymentDue, "payment_due", "orchestrator", "order marked as due after a webhook")           \
  X(kPaymentOutcome, "payment_outcome", "orchestrator", "order leaves awaiting_payment")         \
  X(kTakeOver, "take_over", "orchestrator", "new attempt and lease of a submitting order")       \
  X(kSubmit, "submit", "orchestrator",                                                           \
    "no local write; the RPC that transfers the order to the executor")                          \
  X(kAccept, "accept", "orchestrator", "order row in state accepted")                            \
  X(kCleanUpClaim, "clean_up_claim", "orchestrator", "claim on the order's checker clean-up")    \
  X(kFinalClock, "final_clock", "orchestrator", "final clocks and events of the checkers")       \
  X(kCleanedUp, "cleaned_up", "orchestrator", "completion of the checker clean-up")              \
  X(kVault, "vault", "payment", "vault row of a tokenised card")                                 \
  X(kVaultSweep, "vault_sweep", "payment", "deletion of a finished order's vault row")           \
  X(kPreparing, "preparing", "payment", "row preparing, and its ledger entry")                   \
  X(kCreatePaymentIntent, "create_payment_intent", "payment", "PaymentIntent at the provider")   \
  X(kPaymentIntentId, "payment_intent_id", "payment", "id of the PaymentIntent in the row")      \
  X(kConfirm, "confirm", "payment", "confirmation of the PaymentIntent at the provider")         \
  X(kSweep, "sweep", "payment", "row aborting, as its order ended unsold")                       \
  X(kAuthorised, "authorised", "payment", "row prepared")                                        \
  X(kVote, "vote", "payment", "fencing token and clock of Prepare")                              \
  X(kCommitting, "committing", "payment", "row committing, and its ledger entry")                \
  X(kCapture, "capture", "payment", "capture at the provider")                                   \
  X(kCaptured, "captured", "payment", "row committed or capture_declined")                       \
  X(kAborting, "aborting", "payment", "row aborting, and its ledger entries")                    \
  X(kCancel, "cancel", "payment", "cancellation of the PaymentIntent at the provider")           \
  X(kVoided, "voided", "payment", "row aborted")                                                 \
  X(kHold, "hold", "inventory", "stock held, or the rejection")                                  \
  X(kConsume, "consume", "inventory", "held stock sold")                                         \
  X(kRelease, "release", "inventory", "held stock released")                                     \
  X(kSubmitEntry, "submit_entry", "executor", "Raft entry: order submitted")                     \
  X(kBeginEntry, "begin_entry", "executor", "Raft entry: two-phase commit started")              \
  X(kDecideEntry, "decide_entry", "executor", "Raft entry: COMMIT or ABORT decision")            \
  X(kFinishEntry, "finish_entry", "executor", "Raft entry: all participants acknowledged")       \
  X(kNeedsAttentionEntry, "needs_attention_entry", "executor", "Raft entry: needs attention")    \
  X(kResumeEntry, "resume_entry", "executor", "Raft entry: order retried by an operator")        \
  X(kFailEntry, "fail_entry", "executor", "Raft entry: order failed by an operator")             \
  X(kRetireEntry, "retire_entry", "executor", "Raft entry: terminal row stored, order evicted")  \
  X(kTimeEntry, "time_entry", "executor", "Raft entry: replicated time")                         \
  X(kLeadEntry, "lead_entry", "executor", "term of a new leader")                                \
  X(kProjection, "projection", "executor", "state transitions in the order rows")                \
  X(kShipment, "shipment", "orchestrator", "shipment and its change")                            \
  X(kTracking, "tracking", "orchestrator", "corrected tracking data of a shipment")              \
  X(kShipmentVoid, "shipment_void", "orchestrator", "voided shipment and its stock adjustment")  \
  X(kRecipient, "recipient", "orchestrator", "corrected recipient or e-mail address")            \
  X(kRefund, "refund", "orchestrator", "refund, its parts, restocking and its change")           \
  X(kRefundAction, "refund_action", "orchestrator", "operator's decision on an open refund")     \
  X(kWithdrawal, "withdrawal", "orchestrator", "withdrawal declared or closed")                  \
  X(kRefundLease, "refund_lease", "orchestrator", "lease of an order with refunds to send")      \
  X(kRefundStatus, "refund_status", "orchestrator", "statuses of refunds and disputes")          \
  X(kDispatch, "dispatch", "orchestrator", "feed positions and messages of new changes")         \
  X(kMessageLease, "message_lease", "orchestrator", "lease of messages that are due")            \
  X(kMessageSend, "message_send", "orchestrator", "message at the SMTP server or receiver")      \
  X(kMessageResult, "message_result", "orchestrator", "result of a delivery")                    \
  X(kRefundAttempt, "refund_attempt", "payment", "attempt that is about to be sent")             \
  X(kProviderRefund, "provider_refund", "payment", "refund at the provider")                     \
  X(kRefundOutcome, "refund_outcome", "payment", "status of an attempt")                         \
  X(kResolution, "resolution", "payment", "operator's resolution of an unexpected capture")

namespace bookstore::crash {

enum class DurableWrite : uint8_t {
#define X(enumerator, name, process, description) enumerator,
  BOOKSTORE_DURABLE_WRITES(X)
#undef X
};

// The text columns of one entry of BOOKSTORE_DURABLE_WRITES.
struct DurableWriteInfo {
  std::string_view name;
  std::string_view process;
  std::string_view description;
};
inline constexpr std::array kDurableWrites = {
#define X(enumerator, name, process, description) DurableWriteInfo{name, process, description},
    BOOKSTORE_DURABLE_WRITES(X)
#undef X
};
inline constexpr size_t kDurableWriteCount = kDurableWrites.size();

constexpr const DurableWriteInfo& info(DurableWrite write) {
  return kDurableWrites[static_cast<size_t>(write)];
}

}  // namespace bookstore::crash
