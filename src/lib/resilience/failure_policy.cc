#include "resilience/failure_policy.h"

namespace bookstore::resilience {

std::string_view to_text(Work work) {
  switch (work) {
    case Work::kCheckout:
      return "checkout";
    case Work::kExecution:
      return "execution";
    case Work::kBrowse:
      return "browse";
    case Work::kBackground:
      return "background";
    case Work::kConsensus:
      return "consensus";
  }
  return "";
}

CallPolicy FailurePolicy::of(const Target& target) const {
  const auto found = calls.find(target);
  CallPolicy policy = found == calls.end() ? CallPolicy() : found->second;
  // An open breaker would block Raft messages for longer than an election takes.
  if (target.second == Work::kConsensus) policy.breaker.mode = CircuitBreaker::Mode::kObserving;
  return policy;
}

PolicyInForce::PolicyInForce(FailurePolicy policy)
    : policy_(std::make_shared<const FailurePolicy>(std::move(policy))) {}

PolicyInForce& PolicyInForce::of_process() {
  static PolicyInForce policy;
  return policy;
}

std::shared_ptr<const FailurePolicy> PolicyInForce::now() const {
  const std::lock_guard lock(mutex_);
  return policy_;
}

void PolicyInForce::use(FailurePolicy policy) {
  auto next = std::make_shared<const FailurePolicy>(std::move(policy));
  const std::lock_guard lock(mutex_);
  policy_ = std::move(next);
  complaint_.clear();
  ++version_;
}

void PolicyInForce::refuse(std::string why) {
  const std::lock_guard lock(mutex_);
  complaint_ = std::move(why);
}

std::string PolicyInForce::complaint() const {
  const std::lock_guard lock(mutex_);
  return complaint_;
}

void PolicyInForce::force(const Target& target, Mode mode) {
  if (mode == Mode::kAutomatic) return release(target);
  const std::lock_guard lock(mutex_);
  forced_[target] = mode;
  ++version_;
}

void PolicyInForce::release(const Target& target) {
  const std::lock_guard lock(mutex_);
  forced_.erase(target);
  ++version_;
}

std::map<PolicyInForce::Target, PolicyInForce::Mode> PolicyInForce::forced() const {
  const std::lock_guard lock(mutex_);
  return forced_;
}

CallPolicy PolicyInForce::of(const Target& target) const {
  const std::lock_guard lock(mutex_);
  CallPolicy policy = policy_->of(target);
  if (const auto forced = forced_.find(target); forced != forced_.end())
    policy.breaker.mode = forced->second;
  return policy;
}

}  // namespace bookstore::resilience
