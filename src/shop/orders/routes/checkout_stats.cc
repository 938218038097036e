#include "orders/routes/checkout_stats.h"

#include <algorithm>
#include <utility>

namespace bookstore::order_routes {
namespace {

constexpr size_t kSamplesMax = 10'000;  // More samples would not improve the percentiles.

std::optional<base::DurationMs> percentile(std::vector<base::DurationMs>& latencies_ms,
                                           size_t percent) {
  if (latencies_ms.empty()) return std::nullopt;
  const auto nth =
      latencies_ms.begin() + static_cast<ptrdiff_t>((latencies_ms.size() - 1) * percent / 100);
  std::nth_element(latencies_ms.begin(), nth, latencies_ms.end());
  return *nth;
}

}  // namespace

CheckoutStats::Done CheckoutStats::wrap(Done done) {
  return
      [this, start_ms = clock_.steady_ms(), done = std::move(done)](checkout::Response response) {
        record(response.status, clock_.steady_ms() - start_ms);
        done(std::move(response));
      };
}

void CheckoutStats::record(int status, base::DurationMs ms) {
  const std::lock_guard lock(mutex_);
  if (status == 429 || status == 503) ++rejected_;
  if (status != 202) return;
  ++accepted_;
  if (latencies_ms_.size() < kSamplesMax) latencies_ms_.push_back(ms);
}

CheckoutStats::Snapshot CheckoutStats::take_snapshot() {
  const std::lock_guard lock(mutex_);
  const base::SteadyMs now_ms = clock_.steady_ms();
  const Snapshot snapshot{.window_ms = now_ms - std::exchange(since_ms_, now_ms),
                          .accepted = std::exchange(accepted_, 0),
                          .rejected = std::exchange(rejected_, 0),
                          .median_ms = percentile(latencies_ms_, 50),
                          .p99_ms = percentile(latencies_ms_, 99)};
  latencies_ms_.clear();
  return snapshot;
}

}  // namespace bookstore::order_routes
