#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "postgres/pool.h"
#include "suggestions/ranking/co_purchase.h"
#include "suggestions/ranking/ranking.h"

namespace bookstore::suggestions {

// Purchase statistics for recommendations: the buyers of each book and of each pair of books, and
// each customer's purchases. They are stored in the PostgreSQL schema `suggestions` and derived
// from the view of completed orders, orders.published_purchases. PurchaseFollower updates them and
// Recommender reads them. An anchor is a book that recommendations are based on, such as one in the
// cart. Thread-safe. Methods with a deadline block on the database and return its errors.
class PurchaseStore {
 public:
  static constexpr size_t kOwnedMax = 1'000;  // Most recent purchases loaded per customer.

  explicit PurchaseStore(postgres::Pool& pool, CoPurchaseConfig config = {})
      : pool_(pool), config_(config) {}

  struct Progress {
    size_t orders = 0;        // Orders counted by this call.
    bool batch_full = false;  // `limit` orders were counted; more may follow.
    bool held_back = false;   // The next order must wait until an older transaction ends.
  };
  // Counts up to `limit` further completed orders and advances the cursor in the same transaction.
  // Each order is counted exactly once, even after a crash or a cursor reset. Returns CANCELLED if
  // a concurrent caller counted the same orders first, or if one was anonymised meanwhile.
  absl::StatusOr<Progress> count_next(size_t limit, base::Deadline deadline);
  // Reverses the counting of up to `limit` orders that were canceled after their completion, and
  // returns true if more may follow. Concurrent callers subtract an order once. A book that the
  // customer has bought twice counts only with the first order. A cursor reset counts a subtracted
  // order again.
  absl::StatusOr<bool> subtract_canceled(size_t limit, base::Deadline deadline);
  // Recomputes stored scores that are off by more than 1%, and returns how many changed.
  // count_next() only updates the pairs that it counts, but a score also depends on each book's
  // total number of buyers.
  absl::StatusOr<int64_t> refresh_scores(base::Deadline deadline);

  // Returns up to kOwnedMax books bought under `customer_id`, newest order first. Empty for an
  // unknown or empty id.
  absl::StatusOr<std::vector<std::string>> bought_by(const std::string& customer_id,
                                                     base::Deadline deadline);

  // Selects candidates that are in stock and not in `excluded`: books co-purchased with the
  // anchors, books by the anchors' authors and the `trending` books with the
  // most recent buyers (ranking/demand.h).
  struct CandidateQuery {
    const std::vector<std::string>& anchors;
    const std::vector<std::string>& excluded;
    size_t trending = 0;
  };
  // Positions of the results in the batch.
  struct ResultIndices {
    size_t bought_with = 0, by_authors = 0;
    std::optional<size_t> trending;
  };
  // Adds the statements for `query` to the caller's batch. Pass the return value and the batch's
  // results to read_candidates().
  ResultIndices add_candidate_queries(postgres::Batch& batch, const CandidateQuery& query) const;
  std::vector<Candidate> read_candidates(const std::vector<postgres::Result>& results,
                                         ResultIndices indices) const;
  // Adds a statement for the sales of the candidates that have none yet. Pass its result to
  // read_sales(), which sets them.
  size_t add_sales_query(postgres::Batch& batch, const std::vector<Candidate>& candidates) const;
  void read_sales(const postgres::Result& rows, std::vector<Candidate>& candidates) const;

  // Returns the in-stock books with the most recent buyers, and with at least
  // CoPurchaseConfig::buyers_min in all. This is the fallback if there are no anchors.
  absl::StatusOr<std::vector<Suggestion>> popular(const std::vector<std::string>& excluded,
                                                  size_t limit, base::Deadline deadline);
  // Returns the subset of `book_ids` that is in stock.
  absl::StatusOr<std::set<std::string>> sellable(const std::vector<std::string>& book_ids,
                                                 base::Deadline deadline);

 private:
  struct OrderBatch {
    std::vector<Purchase> purchases;
    int64_t from_transaction = 0, to_transaction = 0;
    std::string from_order, to_order;
    bool held_back = false;
  };
  absl::StatusOr<OrderBatch> read_next(size_t limit, base::Deadline deadline);
  absl::Status write(postgres::Transaction& transaction, const OrderBatch& next);
  absl::Status write_deltas(postgres::Transaction& transaction, const CountDeltas& deltas);

  postgres::Pool& pool_;
  const CoPurchaseConfig config_;
};

// Merges two candidate lists by book id, combining the data that each has for a book.
std::vector<Candidate> merge(std::vector<Candidate> first, std::vector<Candidate> second);

}  // namespace bookstore::suggestions
