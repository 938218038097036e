#include <utility>

#include "base/check.h"
#include "postgres/connection.h"

namespace bookstore::postgres {

size_t Batch::add(const Statement& statement, std::vector<Param> params) {
  BOOKSTORE_CHECK(items_.size() < kBatchMax, "a batch exceeds kBatchMax statements; split it");
  items_.push_back({statement.sql, std::move(params)});
  return items_.size() - 1;
}

absl::StatusOr<std::vector<Result>> Batch::run(base::Deadline deadline) {
  const std::vector<Connection::Item> items = std::exchange(items_, {});
  if (items.empty()) return std::vector<Result>();
  return connection_.pipeline(items, deadline);
}

}  // namespace bookstore::postgres
