#include "bench/cluster/closed_loop_load.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <latch>
#include <mutex>
#include <vector>

namespace bookstore::bench {
namespace {

using std::chrono::steady_clock;

class ClosedLoop {
 public:
  ClosedLoop(const ClosedLoopConfig& config, const CallFunction& call)
      : call_(call),
        measure_from_(steady_clock::now() + std::chrono::milliseconds(config.warm_up_ms)),
        measure_until_(measure_from_ + std::chrono::milliseconds(config.measured_ms)),
        clients_(config.clients),
        running_clients_(static_cast<std::ptrdiff_t>(config.clients)) {}

  absl::StatusOr<LoadResult> run() {
    for (size_t client = 0; client < clients_.size(); ++client) next(client);
    running_clients_.wait();
    if (!failure_.ok()) return failure_;
    std::vector<int64_t> all;
    for (const Client& client : clients_)
      all.insert(all.end(), client.latencies_us.begin(), client.latencies_us.end());
    if (all.empty()) return absl::DeadlineExceededError("no call completed during the measurement");
    const std::chrono::duration<double> measured = measure_until_ - measure_from_;
    return LoadResult{static_cast<double>(all.size()) / measured.count(), quantile_ms(all, 0.5),
                      quantile_ms(all, 0.99), responses_};
  }

 private:
  // Needs no lock because a client has only one call in flight.
  struct Client {
    steady_clock::time_point sent_at;
    std::vector<int64_t> latencies_us;
  };

  static double quantile_ms(std::vector<int64_t>& all, double fraction) {
    const auto at =
        all.begin() + static_cast<std::ptrdiff_t>(fraction * static_cast<double>(all.size() - 1));
    std::nth_element(all.begin(), at, all.end());
    return static_cast<double>(*at) / 1'000;
  }

  void next(size_t client) {
    clients_[client].sent_at = steady_clock::now();
    call_(client, [this, client](const absl::Status& status) { on_response(client, status); });
  }

  void on_response(size_t client, const absl::Status& status) {
    const auto now = steady_clock::now();
    if (!status.ok()) fail(status);
    ++responses_;
    if (now >= measure_until_ || failed_) return running_clients_.count_down();
    Client& state = clients_[client];
    if (now >= measure_from_) {
      state.latencies_us.push_back(
          std::chrono::duration_cast<std::chrono::microseconds>(now - state.sent_at).count());
    }
    next(client);
  }

  void fail(const absl::Status& status) {
    const std::lock_guard lock(mutex_);
    if (!failed_.exchange(true)) failure_ = status;
  }

  const CallFunction& call_;
  const steady_clock::time_point measure_from_, measure_until_;
  std::vector<Client> clients_;
  std::latch running_clients_;
  std::atomic<uint64_t> responses_{0};
  std::atomic<bool> failed_{false};
  std::mutex mutex_;  // Guards `failure_` while the clients run.
  absl::Status failure_;
};

}  // namespace

absl::StatusOr<LoadResult> run_closed_loop(const ClosedLoopConfig& config,
                                           const CallFunction& call) {
  return ClosedLoop(config, call).run();
}

}  // namespace bookstore::bench
