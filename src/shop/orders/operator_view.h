#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "money/money.h"
#include "orders/store.h"
#include "postgres/pool.h"

// Read-only order queries for the admin API. They expose the row except for its HMACs, card token
// and stored request and response bytes. All functions block on the database.
namespace bookstore::orders {

// The result of `orders resolve` (docs/protocol.md E9), in minor units of the order's currency.
struct PaymentResolution {
  int64_t captured_minor = 0, refunded_minor = 0, written_off_minor = 0;
  base::WallMs resolved_at_ms = 0;
};

// The details of one order.
struct OperatorView {
  Order order;
  Customer customer;
  Address billing_address;
  std::optional<ShippingAddress> shipping_address;  // Empty: the billing address.
  // Starts at 1 and increases with each takeover or approval. `checked_attempt` is the attempt that
  // stored the validation result, if any.
  int32_t attempt = 0;
  std::optional<int32_t> checked_attempt;
  base::DurationMs lease_left_ms = 0;  // Until others may take the order over. 0: expired.
  std::string fraud_verdict;           // Empty if there is no score.
  // Risk from 0 to 1.
  std::optional<double> fraud_score;
  std::vector<std::string> fraud_reasons;
  // The fallbacks that were applied because of an outage, and the errors that caused them.
  std::vector<std::string> policies;
  std::string policy_reason;
  bool acknowledged = false;
  // When an undecided review is declined automatically.
  std::optional<base::WallMs> review_until_ms;
  std::optional<base::WallMs> reviewed_at_ms;
  std::string reviewed_by;
  std::string review_note;
  // Latest time at which the executor may accept the order, in cluster time.
  std::optional<base::WallMs> accept_before_ms;
  // Raft log index of the last executor transition in the row. 0: none.
  uint64_t executor_index = 0;
  std::optional<int> response_status;  // HTTP status of the checkout's response.
  // Earlier business rejections (such as a declined card) under the order's idempotency key. Empty
  // if a later order has taken over the key, or the key has been deleted.
  std::optional<int64_t> key_rejections;
  // When the personal data was removed (personal_data.h).
  std::optional<base::WallMs> anonymised_at_ms;
  // The provider's name and its id of the payment. Each is empty until payment has stored it.
  std::string payment_provider, payment_intent_id;
  // capture_differs or unsold_capture until the payment is resolved, otherwise
  // empty.
  std::string payment_discrepancy;
  std::optional<PaymentResolution> payment_resolution;
};

// Returns NotFound for an unknown order.
absl::StatusOr<OperatorView> read_operator_view(postgres::Pool& pool, const ids::OrderId& order_id,
                                                base::Deadline deadline);

// The e-mail address and postal addresses of an order.
struct Contact {
  std::string email;
  Address billing_address;
  std::optional<ShippingAddress> shipping_address;  // Empty: the billing address.
};

// Returns the contacts by order id, without the orders that do not exist.
absl::StatusOr<std::map<std::string, Contact>> read_contacts(
    postgres::Pool& pool, const std::vector<std::string>& order_ids, base::Deadline deadline);

struct ListQuery {
  std::optional<State> state;  // Empty: all states.
  // Matches words of the customer's name, a full e-mail address, or an order id or at least its
  // last four characters. Empty: no filter. An address or a full id is looked up by index. Any
  // other search scans orders from the newest until the page is full, but at most `searched_max` of
  // them.
  std::string search;
  std::string after;  // Last id of the previous page. Empty for the first page.
  size_t limit = 50;
  // Empty, or a value of the column `fulfilment`, which only completed orders match.
  std::string fulfilment = {};
  // Matches the orders that were placed at or after `from_ms` and before `until_ms`.
  std::optional<base::WallMs> from_ms = {}, until_ms = {};
  size_t searched_max = 10'000;
  // A scan reads `search_step` orders at a time, and starts no further step after `search_time_ms`.
  size_t search_step = 200;
  base::DurationMs search_time_ms = 1'000;
};

struct ListedOrder {
  ids::OrderId id;
  State state = State::kReceived;
  std::string reason;
  int64_t revision = 0;
  base::WallMs created_at_ms = 0;
  base::WallMs updated_at_ms = 0;
  money::Money total;
  std::string customer_name;
  std::optional<double> fraud_score;
  std::optional<base::WallMs> review_until_ms;
  std::string fulfilment = {};  // Empty unless the order is completed.
  // Empty unless the order's row is damaged. A field that cannot be read is then zero or empty.
  std::string damage = {};
};

struct OrderList {
  std::vector<ListedOrder> orders;
  std::string searched_until =
      {};  // If a search left out older orders, the `after` that continues it.
};

// Returns one page. A non-terminal `state` without a search is listed oldest first; everything else
// newest first. Hidden trial orders are found only by their full id or e-mail address.
absl::StatusOr<OrderList> list_orders(postgres::Pool& pool, const ListQuery& query,
                                      base::Deadline deadline);

// Counts of orders that are waiting for their payment, for execution or for an operator.
struct WaitingOrders {
  struct Group {
    int64_t orders = 0;
    std::optional<base::WallMs> oldest_ms;  // When the longest-waiting order was last updated.
  };
  // Accepted orders whose execution has not started, by shipping class. Every class has an entry.
  std::map<std::string, Group> accepted;
  // Orders that need attention, and orders in manual fraud review.
  Group needs_attention, in_review;
  Group awaiting_payment;
  // True if there is any order at all, in any state.
  bool has_orders = false;
};

absl::StatusOr<WaitingOrders> count_waiting_orders(postgres::Pool& pool, base::Deadline deadline);

// Returns the longest time since an accepted or executing order last changed, or 0 if there is
// none.
absl::StatusOr<base::DurationMs> oldest_unfinished_age_ms(postgres::Pool& pool,
                                                          base::Deadline deadline);

}  // namespace bookstore::orders
