#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "postgres/pool.h"
#include "suggestions/purchases/purchase_store.h"
#include "suggestions/ranking/ranking.h"
#include "suggestions/ranking/similar.h"
#include "suggestions/vectors/store.h"
#include "suggestions/weight_store.h"

namespace bookstore::suggestions {

// Produces recommendations for a cart, a book's page or a customer: retrieves candidates from
// PostgreSQL and passes them to rank() (ranking/ranking.h). Recommendations are based on anchors:
// the query's first 10 books and, optionally, the customer's most recent purchases (10, or 50 if
// the query has no books). Used by Service. Thread-safe. Blocks for one database round trip, plus
// one if a customer id is given, and one more if all anchors are past purchases.
class Recommender {
 public:
  // `pool` and `store` must outlive the recommender. `unrelated_cosine` is from the ModelSettings
  // of the model whose embeddings `store` reads.
  Recommender(postgres::Pool& pool, Store& store, double unrelated_cosine = kDefaultUnrelatedCosine,
              CoPurchaseConfig co_purchase = {})
      : pool_(pool),
        store_(store),
        unrelated_cosine_(unrelated_cosine),
        purchases_(pool, co_purchase) {}

  struct Query {
    std::vector<std::string> books;  // The cart, or the book whose page is shown. May be empty.
    std::string customer_id;         // Already authenticated. Empty for an anonymous shopper.
    // If true, the customer's past purchases are used as anchors. They are always excluded from the
    // result.
    bool use_history = false;
    size_t limit = 0;
  };
  // Returns up to `limit` books, best first. Excludes the query's books, the customer's past
  // purchases and sold-out books. Returns the recent bestsellers if there are no anchors.
  //
  // Fails with NOT_FOUND `unknown_book` if none of the query's books is in the catalogue, and with
  // the retryable ABORTED `not_indexed` if no anchor has an embedding yet and no other source
  // has candidates.
  absl::StatusOr<std::vector<Suggestion>> suggest(const Query& query, base::Deadline deadline);
  // Returns the subset of `book_ids` that is in stock. Used to revalidate cached replies.
  absl::StatusOr<std::set<std::string>> sellable(const std::vector<std::string>& book_ids,
                                                 base::Deadline deadline) {
    return purchases_.sellable(book_ids, deadline);
  }

 private:
  // Completes the sales of `candidates`, and returns the weights for a customer's recommendations.
  absl::StatusOr<Weights> read_sales_and_weights(postgres::Connection& connection,
                                                 std::vector<Candidate>& candidates,
                                                 base::Deadline deadline);

  postgres::Pool& pool_;
  Store& store_;
  double unrelated_cosine_;
  PurchaseStore purchases_;
  std::unique_ptr<ActiveWeights> weights_ = std::make_unique<ActiveWeights>();
};

}  // namespace bookstore::suggestions
