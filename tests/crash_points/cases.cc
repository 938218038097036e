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

std::vector<WriteCoverage> write_coverage() {
  // The last two scenarios differ from the others only in their use of the idempotency key.
  const std::vector<Scenario> all(kScenarios.begin(), kScenarios.end() - 2);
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
      {DurableWrite::kAuthoriseIntent, authorised},
      {DurableWrite::kAuthorise, authorised},
      {DurableWrite::kAuthorised, authorised},
      {DurableWrite::kDecideEntry, executed},
      {DurableWrite::kCaptureIntent, {kCompleted, kApproved, kCaptureDeclined}},
      {DurableWrite::kCapture, {kCompleted, kApproved, kCaptureDeclined}},
      {DurableWrite::kCaptured, {kCompleted, kApproved, kCaptureDeclined}},
      {DurableWrite::kConsume, captured},
      {DurableWrite::kNeedsAttentionEntry, {kCaptureDeclined}},
      {DurableWrite::kResumeEntry, {kCaptureDeclined}},
      {DurableWrite::kFailEntry, {kCaptureDeclined}},
      {DurableWrite::kVoidIntent, {kAborted, kCaptureDeclined}},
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
  for (const WriteCoverage& coverage : write_coverage()) {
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
