#pragma once

#include <cstddef>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "postgres/pool.h"

namespace bookstore::documents {

// About 12 MB of CSV.
inline constexpr size_t kSalesRowsMax = 100'000;

// Returns the CSV file of the orders that were completed and the refunds that were created at or
// after `from_ms` and before `until_ms`, from one snapshot. It has one row per sale or refund and
// tax rate, with the sums of the stored parts, and no personal data. docs/fulfilment.md describes
// the columns. Returns OutOfRange instead of a file with more than `rows_max` rows. Blocks.
// Thread-safe.
absl::StatusOr<std::string> export_sales(postgres::Pool& pool, base::WallMs from_ms,
                                         base::WallMs until_ms, const std::string& time_zone,
                                         base::Deadline deadline, size_t rows_max = kSalesRowsMax);

}  // namespace bookstore::documents
