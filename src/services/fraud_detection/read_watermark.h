#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>

#include "base/clock.h"

namespace bookstore::fraud_detection {

// From which transaction on there may be attempts that were not read yet. PostgreSQL numbers
// transactions as they begin, and they end in any order, so a number behind which nothing is
// missing is that of the oldest that still runs. Somebody's index may take an hour; what writes
// attempts does not, and nobody reads an hour of them again and again. Pure.
class Unread {
 public:
  // Longer than a transaction that writes attempts can take.
  static constexpr base::DurationMs kWritingMaxMs = 10'000;

  int64_t from() const { return from_; }

  // All before `next` that was visible is read. At that time `oldest` was the oldest transaction
  // that ran, and `next` had not begun.
  void on_read(int64_t oldest, int64_t next, base::SteadyMs now_ms) {
    reads_.push_back({now_ms, next});
    while (reads_.front().at_ms <= now_ms - kWritingMaxMs) {
      ended_ = reads_.front().next;
      reads_.pop_front();
    }
    from_ = std::max(oldest, ended_);
  }

 private:
  struct Read {
    base::SteadyMs at_ms;
    int64_t next;
  };
  std::deque<Read> reads_;  // those of the last kWritingMaxMs
  int64_t ended_ = 0;       // whatever wrote attempts before it has ended
  int64_t from_ = 0;
};

}  // namespace bookstore::fraud_detection
