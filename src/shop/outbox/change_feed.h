#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "postgres/pool.h"

// The ordered feed of changes to orders (docs/adr/0093). All functions that take a pool block on
// the database. All are thread-safe and may run in several processes at once.
namespace bookstore::outbox {

inline constexpr size_t kDispatchBatchChanges = 500;

// Assigns the next positions to up to kDispatchBatchChanges committed changes and creates their
// messages, in one transaction. Without `sends_mail`, the buyers' e-mails get the status `kept`,
// and the owner gets none. Returns the number of changes.
absl::StatusOr<size_t> dispatch_changes(postgres::Pool& pool, bool sends_mail,
                                        base::Deadline deadline, bool mails_paid_orders = false);

// The last change that a consumer has read. The default precedes the shop's first change.
struct Cursor {
  int64_t position = 0;
  std::string change_id;
};
std::string to_text(const Cursor& cursor);
std::optional<Cursor> parse_cursor(std::string_view text);

struct FeedPage {
  std::vector<std::string> changes;  // JSON objects.
  Cursor cursor;
  bool has_more = false;
};
// Returns up to `limit` changes that follow `after`, or without it the oldest retained ones.
// Returns nullopt if the feed no longer contains `after`, because of retention or a restore.
absl::StatusOr<std::optional<FeedPage>> read_changes(postgres::Pool& pool,
                                                     const std::optional<Cursor>& after,
                                                     size_t limit, base::Deadline deadline);
// Returns the cursor of the newest change.
absl::StatusOr<Cursor> latest_cursor(postgres::Pool& pool, base::Deadline deadline);

}  // namespace bookstore::outbox
