#include "cases.h"

#include <algorithm>
#include <cstdlib>
#include <map>

#include "base/random.h"

namespace bookstore::crash_points {
namespace {

using base::CrashPoint;
using base::CrashSide;
using base::DurableWrite;
using enum Scenario;

constexpr size_t kSliceCases = 14;

// The scenarios that reach a write. For a write that occurs only during recovery, `prerequisites`
// lists the crashes that must come first.
struct WriteCoverage {
  DurableWrite write;
  std::vector<Scenario> scenarios;
  std::vector<CrashPoint> prerequisites = {};
};

std::vector<WriteCoverage> raw_card_coverage() {
  // kCorrected and kSuperseded differ from the others only in their use of the idempotency key.
  const std::vector<Scenario> all = scenarios(kCompleted, kNoLeader);
  const std::vector<Scenario> captured = {kCompleted, kApproved};
  const std::vector<Scenario> authorised = {kCompleted, kApproved, kDeclined, kCaptureDeclined};
  const std::vector<Scenario> executed = {kCompleted, kDeclined, kOutOfStock,
                                          kApproved,  kAborted,  kCaptureDeclined};
  std::vector<Scenario> submitted = executed;
  submitted.push_back(kNoLeader);
  const std::vector<Scenario> decided_at_once = {kCompleted, kDeclined,        kOutOfStock,
                                                 kAborted,   kCaptureDeclined, kNoLeader};
  const CrashPoint claimed{DurableWrite::kClaim, CrashSide::kAfter};
  const CrashPoint concluded{DurableWrite::kOutcome, CrashSide::kAfter};
  const CrashPoint logged{DurableWrite::kSubmitEntry, CrashSide::kAfter};
  return {
      {DurableWrite::kClaim, all},
      {DurableWrite::kRetake, all, {claimed}},
      {DurableWrite::kVault, all},
      {DurableWrite::kVaultSweep, executed},
      {DurableWrite::kOutcome, all},
      {DurableWrite::kKeyTransfer, {kNoLeader, kCorrected}},
      {DurableWrite::kKeyTransfer, {kSuperseded}, {claimed}},
      {DurableWrite::kGiveUp, {kNoLeader}},
      {DurableWrite::kReview, {kApproved, kRejected}},
      {DurableWrite::kSubmit, submitted},
      {DurableWrite::kTakeOver, decided_at_once, {concluded}},
      {DurableWrite::kSubmitEntry, submitted},
      // The order row is normally updated by projection from the log. Only an approval and the
      // sweep write it directly (ADR 9), and in this suite the shopper retries before the sweep
      // runs.
      {DurableWrite::kAccept, {kApproved}},
      {DurableWrite::kBeginEntry, executed},
      {DurableWrite::kHold, {kCompleted, kDeclined, kOutOfStock, kApproved, kCaptureDeclined}},
      {DurableWrite::kPreparing, authorised},
      {DurableWrite::kAuthorise, authorised},
      {DurableWrite::kAuthorised, authorised},
      {DurableWrite::kDecideEntry, executed},
      {DurableWrite::kCommitting, {kCompleted, kApproved, kCaptureDeclined}},
      {DurableWrite::kCapture, {kCompleted, kApproved, kCaptureDeclined}},
      {DurableWrite::kCaptured, {kCompleted, kApproved, kCaptureDeclined}},
      {DurableWrite::kConsume, captured},
      {DurableWrite::kNeedsAttentionEntry, {kCaptureDeclined}},
      {DurableWrite::kResumeEntry, {kCaptureDeclined}},
      {DurableWrite::kFailEntry, {kCaptureDeclined}},
      {DurableWrite::kAborting, {kAborted, kCaptureDeclined}},
      {DurableWrite::kCancel, {kCaptureDeclined}},
      {DurableWrite::kVoid, {kCaptureDeclined}},
      {DurableWrite::kVoided, {kCaptureDeclined}},
      {DurableWrite::kRelease, {kDeclined, kAborted, kCaptureDeclined}},
      {DurableWrite::kFinishEntry, executed},
      {DurableWrite::kProjection, executed},
      {DurableWrite::kRetireEntry, executed},
      {DurableWrite::kTimeEntry, {kCompleted}},
      {DurableWrite::kLeadEntry, executed, {logged}},
  };
}

// Scenarios that are equal up to a write and recover from it in the same way are represented by one
// of them.
std::vector<WriteCoverage> payment_method_coverage() {
  const std::vector<Scenario> claimed = {kMethodCompleted, kMethodVoucher};
  const std::vector<Scenario> confirmed = {kMethodCompleted, kMethodDeclined, kChallengePassed};
  const std::vector<Scenario> executed = {kMethodCompleted, kMethodOutOfStock};
  const std::vector<Scenario> captured = {kMethodCompleted, kMethodCaptureDeclined};
  const std::vector<Scenario> swept = {kMethodDeclined,  kMethodRejected,     kMethodOutOfStock,
                                       kChallengeFailed, kChallengeAbandoned, kChallengeCanceled};
  return {
      {DurableWrite::kClaim, claimed},
      {DurableWrite::kRetake, claimed, {{DurableWrite::kClaim, CrashSide::kAfter}}},
      {DurableWrite::kVault, claimed},
      {DurableWrite::kVaultSweep, {kMethodDeclined}},
      {DurableWrite::kOutcome, {kMethodCompleted, kMethodVoucher, kMethodApproved}},
      {DurableWrite::kPaymentLease, {kChallengePassed, kChallengeAbandoned}},
      {DurableWrite::kPreparing, confirmed},
      {DurableWrite::kCreatePaymentIntent, confirmed},
      {DurableWrite::kPaymentIntentId, confirmed},
      {DurableWrite::kConfirm, confirmed},
      {DurableWrite::kPaymentDue, {kChallengePassed, kChallengeFailed}},
      {DurableWrite::kAuthorised, {kMethodCompleted, kChallengePassed}},
      {DurableWrite::kPaymentOutcome, scenarios(kMethodCompleted, kChallengeCanceled)},
      {DurableWrite::kReview, {kMethodApproved, kMethodRejected}},
      {DurableWrite::kSubmit, {kMethodCompleted, kMethodApproved}},
      {DurableWrite::kSubmitEntry, executed},
      {DurableWrite::kAccept, {kMethodCompleted}},
      {DurableWrite::kBeginEntry, executed},
      {DurableWrite::kHold, executed},
      {DurableWrite::kDecideEntry, executed},
      {DurableWrite::kCommitting, captured},
      {DurableWrite::kCapture, captured},
      {DurableWrite::kCaptured, captured},
      {DurableWrite::kConsume, {kMethodCompleted}},
      {DurableWrite::kNeedsAttentionEntry, {kMethodCaptureDeclined}},
      {DurableWrite::kResumeEntry, {kMethodCaptureDeclined}},
      {DurableWrite::kFailEntry, {kMethodCaptureDeclined}},
      {DurableWrite::kAborting, {kMethodCaptureDeclined}},
      {DurableWrite::kRelease, {kMethodCaptureDeclined}},
      {DurableWrite::kFinishEntry, executed},
      {DurableWrite::kProjection, executed},
      {DurableWrite::kRetireEntry, executed},
      {DurableWrite::kSweep, swept},
      {DurableWrite::kCancel, swept},
      {DurableWrite::kVoided, swept},
  };
}

std::vector<WriteCoverage> after_payment_coverage() {
  const std::vector<Scenario> refunded = {kReturned, kRefundRetried};
  return {
      {DurableWrite::kShipment, {kReturned}},
      {DurableWrite::kWithdrawal, {kReturned}},
      {DurableWrite::kRefund, refunded},
      {DurableWrite::kRefundLease, refunded},
      {DurableWrite::kRefundAttempt, refunded},
      {DurableWrite::kProviderRefund, refunded},
      {DurableWrite::kRefundOutcome, refunded},
      {DurableWrite::kRefundStatus, refunded},
      {DurableWrite::kRefundAction, {kRefundRetried}},
      {DurableWrite::kResolution, {kResolved}},
      {DurableWrite::kDispatch, {kReturned}},
      {DurableWrite::kMessageLease, {kReturned}},
      {DurableWrite::kMessageSend, {kReturned}},
      {DurableWrite::kMessageResult, {kReturned}},
  };
}

std::string environment(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

// Returns true if the comma-separated `list` contains the case ("claim.before/completed") or its
// crash point ("claim.before").
bool is_listed(const Case& test_case, std::string_view list) {
  while (!list.empty()) {
    const size_t comma = list.find(',');
    const std::string_view name = list.substr(0, comma);
    list.remove_prefix(comma == list.npos ? list.size() : comma + 1);
    if (name == test_case.name() || name == base::name_of(test_case.point)) return true;
  }
  return false;
}

}  // namespace

std::vector<Scenario> scenarios(Scenario first, Scenario last) {
  std::vector<Scenario> range;
  for (int number = static_cast<int>(first); number <= static_cast<int>(last); ++number)
    range.push_back(static_cast<Scenario>(number));
  return range;
}

std::string_view name_of(Scenario scenario) {
  switch (scenario) {
    case kCompleted:
      return "completed";
    case kDeclined:
      return "declined";
    case kOutOfStock:
      return "refused_stock";
    case kCardDeclinedAtTokenise:
      return "refused_card";
    case kApproved:
      return "approved";
    case kRejected:
      return "rejected";
    case kAborted:
      return "aborted";
    case kCaptureDeclined:
      return "given_up";
    case kNoLeader:
      return "no_leader";
    case kCorrected:
      return "corrected";
    case kSuperseded:
      return "superseded";
    case kMethodCompleted:
      return "method_completed";
    case kMethodVoucher:
      return "method_voucher";
    case kMethodDeclined:
      return "method_declined";
    case kMethodApproved:
      return "method_approved";
    case kMethodRejected:
      return "method_rejected";
    case kMethodOutOfStock:
      return "method_refused_stock";
    case kMethodCaptureDeclined:
      return "method_given_up";
    case kChallengePassed:
      return "challenge_passed";
    case kChallengeFailed:
      return "challenge_failed";
    case kChallengeAbandoned:
      return "challenge_abandoned";
    case kChallengeCanceled:
      return "challenge_canceled";
    case kReturned:
      return "returned";
    case kRefundRetried:
      return "refund_retried";
    case kResolved:
      return "resolved";
  }
  return "";
}

std::string Case::name() const {
  return base::name_of(point) + "/" + std::string(name_of(scenario));
}

std::string Case::plan() const {
  std::string text = "# " + name() + "\n";
  for (const CrashPoint first : prerequisites) text += base::name_of(first) + "\n";
  return text + base::name_of(point) + "\n";
}

std::vector<Case> all_cases() {
  std::vector<Case> cases;
  std::vector<WriteCoverage> writes = raw_card_coverage();
  std::ranges::copy(payment_method_coverage(), std::back_inserter(writes));
  std::ranges::copy(after_payment_coverage(), std::back_inserter(writes));
  for (const WriteCoverage& coverage : writes) {
    for (const CrashSide side : {CrashSide::kBefore, CrashSide::kAfter}) {
      for (const Scenario scenario : coverage.scenarios)
        cases.push_back({{coverage.write, side}, scenario, coverage.prerequisites});
    }
  }
  return cases;
}

bool is_full_run() {
  return environment("BOOKSTORE_CRASH_ONLY").empty() && environment("BOOKSTORE_SLICE").empty();
}

std::vector<Case> chosen_cases() {
  std::vector<Case> cases = all_cases();
  if (const std::string only = environment("BOOKSTORE_CRASH_ONLY"); !only.empty()) {
    std::erase_if(cases, [&](const Case& test_case) { return !is_listed(test_case, only); });
  } else if (const std::string seed = environment("BOOKSTORE_SLICE"); !seed.empty()) {
    cases = slice(cases, seed, kSliceCases);
  }
  return cases;
}

std::vector<Case> slice(const std::vector<Case>& cases, std::string_view seed, size_t count) {
  uint64_t number = 1469598103934665603u;  // FNV-1a; the hash quality does not matter.
  for (const char c : seed) number = (number ^ static_cast<unsigned char>(c)) * 1099511628211u;
  base::SeededRandom random(number);
  std::map<std::string_view, std::vector<Case>> by_process;
  for (const Case& test_case : cases)
    by_process[info(test_case.point.write).process].push_back(test_case);
  std::vector<Case> chosen;
  while (chosen.size() < std::min(count, cases.size())) {
    for (auto& [process, left] : by_process) {
      if (left.empty() || chosen.size() == count) continue;
      const size_t at = random.below(left.size());
      chosen.push_back(left[at]);
      left.erase(left.begin() + static_cast<std::ptrdiff_t>(at));
    }
  }
  return chosen;
}

}  // namespace bookstore::crash_points
