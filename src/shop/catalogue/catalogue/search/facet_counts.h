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
#include "catalogue/search/browse_request.h"
#include "postgres/pool.h"

namespace bookstore::catalogue {

// Facet counts for a result list: the number of books that each value of a filter would match, with
// all other filters applied.
struct FacetCounts {
  template <class Value>
  using CountsByValue = std::vector<std::pair<Value, int64_t>>;

  int64_t total = 0;                               // Books that match all filters.
  CountsByValue<std::string> languages, subjects;  // By descending count; at most kValuesMax each.
  CountsByValue<int64_t> prices;  // Books at or below 1000, 1500 and 2500 minor units.
  int64_t in_stock = 0;
  // By descending count, without unknown bindings. The conditions are "new" and "used".
  CountsByValue<std::string> bindings, conditions;
};

// Computes and caches facet counts in PostgreSQL for the catalogue API. Must be owned by a
// shared_ptr. Thread-safe. Calls block on the database.
class FacetCounter : public std::enable_shared_from_this<FacetCounter> {
 public:
  static constexpr int kValuesMax = 50;

  // `threads` runs background refreshes and must be stopped before `pool` is destroyed.
  FacetCounter(postgres::Pool& pool, base::WorkerPool& threads) : pool_(pool), threads_(threads) {}

  // Returns the facet counts of the whole catalogue. Counting scans every book (about 100 ms for a
  // few tens of thousands), so results are cached: an entry older than 10 s is returned as is and
  // refreshed in the background. On a cache miss, returns DeadlineExceeded if counting takes more
  // than 300 ms, and fills the cache in the background.
  absl::StatusOr<FacetCounts> count(const Filters& filters, base::Deadline deadline);
  // Returns the facet counts of `book_ids`, typically the results of a query. Not cached.
  absl::StatusOr<FacetCounts> count_among(const std::vector<std::string>& book_ids,
                                          const Filters& filters, base::Deadline deadline);

 private:
  struct CacheEntry {
    FacetCounts counts;
    base::SteadyMs counted_at_ms = 0;
  };
  absl::StatusOr<FacetCounts> count_and_cache(const Filters& filters, base::Deadline deadline);
  void refresh_in_background(const Filters& filters);

  postgres::Pool& pool_;
  base::WorkerPool& threads_;
  base::ExpiringMap<CacheEntry> cache_{{.lifetime_ms = 600'000, .capacity = 256}};
  std::atomic<bool> refreshing_{false};  // Limits background refreshes to one at a time.
};

}  // namespace bookstore::catalogue
