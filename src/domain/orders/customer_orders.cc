#include "orders/customer_orders.h"

#include <map>

#include "base/status.h"
#include "orders/rows.h"

namespace bookstore::orders {
namespace {

#define CUSTOMER_ORDER_COLUMNS                                                              \
  "order_id, state, coalesce(reason, '') AS reason, currency, total_minor, customer_name, " \
  "fulfilment, billing_address, shipping_address, "                                         \
  "(extract(epoch FROM created_at) * 1000)::bigint AS created_ms, "                         \
  "(extract(epoch FROM updated_at) * 1000)::bigint AS updated_ms, " PRICE_TERMS
#define NEWEST_FIRST_PAGE \
  " AND ($2 = '' OR order_id < $2) AND response_status = 202 ORDER BY order_id DESC LIMIT $3"
// Access is decided by customer id, so a link does not cover an order without one.
#define HAS_EMAIL                                              \
  "order_id = ANY(ARRAY(SELECT order_id FROM " ORDERS_OF_EMAIL \
  " AS own WHERE customer_id IS NOT NULL))"

constexpr postgres::Statement kOfCustomer{
    "SELECT " CUSTOMER_ORDER_COLUMNS
    " FROM orders.orders WHERE customer_id = $1" NEWEST_FIRST_PAGE};
constexpr postgres::Statement kOfEmail{"SELECT " CUSTOMER_ORDER_COLUMNS
                                       " FROM orders.orders WHERE " HAS_EMAIL NEWEST_FIRST_PAGE};

constexpr postgres::Statement kLinkAccess{
    "SELECT customer_email, (SELECT o.customer_id FROM orders.orders o WHERE o.order_id = $2 "
    " AND o.response_status = 202 AND lower(o.customer_email) = lower(linked.customer_email)) "
    "AS customer_id FROM orders.orders linked WHERE order_id = $1 AND anonymised_at IS NULL"};

constexpr postgres::Statement kLinkRecipient{
    "WITH covered AS (SELECT order_id FROM orders.orders WHERE " HAS_EMAIL
    " AND response_status = 202) "
    "SELECT max(order_id) AS order_id, (SELECT count(*) FROM orders.message "
    " WHERE order_id = ANY(ARRAY(SELECT order_id FROM covered)) AND kind = 'order_link' "
    " AND created_at > now() - $2::bigint * interval '1 millisecond') AS links FROM covered"};

constexpr postgres::Statement kLinesOfMany{
    "SELECT order_id, " LINE_COLUMNS
    " FROM orders.order_line "
    "WHERE order_id = ANY($1::text[]) ORDER BY order_id, position"};

ShippingAddress destination_of(const postgres::Row& row) {
  if (row.is_null("shipping_address"))
    return {row.text("customer_name"), address_of(row.texts("billing_address"))};
  const std::vector<std::string> lines = row.texts("shipping_address");
  return {lines.back(), address_of(lines)};
}

CustomerOrder customer_order_of(const postgres::Row& row) {
  return {{row.text("order_id")},
          state_of(row),
          row.text("reason"),
          row.int64("created_ms"),
          row.int64("updated_ms"),
          {row.text("currency"), row.int64("total_minor")},
          {},
          destination_of(row),
          terms_of(row),
          row.text("fulfilment")};
}

}  // namespace

absl::StatusOr<std::vector<CustomerOrder>> list_customer_orders(postgres::Pool& pool,
                                                                const CustomerQuery& query,
                                                                base::Deadline deadline) {
  const bool by_email = !query.email.empty();
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      pool.query(by_email ? kOfEmail : kOfCustomer,
                 {by_email ? query.email : query.customer_id, query.after, query.limit}, deadline));
  std::vector<CustomerOrder> found;
  std::vector<std::string> ids;
  for (const postgres::Row& row : rows) {
    ids.push_back(found.emplace_back(customer_order_of(row)).id.value);
  }
  if (found.empty()) return found;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lines, pool.query(kLinesOfMany, {ids}, deadline));
  std::map<std::string, std::vector<Line>> by_order;
  for (const postgres::Row& row : lines) by_order[row.text("order_id")].push_back(line_of(row));
  for (CustomerOrder& order : found) order.lines = std::move(by_order[order.id.value]);
  return found;
}

absl::StatusOr<std::optional<LinkAccess>> find_link_access(postgres::Pool& pool,
                                                           const base::OrderId& linked,
                                                           const base::OrderId& requested,
                                                           base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             pool.query(kLinkAccess, {linked.value, requested.value}, deadline));
  if (rows.empty()) return std::optional<LinkAccess>();
  return LinkAccess{rows[0].text("customer_email"), rows[0].maybe_text("customer_id").value_or("")};
}

absl::StatusOr<std::optional<LinkRecipient>> find_link_recipient(postgres::Pool& pool,
                                                                 const std::string& email,
                                                                 base::DurationMs period_ms,
                                                                 base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             pool.query(kLinkRecipient, {email, period_ms}, deadline));
  if (rows[0].is_null("order_id")) return std::optional<LinkRecipient>();
  return LinkRecipient{{rows[0].text("order_id")}, rows[0].int64("links")};
}

}  // namespace bookstore::orders
