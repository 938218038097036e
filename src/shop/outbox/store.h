#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "ids/ids.h"
#include "outbox/message.h"
#include "postgres/pool.h"

// Operators' queries and commands for messages and webhook endpoints. All functions block on the
// database and are thread-safe.
namespace bookstore::outbox {

struct MessageQuery {
  std::string channel;   // One of kChannels, or empty for all.
  std::string status;    // One of kMessageStatuses, or empty for all.
  std::string order_id;  // Empty for all.
  int64_t before_id = INT64_MAX;
  size_t limit = 0;
};
// Returns the newest messages first.
absl::StatusOr<std::vector<Message>> list_messages(postgres::Pool& pool, const MessageQuery& query,
                                                   base::Deadline deadline);
absl::StatusOr<std::optional<Message>> read_message(postgres::Pool& pool, int64_t id,
                                                    base::Deadline deadline);

// Makes a message in any status pending with a new retry budget, and ends the pause of its
// destination. Returns false if the message or its endpoint does not exist.
absl::StatusOr<bool> retry_message(postgres::Pool& pool, int64_t id, base::Deadline deadline);
inline constexpr size_t kRetryBatchMessages = 10'000;
// Does the same for up to kRetryBatchMessages failed messages, and returns their number.
absl::StatusOr<size_t> retry_failed_messages(postgres::Pool& pool, base::Deadline deadline);

// Each endpoint has a thread in every orchestrator.
inline constexpr size_t kEndpointsMax = 16;

// Returns the oldest first.
absl::StatusOr<std::vector<Destination>> list_endpoints(postgres::Pool& pool,
                                                        base::Deadline deadline);
// The endpoint receives the changes that are dispatched from now on. Returns nullopt if another has
// this URL or there are kEndpointsMax.
absl::StatusOr<std::optional<Destination>> create_endpoint(postgres::Pool& pool,
                                                           const std::string& url,
                                                           const std::vector<std::string>& types,
                                                           const SealedSecret& secret,
                                                           base::Deadline deadline);
// Also deletes its pending and failed messages. Returns false if it does not exist.
absl::StatusOr<bool> delete_endpoint(postgres::Pool& pool, int64_t id, base::Deadline deadline);
// Stores `secret` unless the stored one has the same or a newer key version.
absl::Status replace_sealed_secret(postgres::Pool& pool, int64_t id, const SealedSecret& secret,
                                   base::Deadline deadline);

// Queues an `order_link` e-mail to the address of the order. The link is created when the e-mail is
// sent, so no token is stored. Queues at most one e-mail per order in each five-minute period, and
// none while another is pending. Blocks on the database. Thread-safe.
absl::Status queue_order_link(postgres::Pool& pool, const ids::OrderId& order_id,
                              base::Deadline deadline);

enum class RetentionRule {
  // Deletes changes, except for the newest one whose period has ended. A consumer that has read
  // everything therefore keeps a valid cursor, and positions are never reused.
  kChanges,
  kMessages,  // Deletes messages that are not pending.
};

// Deletes up to `rows_max` of the oldest rows that are older than `period_ms`, and returns their
// number. Blocks on the database. Thread-safe.
absl::StatusOr<size_t> apply_retention(postgres::Pool& pool, RetentionRule rule,
                                       base::DurationMs period_ms, size_t rows_max,
                                       base::Deadline deadline);

}  // namespace bookstore::outbox
