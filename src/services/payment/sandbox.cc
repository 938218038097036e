#include "payment/sandbox.h"

#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>

#include "base/ids.h"
#include "base/status.h"
#include "payment/sandbox_rules.h"

namespace bookstore::payment {
namespace {

// Returns the decline code of an injected decline at `step`.
std::string_view refusal_at(std::string_view step) {
  if (step == "authorise") return "do_not_honor";
  return step == "capture" ? "expired_authorisation" : "void_not_possible";
}

// Database timeout of a faulted request. It is independent of the caller's deadline, because a
// delayed request must still take effect.
constexpr base::DurationMs kEffectMs = 1'000;

void pass(base::DurationMs delay_ms, base::Deadline deadline, const base::Clock& clock) {
  std::this_thread::sleep_for(
      std::chrono::milliseconds(std::min(delay_ms, deadline.remaining_ms(clock))));
}

// Returns the authorisation key of the same order as `key`; faults are stored under it. The keys of
// one order differ only after the last colon.
std::string authorisation_of(const std::string& key) {
  const size_t colon = key.rfind(':');
  return colon == std::string::npos ? key : key.substr(0, colon) + ":authorise";
}

absl::Status no_answer() {
  return absl::DeadlineExceededError("sandbox: request timed out");
}

}  // namespace

absl::StatusOr<ProviderAnswer> SandboxProvider::perform(SandboxCall call, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const SandboxDone done, ledger_.run(call, deadline));
  if (!done.armed) return done.answer;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto fault,
                             faults_.meet(call.authorisation, call.step, deadline));
  call.whatever_fault = true;
  if (fault) return misbehave(*fault, std::move(call), deadline);
  // A concurrent call has consumed the fault.
  BOOKSTORE_ASSIGN_OR_RETURN(const SandboxDone again, ledger_.run(call, deadline));
  return again.answer;
}

absl::StatusOr<ProviderAnswer> SandboxProvider::misbehave(const MetFault& fault, SandboxCall call,
                                                          base::Deadline deadline) {
  const base::Clock& clock = pool_.clock();
  if (fault.mischief == Mischief::kRefused) call.verdict = refusal_at(call.step);
  if (fault.mischief == Mischief::kOtherAmount) {
    call.verdict = "";
    call.amount.minor += 1;
  }
  const bool lost = fault.mischief == Mischief::kLostBefore || fault.mischief == Mischief::kSilent;
  const bool waits_first = lost || fault.mischief == Mischief::kSlow;
  if (waits_first) pass(fault.delay_ms, deadline, clock);
  if (lost) return no_answer();
  const auto effect_by = base::Deadline::after(clock, kEffectMs);
  if (fault.mischief == Mischief::kTwice) {
    BOOKSTORE_RETURN_IF_ERROR(ledger_.run(call, effect_by).status());
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const SandboxDone done, ledger_.run(call, effect_by));
  if (!waits_first) pass(fault.delay_ms, deadline, clock);
  if (fault.mischief == Mischief::kLostAfter || deadline.passed(clock)) return no_answer();
  return done.answer;
}

absl::StatusOr<TokeniseAnswer> SandboxProvider::tokenise(const Card& card, std::string_view cvc,
                                                         base::Deadline deadline) {
  const base::Clock& clock = pool_.clock();
  if (deadline.passed(clock)) return absl::DeadlineExceededError("sandbox: deadline expired before tokenise");
  return judge_card(card, cvc, clock.wall_ms(), base::make_ulid(clock, random_));
}

absl::StatusOr<ProviderAnswer> SandboxProvider::authorise(const std::string& provider_token,
                                                          const base::Money& amount,
                                                          const std::string& key,
                                                          base::Deadline deadline) {
  if (const auto faults = faults_of(provider_token); !faults.empty()) {
    BOOKSTORE_RETURN_IF_ERROR(faults_.arm(key, faults, deadline));
  }
  return perform({.step = "authorise",
                  .key = key,
                  .authorisation = key,
                  .amount = amount,
                  .verdict = judge_token(provider_token)},
                 deadline);
}

absl::StatusOr<ProviderAnswer> SandboxProvider::capture(const std::string& authorisation,
                                                        const base::Money& amount,
                                                        const std::string& key,
                                                        base::Deadline deadline) {
  return perform({.step = "capture", .key = key, .authorisation = authorisation, .amount = amount},
                 deadline);
}

absl::StatusOr<ProviderAnswer> SandboxProvider::void_authorisation(const std::string& authorisation,
                                                                   const std::string& key,
                                                                   base::Deadline deadline) {
  return perform({.step = "void", .key = key, .authorisation = authorisation}, deadline);
}

absl::StatusOr<ProviderAnswer> SandboxProvider::lookup(const std::string& key,
                                                       base::Deadline deadline) {
  return perform({.step = "lookup", .key = key, .authorisation = authorisation_of(key)}, deadline);
}

absl::StatusOr<ProviderAnswer> SandboxProvider::cancel(const std::string& key,
                                                       base::Deadline deadline) {
  return perform({.step = "cancel", .key = key, .authorisation = key}, deadline);
}

}  // namespace bookstore::payment
