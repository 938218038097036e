#include "failure_policy/failure_policy.h"

namespace bookstore::failure_policy {

CallPolicy FailurePolicy::for_target(const Target& target) const {
  const auto found = calls.find(target);
  CallPolicy policy = found == calls.end() ? CallPolicy() : found->second;
  // An open breaker would block Raft messages for longer than an election takes.
  if (target.second == TrafficClass::kConsensus)
    policy.breaker.mode = resilience::CircuitBreaker::Mode::kObserving;
  return policy;
}

ActivePolicy::ActivePolicy(FailurePolicy policy)
    : policy_(std::make_shared<const FailurePolicy>(std::move(policy))) {}

ActivePolicy& ActivePolicy::of_process() {
  static ActivePolicy policy;
  return policy;
}

std::shared_ptr<const FailurePolicy> ActivePolicy::current() const {
  const std::lock_guard lock(mutex_);
  return policy_;
}

void ActivePolicy::use(FailurePolicy policy) {
  auto next = std::make_shared<const FailurePolicy>(std::move(policy));
  const std::lock_guard lock(mutex_);
  policy_ = std::move(next);
  load_error_.clear();
  ++version_;
}

void ActivePolicy::set_load_error(std::string error) {
  const std::lock_guard lock(mutex_);
  load_error_ = std::move(error);
}

std::string ActivePolicy::load_error() const {
  const std::lock_guard lock(mutex_);
  return load_error_;
}

void ActivePolicy::set_override(const Target& target, Mode mode) {
  if (mode == Mode::kAutomatic) return clear_override(target);
  const std::lock_guard lock(mutex_);
  overrides_[target] = mode;
  ++version_;
}

void ActivePolicy::clear_override(const Target& target) {
  const std::lock_guard lock(mutex_);
  overrides_.erase(target);
  ++version_;
}

std::map<ActivePolicy::Target, ActivePolicy::Mode> ActivePolicy::overrides() const {
  const std::lock_guard lock(mutex_);
  return overrides_;
}

CallPolicy ActivePolicy::for_target(const Target& target) const {
  const std::lock_guard lock(mutex_);
  CallPolicy policy = policy_->for_target(target);
  if (const auto forced = overrides_.find(target); forced != overrides_.end())
    policy.breaker.mode = forced->second;
  return policy;
}

}  // namespace bookstore::failure_policy
