#include "orders/history_writer.h"

#include <functional>
#include <utility>

#include "postgres/outage_log.h"

namespace bookstore::orders {
namespace {

constexpr base::DurationMs kHistoryWriteTimeoutMs = 5'000;
// Long enough for a full queue, so that only a failed write ends the final flush.
constexpr base::DurationMs kHistoryShutdownMs = 600'000;

absl::Status write_history_batch(postgres::Pool& pool, const std::vector<HistoryRow>& batch,
                                 base::Deadline deadline) {
  static auto& outages = *new postgres::OutageLog("history_write_failed", "history_write_resumed");
  absl::Status status =
      append_histories(pool, batch, deadline.at_most(pool.clock(), kHistoryWriteTimeoutMs));
  outages.record("", status, pool.clock().steady_ms());
  return status;
}

}  // namespace

HistoryWriter::HistoryWriter(Config config, postgres::Pool& pool)
    : writer_({config.batch_max, config.rows_max, base::Overflow::kDropNewest}, pool.clock(),
              std::bind_front(write_history_batch, std::ref(pool))) {
  writer_.start(
      "histories",
      {.linger_ms = config.linger_ms, .retry_ms = 500, .shutdown_ms = kHistoryShutdownMs});
}

void HistoryWriter::add(HistoryRow history) {
  if (!history.events.empty() && !writer_.add(std::move(history))) ++dropped_rows_;
}

}  // namespace bookstore::orders
