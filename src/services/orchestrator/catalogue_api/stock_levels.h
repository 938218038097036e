#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "postgres/pool.h"

namespace bookstore::orchestrator {

// Returns the number of copies that can be sold now (never negative) by book id, read from the
// inventory service's SQL view. Books unknown to inventory are absent. Blocks on the database and
// returns its error on failure.
absl::StatusOr<std::map<std::string, int64_t>> read_available(
    postgres::Pool& pool, const std::vector<std::string>& book_ids, base::Deadline deadline);

}  // namespace bookstore::orchestrator
