#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "ids/ids.h"
#include "postgres/pool.h"

// Removes data from finished orders, when a retention period ends or on a customer's request
// (docs/adr/0067). To anonymise an order is to remove everything that describes or identifies its
// buyer, also from the tables of suggestions, payment and, through a trigger, fraud detection. Its
// amounts, lines, dates and countries remain, as does the idempotency key of a purchase.
//
// An order is finished if its state is terminal and it is not an unresolved lost order. It is not
// anonymised while it has an unpaid refund, an open withdrawal or an open dispute. Copies that are
// left to ship block an erasure, and delay retention until 90 days after the order completed. All
// functions block on the database, are thread-safe and may run in several processes at once.
namespace bookstore::orders {

enum class RetentionRule {
  kRejectedOrders,  // Deletes orders that were rejected at checkout.
  kUnsoldKeys,      // Deletes the idempotency keys of rejected and failed orders.
  kHistories,       // Deletes event histories.
  kPersonalData,    // Anonymises orders.
};

struct RetentionBatch {
  RetentionRule rule;
  base::DurationMs period_ms = 0;  // Since the order finished, by the database clock.
  size_t orders_max = 0;
};
// Applies the rule to the oldest orders whose period has ended, in one transaction. Returns their
// number, which is 0 if another batch or an erasure is running.
absl::StatusOr<size_t> apply_retention(postgres::Pool& pool, const RetentionBatch& batch,
                                       base::Deadline deadline);

struct OrderOfEmail {
  ids::OrderId id;
  std::string customer_id;
};
// Returns up to `limit` orders placed with `email`, ignoring ASCII case, oldest first. `after`
// is the last id of the previous page, or empty.
absl::StatusOr<std::vector<OrderOfEmail>> orders_of_email(postgres::Pool& pool,
                                                          const std::string& email,
                                                          const std::string& after, size_t limit,
                                                          base::Deadline deadline);

// Returns what fraud detection stores about an order, as the JSON text of the view
// fraud.published_records. Returns NotFound if the order does not exist.
absl::StatusOr<std::string> fraud_record_of(postgres::Pool& pool, const ids::OrderId& order_id,
                                            base::Deadline deadline);

// Order ids, oldest first.
struct Erasure {
  std::vector<std::string> finished;
  std::vector<std::string> unfinished;  // Unless this is empty, nothing was changed.
  // Orders with the same customer token and another e-mail address. They may belong to another
  // person and are not changed.
  std::vector<std::string> related;
};
enum class ErasureMode { kApply, kDryRun };
// Anonymises all orders placed with `email`, ignoring ASCII case, in one transaction.
absl::StatusOr<Erasure> erase_customer(postgres::Pool& pool, const std::string& email,
                                       ErasureMode mode, base::Deadline deadline);

}  // namespace bookstore::orders
