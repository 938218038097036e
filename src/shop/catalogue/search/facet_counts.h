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
  bool approximate = false;  // Some counts are estimated from a sample.
};

// Computes and caches facet counts in PostgreSQL for the catalogue API. Must be owned by a
// shared_ptr. Thread-safe. Calls block on the database.
class FacetCounter : public std::enable_shared_from_this<FacetCounter> {
 public:
  static constexpr int kValuesMax = 50;
  // Up to about this many matches are counted exactly, however large the catalogue is.
  static constexpr int64_t kExactMax = 1'000;

  // `threads` runs background refreshes and must be stopped before `pool` is destroyed.
  FacetCounter(postgres::Pool& pool, base::WorkerPool& threads) : pool_(pool), threads_(threads) {}

  // Returns the facet counts of the whole catalogue, which are cached for 10 s. Large counts of a
  // large catalogue are estimated, counted in the background if they are requested again, and may
  // be 10 minutes old (docs/adr/0132). Returns DeadlineExceeded after 300 ms, and then also counts
  // in the background.
  absl::StatusOr<FacetCounts> count(const Filters& filters, base::Deadline deadline);
  // Returns the facet counts of `book_ids`, typically the results of a query. Not cached.
  absl::StatusOr<FacetCounts> count_among(const std::vector<std::string>& book_ids,
                                          const Filters& filters, base::Deadline deadline);

 private:
  struct CacheEntry {
    FacetCounts counts;
    base::SteadyMs counted_at_ms = 0;
    bool is_costly = false;  // It is counted again in the background only.
  };
  absl::StatusOr<FacetCounts> cached_tally(const Filters& filters, base::Deadline deadline);
  void cache(const Filters& filters, const FacetCounts& counts, bool is_costly);
  void refresh_in_background(const Filters& filters);

  postgres::Pool& pool_;
  base::WorkerPool& threads_;
  base::ExpiringMap<CacheEntry> cache_{{.lifetime_ms = 600'000, .capacity = 256}};
  std::atomic<base::SteadyMs> next_refresh_ms_{0};  // The maximum while a refresh is running.
};

}  // namespace bookstore::catalogue
