#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "postgres/pool.h"
#include "suggestions/book.h"
#include "suggestions/ranking/ranking.h"

namespace bookstore::suggestions {

// Reads the columns book_id, title, authors, subjects, work_id, subtitle, series and volume. The
// description stays empty.
Book read_book(const postgres::Row& row);

// Stores the book embeddings of one model revision in PostgreSQL (schema `suggestions`, pgvector).
// Indexer and VectorLoader write them, and Recommender reads them to find the neighbours of
// anchors, the books that recommendations are based on. The catalogue and the stock are read
// through the SQL views that their schemas provide for other services. Thread-safe. Methods with a
// deadline block on the database and return its errors.
class Store {
 public:
  static constexpr size_t kDimension = 384;  // Dimension of the vector column.
  static constexpr size_t kAnchorsMax = 20;  // Bounds the cost of one neighbour query.

  Store(postgres::Pool& pool, std::string model_revision)
      : pool_(pool),
        model_revision_(std::move(model_revision)),
        neighbours_revision_(model_revision_) {}

  // Returns FailedPrecondition if pgvector is missing, or older than both 0.8.6 and `accepted` (a
  // version, or empty).
  absl::Status check_pgvector(const std::string& accepted, base::Deadline deadline);

  // A book that has no embedding from this model for its current revision.
  struct Pending {
    Book book;
    int64_t book_revision = 0;
    std::string stored_hash;    // Text hash of this model's outdated embedding, or empty.
    std::string position = {};  // For the next call of pending().
  };
  // Returns up to `limit` pending books after the position `after`, or "" for the start: those that
  // have had copies first, each part in id order.
  absl::StatusOr<std::vector<Pending>> pending(const std::string& after, size_t limit,
                                               base::Deadline deadline);

  struct Embedded {
    std::string book_id;
    int64_t book_revision = 0;
    std::string text_hash;
    std::vector<float> vector;
  };
  // Inserts or replaces the embeddings, except where the stored one is for a later book revision.
  // CHECKs that each has kDimension elements.
  absl::Status save(std::span<const Embedded> books, base::Deadline deadline);
  // Like save(), but uses COPY in its own transaction. For thousands of books.
  absl::Status save_bulk(std::span<const Embedded> books, base::Deadline deadline);

  // use_model() marks this model and `other_revisions` as in use, and deletes the embeddings of
  // models that have been unused for kModelRetention. Returns the number of models deleted.
  static constexpr char kModelRetention[] = "1 hour";
  absl::StatusOr<int64_t> use_model(base::Deadline deadline,
                                    std::vector<std::string> other_revisions = {});
  // The indexing lease lets one process at a time compute this model's embeddings (docs/adr/0073).
  // acquire_lease() takes or renews it for `duration_ms`, at most kImportLeaseMs, and returns false
  // if another holder's has not expired. release_lease() does nothing unless `holder` has it.
  absl::StatusOr<bool> acquire_lease(const std::string& holder, base::DurationMs duration_ms,
                                     base::Deadline deadline);
  absl::Status release_lease(const std::string& holder, base::Deadline deadline);
  // The same lease for a bulk import, which is faster than an indexer and therefore takes it from
  // any holder. release_import_lease() also wakes the indexers.
  static constexpr base::DurationMs kImportLeaseMs = 60'000;
  absl::Status acquire_import_lease(base::Deadline deadline);
  absl::Status release_import_lease(base::Deadline deadline);

  // A book with a new revision but the same text, so that its embedding is still valid.
  struct Unchanged {
    std::string book_id;
    int64_t book_revision = 0;
  };
  // Records the new revisions without recomputing the embeddings.
  absl::Status confirm(std::span<const Unchanged> books, base::Deadline deadline);
  // Deletes the embeddings of books that are no longer in the catalogue.
  absl::Status drop_orphans(base::Deadline deadline);

  struct IndexStatus {
    uint64_t book_count = 0;
    uint64_t indexed = 0;  // Books with this model's embedding for their current revision.
    uint64_t covered = 0;  // Books with this model's embedding for any revision.
  };
  // Counts books and embeddings, which reads every row. Also updates neighbours_revision().
  absl::StatusOr<IndexStatus> index_status(base::Deadline deadline);

  // Returns the model revision whose embeddings neighbour queries use: the one that covered the
  // most books at the last index_status(). This model wins ties and is the initial value. Neighbour
  // queries only compare stored vectors, so they keep working while a new model is being indexed.
  // The multilingual model of search is never chosen in place of this one.
  std::string neighbours_revision() const;

  // Result of a neighbour query: the anchors that are in the catalogue, and the `per_anchor`
  // nearest in-stock books to each of the first kAnchorsMax anchors, except those in `excluded`.
  struct Neighbourhood {
    std::vector<Book> anchors;
    std::vector<Candidate> candidates;
    bool unknown = false;    // No anchor is in the catalogue.
    bool unindexed = false;  // No anchor has an embedding yet.
  };
  struct NeighbourQuery {
    std::vector<std::string> anchors;
    std::vector<std::string> excluded;
    size_t per_anchor = 0;
    size_t anchors_max = kAnchorsMax;  // A lower limit than kAnchorsMax.
  };
  // Positions of the results in the batch.
  struct ResultIndices {
    size_t anchors = 0, near = 0;
  };
  // The neighbour query's SQL. $1 is the anchors, $2 the excluded books and $3 the limit per
  // anchor. Public so that tests can check its plan.
  struct NeighbourStatement {
    std::string revision;  // Model revision whose embeddings it compares.
    bool indexed = false;  // Uses the HNSW index.
    postgres::Statement statement;
  };
  NeighbourStatement neighbour_statement() const;
  // Adds the statements for `query` to the caller's batch, using the HNSW index if there is one.
  // Pass the return value and the batch's results to read_neighbours().
  ResultIndices add_neighbour_queries(postgres::Batch& batch, const NeighbourQuery& query) const;
  static Neighbourhood read_neighbours(const std::vector<postgres::Result>& results,
                                       ResultIndices indices);

  const std::string& model_revision() const { return model_revision_; }

 private:
  postgres::Pool& pool_;
  const std::string model_revision_;
  mutable std::mutex mutex_;  // Guards the members below.
  std::string neighbours_revision_;
  bool neighbours_indexed_ = false;
  // Keyed by revision and index use. Entries are never removed, because statements point into them.
  mutable std::map<std::pair<std::string, bool>, std::string> neighbour_sql_;
};

}  // namespace bookstore::suggestions
