#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "crash/crash_point.h"

// The cases of the crash-points suite: every crash point, combined with every order scenario that
// reaches it.
namespace bookstore::crash_points {

// The path that an order takes, and its result, when nothing crashes.
enum class Scenario {
  kCompleted,
  kDeclined,                // The provider declines the authorisation: rejected.
  kOutOfStock,              // The book sells out before the order is executed: failed.
  kCardDeclinedAtTokenise,  // The card is declined at tokenisation: 422.
  kApproved,                // Held for review, then approved: completed.
  kRejected,                // Held for review, then declined: rejected.
  kAborted,  // Inventory is down, and an operator aborts the undecided order: failed.
  // The capture is declined twice, with an operator retry in between. The order needs attention
  // each time and is then aborted: failed.
  kCaptureDeclined,
  kNoLeader,    // The executor is down at first; a retry with the same key: completed.
  kCorrected,   // The card is declined; another card with the same key: completed.
  kSuperseded,  // The orchestrator crashes; a different body with the same key: completed.

  // These scenarios pay with a payment method instead of a raw card.
  kMethodCompleted,        // Authorised at once: completed.
  kMethodVoucher,          // The same, with the only use of a voucher.
  kMethodCaptureDeclined,  // As kCaptureDeclined, but the hold has expired: failed.
  kChallengePassed,        // The shopper passes the challenge: completed.
  kChallengeFailed,        // The shopper fails the challenge: rejected.
  kChallengeAbandoned,     // The challenge is still open at `pay_until`: rejected.
  kChallengeCanceled,      // The shopper cancels during the challenge: rejected.

  // These scenarios complete, and also check refunds and messages (after_payment.h).
  kReturned,       // Shipped, withdrawn and refunded. Pays with a raw card.
  kRefundRetried,  // Canceled by the buyer; the refund fails later and is retried.
  kResolved,       // The provider captures too much, and an operator resolves the order.
};
// Returns the scenarios from `first` to `last`, inclusive.
std::vector<Scenario> scenarios(Scenario first = Scenario::kCompleted,
                                Scenario last = Scenario::kResolved);
std::string_view name_of(Scenario scenario);
// One crash point in one scenario.
struct Case {
  crash::CrashPoint point;
  Scenario scenario;
  std::vector<crash::CrashPoint>
      prerequisites;  // Earlier crashes that are needed to reach `point`.

  std::string name() const;  // For example "claim.before/completed".
  std::string plan() const;  // The contents of the plan file for crash::CrashInjector.
};

// Returns true for the clean-up writes, which this suite skips: they do not affect the result of an
// order and they need all checkers. tests/clean_up covers them.
constexpr bool is_clean_up_write(crash::DurableWrite write) {
  using enum crash::DurableWrite;
  return write == kCleanUpClaim || write == kFinalClock || write == kCleanedUp;
}

// Returns all cases.
std::vector<Case> all_cases();

// Returns the cases that the environment selects. BOOKSTORE_CRASH_ONLY is a comma-separated list of
// POINT or POINT/SCENARIO. Otherwise, BOOKSTORE_SLICE=SEED selects a small sample. By default all
// cases run.
std::vector<Case> chosen_cases();
// Returns true if neither environment variable is set.
bool is_full_run();
// Returns up to `count` cases, chosen by `seed` and spread evenly over the processes.
std::vector<Case> slice(const std::vector<Case>& cases, std::string_view seed, size_t count);

}  // namespace bookstore::crash_points
