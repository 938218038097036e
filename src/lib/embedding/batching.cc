#include "embedding/batching.h"

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <numeric>
#include <thread>

namespace bookstore::embedding {

std::vector<Batch> plan_batches(std::span<const size_t> lengths, size_t tokens_max) {
  std::vector<size_t> order(lengths.size());
  std::iota(order.begin(), order.end(), size_t{0});
  std::stable_sort(order.begin(), order.end(),
                   [&](size_t a, size_t b) { return lengths[a] > lengths[b]; });
  std::vector<Batch> batches;
  size_t tokens = 0;
  for (const size_t index : order) {
    if (batches.empty() || tokens + lengths[index] > tokens_max) {
      batches.emplace_back();
      tokens = 0;
    }
    batches.back().push_back(index);
    tokens += lengths[index];
  }
  return batches;
}

bool run_jobs(size_t count, size_t threads, const std::function<void(size_t)>& job,
              const std::function<bool(size_t done)>& on_progress) {
  std::mutex mutex;  // Guards the counters and `stopped`.
  std::condition_variable changed;
  size_t next = 0, done = 0, running = 0;
  bool stopped = false;

  const auto worker_loop = [&] {
    std::unique_lock lock(mutex);
    while (next < count && !stopped) {
      const size_t index = next++;
      ++running;
      lock.unlock();
      job(index);
      lock.lock();
      --running;
      ++done;
      changed.notify_one();
    }
  };
  std::vector<std::jthread> workers;
  for (size_t i = 0; i < std::min(std::max<size_t>(threads, 1), count); ++i) {
    workers.emplace_back(worker_loop);
  }
  std::unique_lock lock(mutex);
  size_t reported = 0;
  while (done > reported || running > 0 || (next < count && !stopped)) {
    changed.wait(lock, [&] { return done > reported; });
    reported = done;
    lock.unlock();
    const bool keep_running = on_progress(reported);
    lock.lock();
    stopped = stopped || !keep_running;
  }
  return !stopped;
}

}  // namespace bookstore::embedding
