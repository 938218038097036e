#include "tests/fakes/payment/in_memory_provider.h"

#include <algorithm>

#include "absl/status/status.h"
#include "payment/sandbox_rules.h"

namespace bookstore::payment {
namespace {

bool plays(const std::string& provider_token, std::string_view step, std::string_view kind) {
  const auto faults = faults_of(provider_token);
  return std::any_of(faults.begin(), faults.end(),
                     [&](const Fault& fault) { return fault.step == step && fault.kind == kind; });
}

std::string order_of(const std::string& key) {
  return key.substr(0, key.rfind(':'));
}

}  // namespace

absl::StatusOr<TokeniseAnswer> InMemoryProvider::tokenise(const Card&, std::string_view,
                                                          base::Deadline) {
  return absl::UnimplementedError("InMemoryProvider does not implement tokenise");
}

absl::StatusOr<ProviderAnswer> InMemoryProvider::authorise(const std::string& provider_token,
                                                           const base::Money& amount,
                                                           const std::string& key, base::Deadline) {
  if (!silence_over_ && plays(provider_token, "any", "silent")) {
    return absl::DeadlineExceededError("the provider timed out");
  }
  const auto [operation, fresh] = operations_.try_emplace(key);
  if (fresh) {
    const std::string refusal = judge_token(provider_token);
    const Outcome outcome = refusal.empty() ? Outcome::kApproved : Outcome::kDeclined;
    operation->second = {outcome, refusal, amount, false, provider_token};
    if (refusal.empty()) ++effects_[order_of(key)].authorised;
  }
  ProviderAnswer answer = said_of(key);
  if (operation->second.closed) answer.outcome = Outcome::kClosed;
  return answer;
}

absl::StatusOr<ProviderAnswer> InMemoryProvider::capture(const std::string& authorisation,
                                                         const base::Money& amount,
                                                         const std::string& key, base::Deadline) {
  return end(authorisation, amount, key, &Effects::captured);
}

absl::StatusOr<ProviderAnswer> InMemoryProvider::void_authorisation(
    const std::string& authorisation, const std::string& key, base::Deadline) {
  return end(authorisation, {}, key, &Effects::voided);
}

absl::StatusOr<ProviderAnswer> InMemoryProvider::lookup(const std::string& key, base::Deadline) {
  return said_of(key);
}

absl::StatusOr<ProviderAnswer> InMemoryProvider::cancel(const std::string& key, base::Deadline) {
  const auto [operation, fresh] = operations_.try_emplace(key);
  if (fresh) operation->second.outcome = Outcome::kClosed;
  operation->second.closed = true;
  return said_of(key);
}

ProviderAnswer InMemoryProvider::said_of(const std::string& key) const {
  const auto found = operations_.find(key);
  if (found == operations_.end()) return {};
  return {found->second.outcome, found->second.reason, found->second.amount};
}

// Captures or voids an authorisation, at most once.
ProviderAnswer InMemoryProvider::end(const std::string& authorisation, const base::Money& amount,
                                     const std::string& key, int Effects::*effect) {
  if (operations_.contains(key)) return said_of(key);
  const bool captures = effect == &Effects::captured;
  const auto authorised = operations_.find(authorisation);
  std::string refusal;
  if (authorised == operations_.end() || authorised->second.outcome != Outcome::kApproved) {
    refusal = "not_authorised";
  } else if (captures && plays(authorised->second.provider_token, "capture", "refused")) {
    refusal = "expired_authorisation";
  } else if (captures && authorised->second.closed) {
    refusal = "authorisation_closed";
  } else if (ended_[authorisation]) {
    refusal = "already_ended";
  } else {
    ended_[authorisation] = true;
    ++(effects_[order_of(key)].*effect);
  }
  const Outcome outcome = refusal.empty() ? Outcome::kApproved : Outcome::kDeclined;
  operations_[key] = {outcome, refusal, amount, false, ""};
  return said_of(key);
}

InMemoryProvider::Effects InMemoryProvider::effects_of(const std::string& order_id) const {
  const auto found = effects_.find(order_id);
  return found == effects_.end() ? Effects{} : found->second;
}

}  // namespace bookstore::payment
