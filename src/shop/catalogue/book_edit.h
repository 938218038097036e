#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "catalogue/import/book_row.h"
#include "catalogue/store.h"
#include "postgres/pool.h"

// Reads, adds and replaces single books for the admin API. All functions are thread-safe, block on
// the database and return its errors.
namespace bookstore::catalogue {

struct EditableBook {
  ListedBook listed;
  std::string cover_url;  // Empty if the book has none.
  // Numbers of copies (ADR 126). None is negative.
  int64_t on_hand = 0, committed = 0, available = 0;
};

struct EditResult {
  enum class Outcome { kSaved, kNoSuchBook, kRevisionMismatch, kExists };
  Outcome outcome = Outcome::kSaved;
  EditableBook stored = {};   // The book after the call, or the one that prevented the change.
  bool text_changed = false;  // The caller should call Store::refresh_vocabulary().
};

// Returns the book, or nullopt if it does not exist.
absl::StatusOr<std::optional<EditableBook>> read_editable_book(const std::string& book_id,
                                                               postgres::Pool& pool,
                                                               base::Deadline deadline);

// For both functions below, `row` must have passed validate_strictly() and have a title and a
// price. They write the book, its cover URL and its stock count in one transaction. Without a
// count, the stock does not change.

// Adds a book. If its id is empty, uses the ISBN for a new copy and generates an id otherwise.
// Returns kExists if the id is taken, or if the id is empty and the ISBN already has a new offer.
absl::StatusOr<EditResult> add_book(const BookRow& row, postgres::Pool& pool,
                                    base::Deadline deadline);

// Replaces all fields of a book, but its status only if that is in `row.replaced`. Clearing its
// cover URL removes the cover. Returns kNoSuchBook, or kRevisionMismatch if `revision` is set and
// differs from the stored one.
absl::StatusOr<EditResult> replace_book(const BookRow& row, std::optional<int64_t> revision,
                                        postgres::Pool& pool, base::Deadline deadline);

}  // namespace bookstore::catalogue
