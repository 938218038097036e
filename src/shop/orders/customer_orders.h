#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "money/money.h"
#include "orders/order.h"
#include "postgres/pool.h"

// Read-only queries behind a customer's order history. They block on the database.
namespace bookstore::orders {

struct CustomerOrder {
  ids::OrderId id;
  State state = State::kReceived;
  std::string reason;
  base::WallMs created_at_ms = 0;
  base::WallMs updated_at_ms = 0;
  money::Money total;
  std::vector<Line> lines;
  ShippingAddress destination;  // The shipping address, or else the billing address.
  PriceTerms terms = {};
  std::string fulfilment = {};  // As in Order.
  bool damaged = false;         // A field that cannot be read is zero or empty.
};

struct CustomerQuery {
  std::string customer_id;
  std::string after;  // Last id of the previous page. Empty for the first page.
  size_t limit = 20;
  std::string email = {};  // If set, it selects the orders in place of `customer_id`.
};

// Lists a customer's orders, newest first. Includes only orders whose checkout returned HTTP 202
// (accepted or in review), whatever their state is now.
absl::StatusOr<std::vector<CustomerOrder>> list_customer_orders(postgres::Pool& pool,
                                                                const CustomerQuery& query,
                                                                base::Deadline deadline);

// What an order link gives access to (ADR 95). It covers the orders that list_customer_orders()
// returns for its address.
struct LinkAccess {
  std::string email;
  std::string customer_id;  // Of the requested order. Empty if the link does not cover that order.
  int64_t email_version = 0;  // Of the linked order. The token must have the same.
};

// `linked` is the order that the link's token names; `requested` may be empty. Returns nullopt if
// `linked` has been anonymised or deleted.
absl::StatusOr<std::optional<LinkAccess>> find_link_access(postgres::Pool& pool,
                                                           const ids::OrderId& linked,
                                                           const ids::OrderId& requested,
                                                           base::Deadline deadline);

struct LinkRecipient {
  ids::OrderId newest_order;
  int64_t recent_links = 0;  // The link e-mails queued for the address within `period_ms`.
};

// Returns nullopt if a link for `email` would cover only orders that are rejected or await payment.
absl::StatusOr<std::optional<LinkRecipient>> find_link_recipient(postgres::Pool& pool,
                                                                 const std::string& email,
                                                                 base::DurationMs period_ms,
                                                                 base::Deadline deadline);

}  // namespace bookstore::orders
