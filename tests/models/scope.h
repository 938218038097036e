#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace bookstore::models {

inline constexpr int kOrdersMax = 3;   // Maximum number of order rows.
inline constexpr int kWorkers = 2;     // Orchestrators; each runs one session at a time.
inline constexpr int kLeadersMax = 3;  // Maximum number of terms.

// Each mutant breaks one rule that the design or the code relies on. Mutants are implemented in the
// model's adapters around the production functions, never in production code.
enum class Mutant : uint8_t {
  kNone,
  kNoFence,
  kFenceLostOnRestart,
  kTermUsedTwice,
  kAbortLeavesNoRow,
  kPrepareAfterAbort,
  kSecondDecideWins,
  kRespondBeforeOutcome,
  kRetireBeforeProjection,
  kAcceptedBeforeCommit,
  kReviewSkipped,
  kPaymentOutcomeWithoutCas,
  kCommitBeforeCapture,
  kRejectedTakenOver,
  kAcceptBeforeNotStored,
  kOutcomeWithoutCas,
  kUnknownIsRejected,
  kRejectedWithoutLeader,
  kKeyFreedWhileSubmitting,
  kExpiredByOwnClock,
  kExpiredAccepted,
  kFinishedIdExpiresEarly,
  kReviewExpires,
  kApproveWithoutCas,
  kProjectionWithoutVersion,
  kProjectionLeavesTerminal,
  kPrepareBeforeBegin,
  kCancelAfterBegin,
  kCaptureBeforeDecide,
  kFinishBeforeAcknowledged,
  kOversell,
  kKeyTransferWithoutCas,
  kSupersedeWithoutCas,
  kSubmittingNotRebuilt,
  kBegunRebuiltAsQueued,
  kOldClusterNotFenced,
  kOldClusterAccepts,
  kTimeNotAdvanced,
  kIndexesRestart,
  kCommitNotRebuilt,
};

enum class Card : uint8_t { kGood, kAny };  // kAny may be declined or abandoned.

// The size of a checkout model and the number of faults of each kind. Everything else (time, client
// retries, takeovers, sweeps, log replays) is unbounded.
struct Scope {
  std::string_view name;
  std::string_view description;  // One line, printed by --list.
  int keys = 1;                  // Clients, each with one Idempotency-Key.
  int orders = 1;  // Order rows that can be created; reusing a freed key creates another.
  int workers = 2;
  int stock = 1;
  int executing_capacity = 2;
  int queue_capacity = 2;
  Card card = Card::kGood;
  bool capture_declines = false;
  bool outcome_review = false;
  bool outcome_rejections = false;  // Checkers may reject the order or be unavailable.
  bool corrections = false;  // A client may resubmit a corrected request, from two tabs at once.
  bool operators = false;    // An operator may cancel, abort, resume or fail orders.
  bool time_passes = true;
  // Participants respond immediately, with no other transition in between. Only the executor
  // observes them, so this omits only a leader crash during a call, which the scope `leaders`
  // covers.
  bool synchronous_calls = false;
  int terms = 1;
  bool stale_leader = false;  // A deposed leader may keep running instead of crashing.
  // Fault limits; 255 means unbounded.
  int orchestrator_crashes = 0;
  int payment_crashes = 0;
  int lost_submits = 0;  // Submits without a response; each may still arrive repeatedly.
  int lost_calls = 0;    // Participant calls without a response; each may also arrive repeatedly.
  int provider_timeouts = 0;  // Provider calls that time out; each may still take effect.
  int lost_logs = 0;          // New clusters built from the order rows; each needs an unused term.
  Mutant mutant = Mutant::kNone;
};

}  // namespace bookstore::models
