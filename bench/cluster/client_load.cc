#include "bench/cluster/client_load.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <latch>
#include <mutex>
#include <vector>

namespace bookstore::bench {
namespace {

using std::chrono::steady_clock;

class Load {
 public:
  Load(const LoadShape& shape, const Ask& ask)
      : ask_(ask),
        counted_from_(steady_clock::now() + std::chrono::milliseconds(shape.warm_up_ms)),
        ends_(counted_from_ + std::chrono::milliseconds(shape.measured_ms)),
        clients_(shape.clients),
        left_(static_cast<std::ptrdiff_t>(shape.clients)) {}

  absl::StatusOr<LoadFigures> run() {
    for (size_t client = 0; client < clients_.size(); ++client) next(client);
    left_.wait();
    if (!failure_.ok()) return failure_;
    std::vector<int64_t> all;
    for (const Client& client : clients_)
      all.insert(all.end(), client.took_us.begin(), client.took_us.end());
    if (all.empty())
      return absl::DeadlineExceededError("no call completed during the measurement");
    const std::chrono::duration<double> measured = ends_ - counted_from_;
    return LoadFigures{static_cast<double>(all.size()) / measured.count(), quantile_ms(all, 0.5),
                       quantile_ms(all, 0.99), answers_};
  }

 private:
  // Needs no lock because a client has only one call in flight.
  struct Client {
    steady_clock::time_point asked;
    std::vector<int64_t> took_us;
  };

  static double quantile_ms(std::vector<int64_t>& all, double fraction) {
    const auto at =
        all.begin() + static_cast<std::ptrdiff_t>(fraction * static_cast<double>(all.size() - 1));
    std::nth_element(all.begin(), at, all.end());
    return static_cast<double>(*at) / 1'000;
  }

  void next(size_t client) {
    clients_[client].asked = steady_clock::now();
    ask_(client, [this, client](const absl::Status& status) { answered(client, status); });
  }

  void answered(size_t client, const absl::Status& status) {
    const auto now = steady_clock::now();
    if (!status.ok()) fail(status);
    ++answers_;
    if (now >= ends_ || failed_) return left_.count_down();
    Client& me = clients_[client];
    if (now >= counted_from_) {
      me.took_us.push_back(
          std::chrono::duration_cast<std::chrono::microseconds>(now - me.asked).count());
    }
    next(client);
  }

  void fail(const absl::Status& status) {
    const std::lock_guard lock(mutex_);
    if (!failed_.exchange(true)) failure_ = status;
  }

  const Ask& ask_;
  const steady_clock::time_point counted_from_, ends_;
  std::vector<Client> clients_;
  std::latch left_;
  std::atomic<uint64_t> answers_{0};
  std::atomic<bool> failed_{false};
  std::mutex mutex_;  // Guards `failure_` while the clients run.
  absl::Status failure_;
};

}  // namespace

absl::StatusOr<LoadFigures> load(const LoadShape& shape, const Ask& ask) {
  return Load(shape, ask).run();
}

}  // namespace bookstore::bench
