#include "orders/customer_orders.h"

#include <algorithm>
#include <map>

#include "base/status.h"
#include "orders/rows.h"
#include "postgres/decode.h"

namespace bookstore::orders {

BOOST_DESCRIBE_STRUCT(CustomerOrder, (),
                      (id, state, reason, created_at_ms, updated_at_ms, total, terms, fulfilment))
BOOST_DESCRIBE_STRUCT(LinkAccess, (), (email, customer_id, email_version))
BOOST_DESCRIBE_STRUCT(LinkRecipient, (), (newest_order, recent_links))

namespace {

constexpr postgres::JoinedStatement kOfCustomer{"SELECT ", kOrderColumns, R"(,
    customer_name, billing_address, shipping_address
  FROM orders.orders WHERE customer_id = $1 AND ($2 = '' OR order_id < $2) AND response_status = 202
  ORDER BY order_id DESC LIMIT $3)"};

// Access is decided by customer id, so a link does not cover an order without one.
constexpr postgres::JoinedStatement kOfEmail{"SELECT ", kOrderColumns, R"(,
    customer_name, billing_address, shipping_address
  FROM orders.orders
  WHERE order_id = ANY(ARRAY(SELECT order_id FROM orders.of_email($1) WHERE customer_id <> ''))
    AND ($2 = '' OR order_id < $2) AND response_status = 202
  ORDER BY order_id DESC LIMIT $3)"};

constexpr postgres::Statement kLinkAccess{R"(
  SELECT customer_email AS email, email_version, coalesce((
    SELECT o.customer_id FROM orders.orders o WHERE o.order_id = $2 AND o.response_status = 202
      AND orders.email_key(o.customer_email) = orders.email_key(linked.customer_email)),
    '') AS customer_id
  FROM orders.orders linked WHERE order_id = $1 AND anonymised_at IS NULL)"};

// Anyone can place an unpaid order in a stranger's name, so that must not suffice for an e-mail.
constexpr postgres::Statement kLinkRecipient{R"(
  WITH covered AS (
    SELECT order_id, state FROM orders.orders WHERE response_status = 202
      AND order_id = ANY(ARRAY(SELECT order_id FROM orders.of_email($1) WHERE customer_id <> '')))
  SELECT max(order_id) AS newest_order, (
    SELECT count(*) FROM orders.message
    WHERE order_id = ANY(ARRAY(SELECT order_id FROM covered)) AND kind = 'order_link'
      AND created_at > now() - $2::bigint * interval '1 millisecond') AS recent_links
  FROM covered HAVING bool_or(state NOT IN ('rejected', 'awaiting_payment')))"};

CustomerOrder customer_order_of(const postgres::Row& row) {
  auto order = postgres::as<CustomerOrder>(row);
  order.destination = destination_of(row);
  order.damaged = !row.status().ok();
  return order;
}

}  // namespace

absl::StatusOr<std::vector<CustomerOrder>> list_customer_orders(postgres::Pool& pool,
                                                                const CustomerQuery& query,
                                                                base::Deadline deadline) {
  const bool by_email = !query.email.empty();
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      pool.query({by_email ? kOfEmail.sql : kOfCustomer.sql},
                 {by_email ? query.email : query.customer_id, query.after, query.limit}, deadline));
  std::vector<CustomerOrder> found;
  std::vector<std::string> ids;
  // A damaged order stays in the list, or else its buyer might order again.
  postgres::read_each(rows, [&](const postgres::Row& row) {
    ids.push_back(found.emplace_back(customer_order_of(row)).id.value);
  }).IgnoreError();
  if (found.empty()) return found;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lines, pool.query(kLinesOfOrders, {ids}, deadline));
  postgres::read_each(lines, [&](const postgres::Row& row) {
    CustomerOrder& order =
        *std::ranges::find(found, postgres::as<ids::OrderId>(row), &CustomerOrder::id);
    order.lines.push_back(postgres::as<Line>(row));
    order.damaged |= !row.status().ok();
  }).IgnoreError();
  return found;
}

absl::StatusOr<std::optional<LinkAccess>> find_link_access(postgres::Pool& pool,
                                                           const ids::OrderId& linked,
                                                           const ids::OrderId& requested,
                                                           base::Deadline deadline) {
  return postgres::maybe_one<LinkAccess>(
      pool.query(kLinkAccess, {linked.value, requested.value}, deadline));
}

absl::StatusOr<std::optional<LinkRecipient>> find_link_recipient(postgres::Pool& pool,
                                                                 const std::string& email,
                                                                 base::DurationMs period_ms,
                                                                 base::Deadline deadline) {
  return postgres::maybe_one<LinkRecipient>(
      pool.query(kLinkRecipient, {email, period_ms}, deadline));
}

}  // namespace bookstore::orders
