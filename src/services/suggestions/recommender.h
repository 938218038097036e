#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "postgres/pool.h"
#include "suggestions/purchases/purchase_store.h"
#include "suggestions/ranking/ranking.h"
#include "suggestions/vectors/store.h"

namespace bookstore::suggestions {

// Gathers what rank() needs and asks it: the one way to suggestions, for a cart, a book's page and
// a customer. Any thread; blocks in the database: one round trip, one more for a known customer.
class Recommender {
 public:
  // The pool and the store outlive it.
  Recommender(postgres::Pool& pool, Store& store, CoPurchaseRule co_purchase = {},
              RankingRule ranking = {})
      : pool_(pool), store_(store), purchases_(pool, co_purchase), rule_(ranking) {}

  struct Question {
    std::vector<std::string> books;  // of the cart, or the one of the page; may be empty
    std::string customer_id;         // of a judged token; empty: nothing is known of the shopper
    // What the customer bought speaks, too; false: it is only left out.
    bool by_history = false;
    size_t limit = 0;
  };
  // What the customer has, what is asked about and what is sold out is never among them. A customer
  // without history and without books gets the most bought ones. NOT_FOUND `unknown_book`,
  // UNAVAILABLE `not_indexed`: see service.h.
  absl::StatusOr<std::vector<Suggestion>> suggest(const Question& question,
                                                  base::Deadline deadline);
  // Those that can be sold now: for an answer that was kept.
  absl::StatusOr<std::set<std::string>> sellable(const std::vector<std::string>& book_ids,
                                                 base::Deadline deadline) {
    return purchases_.sellable(book_ids, deadline);
  }

 private:
  postgres::Pool& pool_;
  Store& store_;
  PurchaseStore purchases_;
  const RankingRule rule_;
};

}  // namespace bookstore::suggestions
