#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "base/describe.h"
#include "documents/documents.h"
#include "ids/ids.h"
#include "postgres/pool.h"

// Reads what waits for the owner. All functions block and are thread-safe.
namespace bookstore::documents {

// Returns at most `limit` completed orders with copies to ship: express orders first, then the
// oldest. `after` is the last id of the previous page, or empty.
absl::StatusOr<std::vector<ids::OrderId>> list_orders_to_pack(postgres::Pool& pool,
                                                              const std::string& after,
                                                              size_t limit,
                                                              base::Deadline deadline);

// Reads the orders as fulfilment::read_records() does, with the ISBNs from the current catalogue.
absl::StatusOr<Packing> read_packing(postgres::Pool& pool,
                                     const std::vector<ids::OrderId>& order_ids,
                                     base::Deadline deadline);

inline constexpr int64_t kTaskCountMax = 10'000;
inline constexpr int64_t kTasksPerKindMax = 100;

// A book of which unshipped orders need more copies than there are.
struct Shortfall {
  std::string book_id;
  std::string title;  // The id, if the book has left the catalogue.
  int64_t on_hand = 0, committed = 0;
};
BOOST_DESCRIBE_STRUCT(Shortfall, (), (book_id, title, on_hand, committed))

struct Tasks {
  struct Task {
    std::string order_id;
    // withdrawal, refund_failed, refund_unknown, refund_due, unmatched_refund, dispute or
    // dispute_lost
    std::string kind;
    base::WallMs since_ms = 0;
  };
  // Counts of orders, each at most kTaskCountMax.
  int64_t to_pack = 0, in_review = 0, needs_attention = 0;
  // The oldest kTasksPerKindMax of each kind, oldest first. An order appears once per kind.
  std::vector<Task> orders;
  std::vector<Shortfall> shortfalls;  // At most kTasksPerKindMax.
};

absl::StatusOr<Tasks> read_tasks(postgres::Pool& pool, base::Deadline deadline);

}  // namespace bookstore::documents
