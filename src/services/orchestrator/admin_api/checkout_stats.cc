#include "orchestrator/admin_api/checkout_stats.h"

#include <algorithm>
#include <utility>

namespace bookstore::orchestrator {
namespace {

constexpr size_t kTimesMax = 10'000;  // More samples would not improve the percentiles.

std::optional<base::DurationMs> at_share(std::vector<base::DurationMs>& times_ms, size_t percent) {
  if (times_ms.empty()) return std::nullopt;
  const auto nth = times_ms.begin() + static_cast<ptrdiff_t>((times_ms.size() - 1) * percent / 100);
  std::nth_element(times_ms.begin(), nth, times_ms.end());
  return *nth;
}

}  // namespace

AnswerMeter::Done AnswerMeter::counted(Done done) {
  return [this, began_ms = clock_.steady_ms(), done = std::move(done)](checkout::Answer answer) {
    count(answer.status, clock_.steady_ms() - began_ms);
    done(std::move(answer));
  };
}

void AnswerMeter::count(int status, base::DurationMs ms) {
  const std::lock_guard lock(mutex_);
  if (status == 429 || status == 503) ++refused_;
  if (status != 202) return;
  ++accepted_;
  if (times_ms_.size() < kTimesMax) times_ms_.push_back(ms);
}

AnswerMeter::Count AnswerMeter::take() {
  const std::lock_guard lock(mutex_);
  const base::SteadyMs now_ms = clock_.steady_ms();
  const Count count{.over_ms = now_ms - std::exchange(since_ms_, now_ms),
                    .accepted = std::exchange(accepted_, 0),
                    .refused = std::exchange(refused_, 0),
                    .median_ms = at_share(times_ms_, 50),
                    .p99_ms = at_share(times_ms_, 99)};
  times_ms_.clear();
  return count;
}

}  // namespace bookstore::orchestrator
