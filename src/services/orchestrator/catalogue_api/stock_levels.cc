#include "orchestrator/catalogue_api/stock_levels.h"

#include <algorithm>

#include "postgres/decode.h"

namespace bookstore::orchestrator {
namespace {

constexpr postgres::Statement kReadAvailable{
    "SELECT book_id, greatest(free, 0) FROM inventory.published_stock "
    "WHERE book_id = ANY($1::text[])"};

}  // namespace

absl::StatusOr<std::map<std::string, int64_t>> read_available(
    postgres::Pool& pool, const std::vector<std::string>& book_ids, base::Deadline deadline) {
  return postgres::by_key<int64_t>(pool.query(kReadAvailable, {book_ids}, deadline));
}

}  // namespace bookstore::orchestrator
