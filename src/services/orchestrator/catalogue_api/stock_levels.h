#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "postgres/pool.h"

namespace bookstore::orchestrator {

// Returns the copies that can be sold now by book id, as published by inventory. Books unknown to
// inventory are absent. Blocks on the database.
absl::StatusOr<std::map<std::string, int64_t>> read_available(
    postgres::Pool& pool, const std::vector<std::string>& book_ids, base::Deadline deadline);

}  // namespace bookstore::orchestrator
