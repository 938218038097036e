#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>

#include "base/clock.h"

namespace bookstore::fraud_detection {

// Lets History (history.h) poll the table fraud.attempt for new rows without missing any. Tracks
// the lowest PostgreSQL transaction id that may have written rows that were not read yet.
// Transactions commit in any order, so the safe watermark is the oldest running transaction. An
// unrelated one, such as an index build, can run for an hour, and every poll would then re-read an
// hour of rows. Writers of this table finish within kWriteTimeMaxMs, so the watermark also advances
// past all transactions that are older than that. Does no I/O. Not thread-safe.
class ReadWatermark {
 public:
  // Upper bound on the duration of a transaction that writes attempts.
  static constexpr base::DurationMs kWriteTimeMaxMs = 10'000;

  // Returns the transaction id from which the next poll must read, inclusive.
  int64_t next_read_from() const { return from_; }

  // Records a completed read of all visible rows. `oldest` and `next` are xmin and xmax of the
  // snapshot taken before it: the oldest running transaction and the first that had not started.
  void on_read(int64_t oldest, int64_t next, base::SteadyMs now_ms) {
    reads_.push_back({now_ms, next});
    while (reads_.front().at_ms <= now_ms - kWriteTimeMaxMs) {
      writers_ended_before_ = reads_.front().next;
      reads_.pop_front();
    }
    from_ = std::max(oldest, writers_ended_before_);
  }

 private:
  struct Read {
    base::SteadyMs at_ms;
    int64_t next;
  };
  std::deque<Read> reads_;  // The reads of the last kWriteTimeMaxMs.
  // All writers of the table with a lower transaction id have ended.
  int64_t writers_ended_before_ = 0;
  int64_t from_ = 0;
};

}  // namespace bookstore::fraud_detection
