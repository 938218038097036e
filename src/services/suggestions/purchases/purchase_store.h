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

// Who bought what, counted from the orders' published view into the schema suggestions. Any thread;
// blocks in the database.
class PurchaseStore {
 public:
  static constexpr size_t kOwnedMax = 1'000;    // of a customer, the latest: bounds one question
  static constexpr size_t kCandidatesMax = 40;  // of one anchor
  static constexpr size_t kByAuthorMax = 50;    // of one author
  static constexpr size_t kAuthorsMax = 100;    // of all anchors
  static constexpr size_t kSellingMax = 40;     // of what sells best

  explicit PurchaseStore(postgres::Pool& pool, CoPurchaseRule rule = {})
      : pool_(pool), rule_(rule) {}

  struct Progress {
    size_t orders = 0;       // counted by this call
    bool more = false;       // the batch was full
    bool held_back = false;  // one was completed by a transaction that is not safely the next yet
  };
  // Counts the next completed orders, at most `limit`, in one transaction with the cursor: each
  // once, whoever counts and dies, and again to no effect if the cursor is set back. Two who count
  // at once: one does it, the other's call is CANCELLED.
  absl::StatusOr<Progress> count_next(size_t limit, base::Deadline deadline);
  // Scores follow as their pairs are counted; this brings the others up to date whose books have
  // more buyers since. How many changed.
  absl::StatusOr<int64_t> refresh_scores(base::Deadline deadline);

  // What was bought under a customer id, the latest order first. Nothing for an id without any.
  absl::StatusOr<std::vector<std::string>> bought_by(const std::string& customer_id,
                                                     base::Deadline deadline);

  // Books bought by who bought the anchors, books by the anchors' authors and, if `selling`, what
  // sells best now: that can be sold, without any of `excluded`. Asked in a batch of the caller's,
  // which tells read_found() where its results are.
  struct Question {
    const std::vector<std::string>& anchors;
    const std::vector<std::string>& excluded;
    bool selling = false;
  };
  struct Found {
    size_t bought_with = 0, by_authors = 0;
    std::optional<size_t> selling;
  };
  Found add_questions(postgres::Batch& batch, const Question& question) const;
  static std::vector<Candidate> read_found(const std::vector<postgres::Result>& results,
                                           Found places);

  // The most bought books that can be sold, for who has bought nothing yet.
  absl::StatusOr<std::vector<Suggestion>> popular(const std::vector<std::string>& excluded,
                                                  size_t limit, base::Deadline deadline);
  // Those of the books that can be sold now.
  absl::StatusOr<std::set<std::string>> sellable(const std::vector<std::string>& book_ids,
                                                 base::Deadline deadline);

 private:
  struct Next {
    std::vector<Purchase> purchases;
    int64_t from_transaction = 0, to_transaction = 0;
    std::string from_order, to_order;
    bool held_back = false;
  };
  absl::StatusOr<Next> read_next(size_t limit, base::Deadline deadline);
  absl::Status write(postgres::Transaction& transaction, const Next& next);
  absl::Status write_growth(postgres::Transaction& transaction, const Growth& growth);

  postgres::Pool& pool_;
  const CoPurchaseRule rule_;
};

// One list of the candidates of both, each book once, with all that either knows of it.
std::vector<Candidate> merge(std::vector<Candidate> some, std::vector<Candidate> others);

}  // namespace bookstore::suggestions
