#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "postgres/pool.h"

// The books that the owner has excluded from all suggestions. They remain searchable and for sale.
// An exclusion lasts until it is removed, even if its book is deleted and imported again. All
// functions are thread-safe, block on the database and return its errors.
namespace bookstore::catalogue {

// Bounds the list, which every suggestion query reads. Concurrent calls can exceed it slightly.
inline constexpr int64_t kExclusionsMax = 5'000;

enum class ExclusionResult { kDone, kNoSuchBook, kListFull };

// Returns kDone also if the book is excluded already.
absl::StatusOr<ExclusionResult> exclude_from_suggestions(const std::string& book_id,
                                                         postgres::Pool& pool,
                                                         base::Deadline deadline);
// Returns kNoSuchBook if the book is neither excluded nor in the catalogue.
absl::StatusOr<ExclusionResult> include_in_suggestions(const std::string& book_id,
                                                       postgres::Pool& pool,
                                                       base::Deadline deadline);

struct Exclusion {
  std::string book_id;
  std::optional<std::string> title;  // Nullopt if the book is no longer in the catalogue.
  base::WallMs excluded_at_ms = 0;
};
// Returns all exclusions, ordered by book id.
absl::StatusOr<std::vector<Exclusion>> list_exclusions(postgres::Pool& pool,
                                                       base::Deadline deadline);

}  // namespace bookstore::catalogue
