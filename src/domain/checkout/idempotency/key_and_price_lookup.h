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

// What a checkout reads before its claim.
struct Lookup {
  std::optional<orders::KeyRecord> key;            // nothing: nobody used the key yet
  std::map<std::string, catalogue::Price> prices;  // by book; unknown books are absent
};

struct LookupRequest {
  orders::AskedKey key;
  std::vector<std::string> book_ids;
};

// Keys and prices in one round trip and one snapshot: nearly every key is new, so the prices are
// nearly always wanted. Checkouts that come together ask together. Any thread; blocks in the
// database.
class Lookups {
 public:
  explicit Lookups(postgres::Pool& pool);
  absl::StatusOr<Lookup> look_up(const LookupRequest& request, base::Deadline deadline) {
    return combiner_.call(request, deadline);
  }

 private:
  postgres::Combiner<LookupRequest, Lookup> combiner_;
};

}  // namespace bookstore::checkout
