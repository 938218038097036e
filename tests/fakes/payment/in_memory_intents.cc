#include "tests/fakes/payment/in_memory_intents.h"

#include <algorithm>

#include "payment/intents/intent_operations.h"

namespace bookstore::payment {

absl::StatusOr<std::optional<PaymentMethod>> InMemoryIntents::read_payment_method(
    const std::string& id, IntentCall) {
  return sandbox_payment_method(id, base::SystemClock().wall_ms());
}

absl::StatusOr<IntentResponse> InMemoryIntents::create_intent(const NewPaymentIntent& intent,
                                                              const std::string& key, IntentCall) {
  const std::lock_guard lock(mutex_);
  const std::string request = describe_creation(intent);
  const auto [stored, is_new] = responses_.try_emplace(key, StoredResponse{request, {}});
  IntentResponse& response = stored->second.response;
  if (!is_new) return stored->second.request == request ? response : reused_key_response();
  response = create_sandbox_intent(intent, "pi_" + std::to_string(entries_.size()));
  if (response.kind != IntentResponse::Kind::kOk) return response;
  positions_[response.intent.id] = entries_.size();
  entries_.push_back({intent, response.intent});
  return response;
}

absl::StatusOr<PaymentIntent> InMemoryIntents::read_intent(const std::string& id, IntentCall) {
  const std::lock_guard lock(mutex_);
  if (const PaymentIntent* intent = find(id)) return *intent;
  return absl::NotFoundError("no such intent");
}

absl::StatusOr<IntentResponse> InMemoryIntents::send(IntentRequest request, const std::string& id,
                                                     const std::string& key) {
  const std::lock_guard lock(mutex_);
  PaymentIntent* const intent = find(id);
  if (intent == nullptr) return absl::NotFoundError("no such intent");
  const std::string text = std::to_string(static_cast<int>(request)) + " " + id;
  const auto [stored, is_new] = responses_.try_emplace(key, StoredResponse{text, {}});
  if (is_new) stored->second.response = apply_sandbox_request(request, *intent);
  if (is_new && stored->second.response.intent.status == IntentStatus::kRequiresCapture)
    holds_.emplace(entries_[positions_[id]].request.order_id, positions_[id]);
  return stored->second.request == text ? stored->second.response : reused_key_response();
}

absl::Status InMemoryIntents::complete_challenge(const std::string& id, bool passed, IntentCall) {
  const std::lock_guard lock(mutex_);
  PaymentIntent* const intent = find(id);
  if (intent == nullptr) return absl::NotFoundError("no such intent");
  apply_sandbox_request(passed ? IntentRequest::kPassChallenge : IntentRequest::kFailChallenge,
                        *intent);
  return absl::OkStatus();
}

absl::StatusOr<std::vector<ProviderOperation>> InMemoryIntents::newest_operations(
    size_t limit, base::Deadline deadline) {
  std::vector<ProviderOperation> operations = list_operations("", limit, deadline)->operations;
  std::ranges::reverse(operations);
  operations.resize(std::min(limit, operations.size()));
  return operations;
}

absl::StatusOr<ProviderOperationPage> InMemoryIntents::list_operations(const std::string&, size_t,
                                                                       base::Deadline) {
  const std::lock_guard lock(mutex_);
  ProviderOperationPage page;
  for (const auto& [request, intent] : entries_) {
    for (auto& operation : operations_of(intent, request.order_id, request.key_hash, 0))
      page.operations.push_back(std::move(operation));
  }
  return page;
}

PaymentIntent* InMemoryIntents::intent_of(const std::string& order_id) {
  const std::lock_guard lock(mutex_);
  for (auto entry = entries_.rbegin(); entry != entries_.rend(); ++entry) {
    if (entry->request.order_id == order_id) return &entry->intent;
  }
  return nullptr;
}

void InMemoryIntents::expire_keys() {
  const std::lock_guard lock(mutex_);
  responses_.clear();
}

InMemoryIntents::Effects InMemoryIntents::effects_of(const std::string& order_id) const {
  const std::lock_guard lock(mutex_);
  Effects effects;
  for (auto [hold, end] = holds_.equal_range(order_id); hold != end; ++hold) {
    const IntentStatus status = entries_[hold->second].intent.status;
    ++effects.authorised;
    effects.captured += status == IntentStatus::kSucceeded ? 1 : 0;
    effects.voided += status == IntentStatus::kCanceled ? 1 : 0;
  }
  return effects;
}

PaymentIntent* InMemoryIntents::find(const std::string& id) {
  const auto found = positions_.find(id);
  return found == positions_.end() ? nullptr : &entries_[found->second].intent;
}

}  // namespace bookstore::payment
