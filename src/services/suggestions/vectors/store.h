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

// From book_id, title, authors and subjects; without a description.
Book read_book(const postgres::Row& row);

// The vectors of the catalogue in PostgreSQL (schema suggestions, pgvector), seen with one model
// revision: rows of another one do not exist for the reader. Reads the catalogue and the stock
// through their published views. Any thread; blocks in the database.
class Store {
 public:
  static constexpr size_t kWidth = 384;      // of the column
  static constexpr size_t kAnchorsMax = 20;  // bounds the work of one question

  Store(postgres::Pool& pool, std::string model_revision)
      : pool_(pool),
        model_revision_(std::move(model_revision)),
        neighbours_revision_(model_revision_) {}

  // FailedPrecondition with one sentence when the pgvector here is older than 0.8.6 and than
  // `accepted` (a version, or empty).
  absl::Status check_pgvector(const std::string& accepted, base::Deadline deadline);

  // A book whose vector is missing, of another model, or of an earlier revision of the book.
  struct Pending {
    Book book;
    int64_t book_revision = 0;
    std::string stored_hash;  // of this model's vector; empty when there is none
  };
  // In the order of ids, beginning after `after`.
  absl::StatusOr<std::vector<Pending>> pending(const std::string& after, size_t limit,
                                               base::Deadline deadline);

  struct Embedded {
    std::string book_id;
    int64_t book_revision = 0;
    std::string text_hash;
    std::vector<float> vector;
  };
  // Replaces what is there, unless that is of a later revision of the book.
  absl::Status save(std::span<const Embedded> books, base::Deadline deadline);
  // The same for thousands, by COPY; in a transaction of its own.
  absl::Status load(std::span<const Embedded> books, base::Deadline deadline);

  // Says that this model is served here, and drops the vectors of those that nobody has served for
  // kModelKept; the number of models dropped.
  static constexpr char kModelKept[] = "1 hour";
  absl::StatusOr<int64_t> use_model(base::Deadline deadline);
  // An import takes the work over for kLoadingMs at a time; false from pending() on for others.
  static constexpr base::DurationMs kLoadingMs = 60'000;
  absl::Status begin_loading(base::Deadline deadline);
  absl::Status end_loading(base::Deadline deadline);
  absl::StatusOr<bool> loading(base::Deadline deadline);

  // The book changed and its text did not: the vector is good for this revision too.
  struct Unchanged {
    std::string book_id;
    int64_t book_revision = 0;
  };
  absl::Status confirm(std::span<const Unchanged> books, base::Deadline deadline);
  // Drops vectors of books that the catalogue no longer has.
  absl::Status drop_orphans(base::Deadline deadline);

  struct IndexStatus {
    uint64_t books = 0;
    uint64_t indexed = 0;  // with this model, at the book's present revision
    uint64_t covered = 0;  // with this model, perhaps at an earlier revision
  };
  absl::StatusOr<IndexStatus> index_status(base::Deadline deadline);

  // Which model's vectors add_near() compares with each other: the one that most books have, this
  // one where it is level. Neighbours need no model, so they go on while a new one's are computed.
  // As of the last index_status(); this model's before.
  std::string neighbours_revision() const;

  // What vectors say about some books: the ones that are in the catalogue, and the `per_book`
  // nearest to each of the first kAnchorsMax, without any of `excluded`; by the vectors' index
  // where there is one. Asked in a batch of the caller's, which tells read_near where its results
  // are.
  struct Neighbourhood {
    std::vector<Book> anchors;
    std::vector<Candidate> candidates;
    bool unknown = false;    // none of the books is in the catalogue
    bool unindexed = false;  // none that is has a vector yet
  };
  struct NearQuestion {
    std::vector<std::string> anchors;
    std::vector<std::string> excluded;
    size_t per_book = 0;
  };
  struct NearPlaces {
    size_t anchors = 0, near = 0;
  };
  // What is asked: $1 anchors, $2 excluded, $3 how many of each. Public for tests of its plan.
  struct NearStatement {
    std::string revision;  // whose vectors it compares
    bool indexed = false;  // by their index
    postgres::Statement statement;
  };
  NearStatement near_statement() const;
  NearPlaces add_near(postgres::Batch& batch, const NearQuestion& question) const;
  static Neighbourhood read_near(const std::vector<postgres::Result>& results, NearPlaces places);

  const std::string& model_revision() const { return model_revision_; }

 private:
  postgres::Pool& pool_;
  const std::string model_revision_;
  mutable std::mutex mutex_;  // guards what follows
  std::string neighbours_revision_;
  bool neighbours_indexed_ = false;
  // By revision and whether it is indexed. Never removed: statements in use refer to them.
  mutable std::map<std::pair<std::string, bool>, std::string> near_sql_;
};

}  // namespace bookstore::suggestions
