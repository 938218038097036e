#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "postgres/pool.h"

// Divides the catalogue into blocks of consecutive revisions, for the sitemap. No two books have
// the same revision, so a block has a bounded size and is one range of an index. A book that
// changes moves to the last block. Both functions block on the database and return its errors.
namespace bookstore::catalogue {

inline constexpr int64_t kRevisionsPerBlock = 5'000;

// Returns the numbers of the first `limit` blocks that contain a book, in ascending order. Costs
// one index lookup per block.
absl::StatusOr<std::vector<int64_t>> list_revision_blocks(postgres::Pool& pool, int64_t limit,
                                                          base::Deadline deadline);

struct BookChange {
  std::string book_id;
  std::string date;  // Of the last change: YYYY-MM-DD in UTC.
};

// Returns the books of a block. `block` must be from 0 to 10^12.
absl::StatusOr<std::vector<BookChange>> read_revision_block(postgres::Pool& pool, int64_t block,
                                                            base::Deadline deadline);

}  // namespace bookstore::catalogue
