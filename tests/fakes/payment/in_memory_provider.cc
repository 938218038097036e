#include "tests/fakes/payment/in_memory_provider.h"

#include <algorithm>

#include "absl/status/status.h"
#include "payment/sandbox_rules.h"

namespace bookstore::payment {
namespace {

bool has_fault(const std::string& provider_token, std::string_view step, std::string_view kind) {
  const auto faults = faults_of(provider_token);
  return std::any_of(faults.begin(), faults.end(),
                     [&](const Fault& fault) { return fault.step == step && fault.kind == kind; });
}

std::string order_of(const std::string& key) {
  return key.substr(0, key.rfind(':'));
}

}  // namespace

absl::StatusOr<TokeniseResponse> InMemoryProvider::tokenise(const Card&, std::string_view,
                                                            base::Deadline) {
  return absl::UnimplementedError("InMemoryProvider does not implement tokenise");
}

absl::StatusOr<ProviderResponse> InMemoryProvider::authorise(const std::string& provider_token,
                                                             const base::Money& amount,
                                                             const std::string& key,
                                                             const std::string&, base::Deadline) {
  if (!outage_ended_ && has_fault(provider_token, "any", "silent")) {
    return absl::DeadlineExceededError("the provider timed out");
  }
  const auto [operation, inserted] = operations_.try_emplace(key);
  if (inserted) {
    const std::string decline_code = authorisation_decline_code(provider_token);
    const Outcome outcome = decline_code.empty() ? Outcome::kApproved : Outcome::kDeclined;
    operation->second = {outcome, decline_code, amount, false, provider_token};
    if (decline_code.empty()) ++effects_[order_of(key)].authorised;
  }
  ProviderResponse response = response_for(key);
  if (operation->second.closed) response.outcome = Outcome::kClosed;
  return response;
}

absl::StatusOr<ProviderResponse> InMemoryProvider::capture(const std::string& authorisation,
                                                           const base::Money& amount,
                                                           const std::string& key, base::Deadline) {
  return capture_or_void(authorisation, amount, key, &Effects::captured);
}

absl::StatusOr<ProviderResponse> InMemoryProvider::void_authorisation(
    const std::string& authorisation, const std::string& key, base::Deadline) {
  return capture_or_void(authorisation, {}, key, &Effects::voided);
}

absl::StatusOr<ProviderResponse> InMemoryProvider::lookup(const std::string& key, base::Deadline) {
  return response_for(key);
}

absl::StatusOr<ProviderResponse> InMemoryProvider::cancel(const std::string& key, base::Deadline) {
  const auto [operation, inserted] = operations_.try_emplace(key);
  if (inserted) operation->second.outcome = Outcome::kClosed;
  operation->second.closed = true;
  return response_for(key);
}

ProviderResponse InMemoryProvider::response_for(const std::string& key) const {
  const auto found = operations_.find(key);
  if (found == operations_.end()) return {};
  return {found->second.outcome, found->second.reason, found->second.amount};
}

// Captures or voids an authorisation, at most once.
ProviderResponse InMemoryProvider::capture_or_void(const std::string& authorisation,
                                                   const base::Money& amount,
                                                   const std::string& key, int Effects::*effect) {
  if (operations_.contains(key)) return response_for(key);
  const bool captures = effect == &Effects::captured;
  const auto authorised = operations_.find(authorisation);
  std::string decline_code;
  if (authorised == operations_.end() || authorised->second.outcome != Outcome::kApproved) {
    decline_code = "not_authorised";
  } else if (captures && has_fault(authorised->second.provider_token, "capture", "refused")) {
    decline_code = "expired_authorisation";
  } else if (captures && authorised->second.closed) {
    decline_code = "authorisation_closed";
  } else if (ended_[authorisation]) {
    decline_code = "already_ended";
  } else {
    ended_[authorisation] = true;
    ++(effects_[order_of(key)].*effect);
  }
  const Outcome outcome = decline_code.empty() ? Outcome::kApproved : Outcome::kDeclined;
  operations_[key] = {outcome, decline_code, amount, false, ""};
  return response_for(key);
}

InMemoryProvider::Effects InMemoryProvider::effects_of(const std::string& order_id) const {
  const auto found = effects_.find(order_id);
  return found == effects_.end() ? Effects{} : found->second;
}

}  // namespace bookstore::payment
