#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "catalogue/store.h"
#include "orders/store.h"
#include "postgres/combiner.h"
#include "postgres/pool.h"

namespace bookstore::checkout {

// The data that a checkout reads before it inserts an order.
struct KeyAndPrices {
  std::optional<orders::KeyRecord> key;            // Empty if the key is unused.
  std::map<std::string, catalogue::Price> prices;  // By book id. Unknown books are absent.
};

struct LookupRequest {
  orders::KeyQuery key;
  std::vector<std::string> book_ids;
};

// Reads an idempotency key and the prices of the books in one round trip. Nearly every key is new,
// so the prices are nearly always needed. Concurrent lookups are batched. Thread-safe; blocks on
// the database.
class KeyAndPriceLookup {
 public:
  // `pool` must outlive this object.
  explicit KeyAndPriceLookup(postgres::Pool& pool);
  // Fails only with a database error or when `deadline` passes.
  absl::StatusOr<KeyAndPrices> look_up(const LookupRequest& request, base::Deadline deadline) {
    return combiner_.call(request, deadline);
  }

 private:
  postgres::Combiner<LookupRequest, KeyAndPrices> combiner_;
};

}  // namespace bookstore::checkout
