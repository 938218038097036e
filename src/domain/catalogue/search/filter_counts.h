#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "base/concurrency/worker_pool.h"
#include "base/deadline.h"
#include "base/expiring_map.h"
#include "catalogue/search/filters.h"
#include "postgres/pool.h"

namespace bookstore::catalogue {

// How many books each value of a filter would leave, as the other filters are set: what a page
// offers beside its list.
struct FilterCounts {
  template <class Value>
  using Of = std::vector<std::pair<Value, int64_t>>;

  int64_t total = 0;                    // books that pass all filters
  Of<std::string> languages, subjects;  // most books first, at most kValuesMax
  Of<int64_t> prices;                   // that cost no more, of a few round prices
  int64_t in_stock = 0;
};

// Counts in PostgreSQL. Any thread; blocks in the database.
class FilterCounter : public std::enable_shared_from_this<FilterCounter> {
 public:
  static constexpr int kValuesMax = 50;

  // `threads` does what nobody should wait for; it ends before the pool does.
  FilterCounter(postgres::Pool& pool, base::WorkerPool& threads) : pool_(pool), threads_(threads) {}

  // Of the whole catalogue each book is looked at, which takes a tenth of a second for some ten
  // thousand. So a number may be old: it is told as it was, and counted anew behind the answer.
  // DeadlineExceeded where it was never counted and would take too long; later it is known.
  absl::StatusOr<FilterCounts> count(const Filters& filters, base::Deadline deadline);
  // Of these books alone: the answers to a question.
  absl::StatusOr<FilterCounts> count_among(const std::vector<std::string>& book_ids,
                                           const Filters& filters, base::Deadline deadline);

 private:
  struct Known {
    FilterCounts counts;
    base::SteadyMs at_ms = 0;
  };
  absl::StatusOr<FilterCounts> count_now(const Filters& filters, base::Deadline deadline);
  void count_behind(const Filters& filters);

  postgres::Pool& pool_;
  base::WorkerPool& threads_;
  base::ExpiringMap<Known> known_{{.lifetime_ms = 600'000, .capacity = 256}};
  std::atomic<bool> counting_{false};  // behind an answer: one at a time
};

}  // namespace bookstore::catalogue
