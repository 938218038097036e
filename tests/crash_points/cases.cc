#include "cases.h"

#include <algorithm>
#include <cstdlib>
#include <map>

#include "base/random.h"

namespace bookstore::crash_points {
namespace {

using crash::CrashPoint;
using crash::CrashSide;
using crash::DurableWrite;
using enum Scenario;

constexpr size_t kSliceCases = 14;

// The scenarios that reach a write. For a write that occurs only during recovery, `prerequisites`
// lists the crashes that must come first.
struct WriteCoverage {
  DurableWrite write;
  std::vector<Scenario> scenarios;
  std::vector<CrashPoint> prerequisites = {};
};

std::vector<Scenario> operator+(std::vector<Scenario> first, const std::vector<Scenario>& second) {
  first.insert(first.end(), second.begin(), second.end());
  return first;
}

// Scenarios that are equal up to a write and recover from it in the same way are represented by one
// of them. A raw card differs from a payment method only until the outcome.
std::vector<WriteCoverage> checkout_coverage() {
  // kCorrected and kSuperseded differ from the others only in their use of the idempotency key.
  const auto all = scenarios(kCompleted, kNoLeader) + scenarios(kMethodCompleted, kMethodVoucher);
  const std::vector authorised = {kCompleted, kApproved, kCaptureDeclined, kChallengePassed};
  const auto confirmed = authorised + std::vector{kDeclined};
  const CrashPoint claimed{DurableWrite::kClaim, CrashSide::kAfter};
  return {
      {DurableWrite::kClaim, all},
      {DurableWrite::kRetake, all, {claimed}},
      {DurableWrite::kVault, all},
      {DurableWrite::kOutcome, all},
      {DurableWrite::kKeyTransfer, {kCorrected}},
      {DurableWrite::kKeyTransfer, {kSuperseded}, {claimed}},
      {DurableWrite::kPaymentLease, {kChallengePassed, kChallengeAbandoned}},
      {DurableWrite::kPreparing, confirmed},
      {DurableWrite::kCreatePaymentIntent, confirmed},
      {DurableWrite::kPaymentIntentId, confirmed},
      {DurableWrite::kConfirm, confirmed},
      {DurableWrite::kPaymentDue, {kChallengePassed, kChallengeFailed}},
      {DurableWrite::kAuthorised, authorised},
      {DurableWrite::kPaymentOutcome, std::vector{kDeclined, kOutOfStock, kApproved, kRejected} +
                                          scenarios(kMethodCompleted, kChallengeCanceled)},
      {DurableWrite::kReview, {kApproved, kRejected}},
  };
}

std::vector<WriteCoverage> execution_coverage() {
  const std::vector executed = {kCompleted, kOutOfStock, kApproved, kAborted, kCaptureDeclined};
  const std::vector not_captured = {kCaptureDeclined, kMethodCaptureDeclined};
  const auto prepared = not_captured + std::vector{kCompleted, kApproved};
  const auto aborted = not_captured + std::vector{kAborted};
  const auto swept = std::vector{kDeclined, kRejected, kOutOfStock} +
                     scenarios(kChallengeFailed, kChallengeCanceled);
  const CrashPoint authorised{DurableWrite::kPaymentOutcome, CrashSide::kAfter};
  const CrashPoint logged{DurableWrite::kSubmitEntry, CrashSide::kAfter};
  return {
      {DurableWrite::kSubmit, executed + std::vector{kNoLeader}},
      {DurableWrite::kTakeOver,
       {kCompleted, kOutOfStock, kAborted, kCaptureDeclined, kNoLeader},
       {authorised}},
      {DurableWrite::kSubmitEntry, executed + std::vector{kNoLeader}},
      // After the request's own Submit, only the projection updates the row (ADR 9).
      {DurableWrite::kAccept, {kApproved}},
      {DurableWrite::kAccept, {kCompleted}, {authorised}},
      {DurableWrite::kBeginEntry, executed},
      {DurableWrite::kHold, {kCompleted, kOutOfStock, kApproved, kCaptureDeclined}},
      {DurableWrite::kVote, prepared},
      {DurableWrite::kDecideEntry, executed},
      {DurableWrite::kCommitting, prepared},
      {DurableWrite::kCapture, prepared},
      {DurableWrite::kCaptured, prepared},
      {DurableWrite::kConsume, {kCompleted, kApproved}},
      {DurableWrite::kNeedsAttentionEntry, not_captured},
      {DurableWrite::kResumeEntry, not_captured},
      {DurableWrite::kFailEntry, not_captured},
      {DurableWrite::kAborting, aborted},
      {DurableWrite::kSweep, swept},
      {DurableWrite::kCancel, aborted + swept},
      {DurableWrite::kVoided, aborted + swept},
      {DurableWrite::kRelease, aborted},
      {DurableWrite::kFinishEntry, executed},
      {DurableWrite::kProjection, executed},
      {DurableWrite::kRetireEntry, executed},
      {DurableWrite::kVaultSweep, executed + std::vector{kDeclined}},
      {DurableWrite::kTimeEntry, {kCompleted}},
      {DurableWrite::kLeadEntry, executed, {logged}},
  };
}

std::vector<WriteCoverage> after_payment_coverage() {
  const std::vector<Scenario> refunded = {kReturned, kRefundRetried};
  return {
      {DurableWrite::kShipment, {kReturned}},      {DurableWrite::kTracking, {kReturned}},
      {DurableWrite::kShipmentVoid, {kReturned}},  {DurableWrite::kRecipient, {kReturned}},
      {DurableWrite::kWithdrawal, {kReturned}},    {DurableWrite::kRefund, refunded},
      {DurableWrite::kRefundLease, refunded},      {DurableWrite::kRefundAttempt, refunded},
      {DurableWrite::kProviderRefund, refunded},   {DurableWrite::kRefundOutcome, refunded},
      {DurableWrite::kRefundStatus, refunded},     {DurableWrite::kRefundAction, {kRefundRetried}},
      {DurableWrite::kResolution, {kResolved}},    {DurableWrite::kDispatch, {kReturned}},
      {DurableWrite::kMessageLease, {kReturned}},  {DurableWrite::kMessageSend, {kReturned}},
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
    if (name == test_case.name() || name == crash::name_of(test_case.point)) return true;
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
  return crash::name_of(point) + "/" + std::string(name_of(scenario));
}

std::string Case::plan() const {
  std::string text = "# " + name() + "\n";
  for (const CrashPoint first : prerequisites) text += crash::name_of(first) + "\n";
  return text + crash::name_of(point) + "\n";
}

std::vector<Case> all_cases() {
  std::vector<Case> cases;
  std::vector<WriteCoverage> writes = checkout_coverage();
  std::ranges::copy(execution_coverage(), std::back_inserter(writes));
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
