#include "rpc/load_balancer.h"

#include <algorithm>

#include "absl/container/inlined_vector.h"
#include "base/backoff.h"

namespace bookstore::rpc {

size_t choose(std::span<const Candidate> candidates, std::optional<size_t> avoid,
              base::Random& random) {
  if (candidates.size() == 1) return 0;
  Availability best = Availability::kDisconnected;
  for (const Candidate& candidate : candidates) {
    if (candidate.would_admit) best = std::max(best, candidate.availability);
  }
  absl::InlinedVector<size_t, 8> eligible;
  for (size_t index = 0; index < candidates.size(); ++index) {
    const Candidate& candidate = candidates[index];
    if (candidate.would_admit && candidate.availability == best && index != avoid)
      eligible.push_back(index);
  }
  if (eligible.empty()) {
    if (avoid && candidates[*avoid].would_admit) return *avoid;
    return random.below(candidates.size());
  }
  const size_t first = random.below(eligible.size());
  if (eligible.size() == 1) return eligible[first];
  const size_t second = (first + 1 + random.below(eligible.size() - 1)) % eligible.size();
  const bool second_has_less =
      candidates[eligible[second]].in_flight < candidates[eligible[first]].in_flight;
  return eligible[second_has_less ? second : first];
}

void Ejection::call_failed(base::SteadyMs now_ms) {
  constexpr base::Backoff kEjectionBackoff{.initial_ms = 500, .max_ms = 8'000};
  const std::lock_guard lock(mutex_);
  if (!check_at_ms_) check_at_ms_ = now_ms + kEjectionBackoff.delay_ms(ejections_++);
}

void Ejection::call_succeeded() {
  const std::lock_guard lock(mutex_);
  check_at_ms_.reset();
  ejections_ = 0;
}

bool Ejection::start_check(base::SteadyMs now_ms) {
  const std::lock_guard lock(mutex_);
  if (!check_at_ms_ || now_ms < *check_at_ms_) return false;
  check_at_ms_ = now_ms + kCheckIntervalMs;
  return true;
}

void Ejection::check_succeeded() {
  const std::lock_guard lock(mutex_);
  check_at_ms_.reset();
}

bool Ejection::ejected() const {
  const std::lock_guard lock(mutex_);
  return check_at_ms_.has_value();
}

}  // namespace bookstore::rpc
