#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "base/progress.h"
#include "postgres/pool.h"

namespace bookstore::catalogue {

// Writes all books as a CSV file that import_file() reads back unchanged, with the cover URL and
// the copies available for sale. The books come from one snapshot, in the order of their ids, and
// are passed to `write` 500 at a time. Takes no lock. Thread-safe; blocks on the database.
//
// Returns the number of books, or the first error of the database or of `write`.
absl::StatusOr<uint64_t> export_catalogue(
    postgres::Pool& pool, base::Deadline deadline,
    const std::function<absl::Status(std::string_view)>& write,
    const std::function<void(const base::Progress&)>& progress = {});

}  // namespace bookstore::catalogue
