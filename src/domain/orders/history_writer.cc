#include "orders/history_writer.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <set>
#include <utility>

#include "postgres/outage_log.h"

namespace bookstore::orders {
namespace {

postgres::OutageLog& history_outages() {
  static auto& log = *new postgres::OutageLog("history_write_failed", "history_write_resumed");
  return log;
}

}  // namespace

using std::chrono::milliseconds;

HistoryWriter::HistoryWriter(Config config, postgres::Pool& pool)
    : config_(config), pool_(pool), thread_([this] { run(); }) {}

HistoryWriter::~HistoryWriter() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

void HistoryWriter::add(HistoryRow history) {
  if (history.events.empty()) return;
  const std::lock_guard lock(mutex_);
  if (waiting_.size() >= config_.rows_max) {
    ++counters_.dropped;
    return;
  }
  waiting_.push_back(std::move(history));
  // The first row starts the linger period and a full batch ends it.
  if (waiting_.size() == 1 || waiting_.size() >= config_.orders_max) changed_.notify_all();
}

HistoryWriter::Counters HistoryWriter::counters() const {
  const std::lock_guard lock(mutex_);
  Counters now = counters_;
  now.waiting = waiting_.size();
  return now;
}

// Waits for and removes the next batch: the rows of at most orders_max orders, in arrival order.
std::vector<HistoryRow> HistoryWriter::next_batch(std::unique_lock<std::mutex>& lock) {
  changed_.wait(lock, [this] { return stopping_ || !waiting_.empty(); });
  changed_.wait_for(lock, milliseconds(config_.linger_ms),
                    [this] { return stopping_ || waiting_.size() >= config_.orders_max; });
  std::set<std::string_view> orders;
  auto end = waiting_.begin();
  for (; end != waiting_.end(); ++end) {
    if (!orders.contains(end->order_id) && orders.size() == config_.orders_max) break;
    orders.insert(end->order_id);
  }
  std::vector<HistoryRow> batch(std::make_move_iterator(waiting_.begin()),
                                std::make_move_iterator(end));
  waiting_.erase(waiting_.begin(), end);
  return batch;
}

void HistoryWriter::run() {
  std::unique_lock lock(mutex_);
  while (!stopping_ || !waiting_.empty()) {
    std::vector<HistoryRow> batch = next_batch(lock);
    if (batch.empty()) continue;
    lock.unlock();
    const absl::Status written =
        append_histories(pool_, batch, base::Deadline::after(pool_.clock(), config_.timeout_ms));
    history_outages().record("", written, pool_.clock().steady_ms());
    lock.lock();
    if (written.ok()) {
      ++counters_.batches;
      counters_.written += batch.size();
      continue;
    }
    ++counters_.failures;
    if (stopping_) return;
    changed_.wait_for(lock, milliseconds(config_.retry_ms), [this] { return stopping_; });
    const size_t room = config_.rows_max - std::min(config_.rows_max, waiting_.size());
    const size_t kept = std::min(batch.size(), room);
    counters_.dropped += batch.size() - kept;
    waiting_.insert(waiting_.begin(), std::make_move_iterator(batch.begin()),
                    std::make_move_iterator(batch.begin() + static_cast<long>(kept)));
  }
}

}  // namespace bookstore::orders
