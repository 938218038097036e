#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "fulfilment/plan.h"
#include "fulfilment/record.h"
#include "postgres/pool.h"

// Reads and changes the records of orders in PostgreSQL. All functions block and are thread-safe.
namespace bookstore::fulfilment {

inline constexpr size_t kReadRecordsMax = 100;

// Reads an order in any state from one snapshot. Returns NotFound if it does not exist, and
// DataLoss if it is damaged.
absl::StatusOr<Record> read_record(postgres::Pool& pool, const ids::OrderId& order_id,
                                   base::Deadline deadline);
struct Records {
  std::vector<Record> readable;
  std::map<std::string, absl::Status> damaged;  // By order id.
};

// Reads distinct orders from one snapshot, in the order of `order_ids`, and omits those that do not
// exist. CHECK-fails for more than kReadRecordsMax ids.
absl::StatusOr<Records> read_records(postgres::Pool& pool, std::span<const ids::OrderId> order_ids,
                                     base::Deadline deadline);
// Returns the order that a refund belongs to, or NotFound.
absl::StatusOr<ids::OrderId> order_of_refund(postgres::Pool& pool, const std::string& refund_id,
                                             base::Deadline deadline);

// Each command below is one transaction under the order's row lock. It increments the order's
// version and records a change (orders.record_change). It rejects an order that does not exist
// (no_such_order) or is not completed (order_not_completed). After UNAVAILABLE or
// DEADLINE_EXCEEDED it may have committed, and is safe to repeat.

struct Outcome {
  std::optional<Rejection> rejection;  // If set, nothing has changed.
  std::string id;                      // Of the shipment or refund, if there is one.
  Record record;                       // After the command. Empty for no_such_order.
};

// An order and the version that the operator has seen. Any other version is `stale_version`.
struct Target {
  ids::OrderId order_id;
  int64_t version = 0;
};

// An Idempotency-Key, which is scoped to the order and the command and is looked up before the
// version is compared. A repeat returns the first id with the current record.
struct RequestKey {
  std::string key;
  std::string request;  // The canonical body. Another body is `key_reused`.
};

absl::StatusOr<Outcome> ship(postgres::Pool& pool, const Target& target, const RequestKey& key,
                             const ShipmentRequest& request, base::Deadline deadline);
// Replaces the carrier and the tracking data. Ignores request.lines.
absl::StatusOr<Outcome> correct_tracking(postgres::Pool& pool, const Target& target,
                                         const std::string& shipment_id,
                                         const ShipmentRequest& request, base::Deadline deadline);
// Returns the shipment's copies to those to ship (B10). `reason` is kNeverSent or kParcelLost.
absl::StatusOr<Outcome> void_shipment(postgres::Pool& pool, const Target& target,
                                      const std::string& shipment_id, std::string_view reason,
                                      base::Deadline deadline);
absl::StatusOr<Outcome> correct_recipient(postgres::Pool& pool, const Target& target,
                                          const RecipientRequest& request,
                                          const selling::Settings& settings,
                                          base::Deadline deadline);
// Also adjusts the stock, and closes the withdrawals once nothing is left to refund.
absl::StatusOr<Outcome> refund(postgres::Pool& pool, const Target& target, const RequestKey& key,
                               const RefundRequest& request, base::Deadline deadline);
absl::StatusOr<Outcome> act_on_refund(postgres::Pool& pool, const Target& target,
                                      const std::string& refund_id, const RefundAction& action,
                                      base::Deadline deadline);
absl::StatusOr<Outcome> close_withdrawal(postgres::Pool& pool, const Target& target,
                                         base::Deadline deadline);

// Refunds all that is left and restocks it (B7). Succeeds without a change if the order's status is
// already Status::kCanceled. Rejections: too_late_to_cancel, order_disputed, action_refused.
absl::StatusOr<Outcome> cancel_by_buyer(postgres::Pool& pool, const ids::OrderId& order_id,
                                        base::Deadline deadline);
// Succeeds without a change if repeats_withdrawal(), and otherwise rejects with action_refused
// unless can_withdraw(). The caller validates `note`.
absl::StatusOr<Outcome> declare_withdrawal(postgres::Pool& pool, const ids::OrderId& order_id,
                                           const std::string& note, base::Deadline deadline);

}  // namespace bookstore::fulfilment
