#include "orders/customer_orders.h"

#include <map>

#include "base/status.h"
#include "orders/rows.h"

namespace bookstore::orders {
namespace {

constexpr postgres::Statement kOfCustomer{
    "SELECT order_id, state, coalesce(reason, '') AS reason, currency, total_minor, "
    "customer_name, " PRICE_TERMS
    ", billing_address, shipping_address, (extract(epoch FROM created_at) * 1000)::bigint AS "
    "created_ms, (extract(epoch FROM updated_at) * 1000)::bigint AS updated_ms "
    "FROM orders.orders WHERE customer_id = $1 AND ($2 = '' OR order_id < $2) "
    "AND answer_status = 202 ORDER BY order_id DESC LIMIT $3"};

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
          terms_of(row)};
}

}  // namespace

absl::StatusOr<std::vector<CustomerOrder>> list_customer_orders(postgres::Pool& pool,
                                                                const CustomerQuery& query,
                                                                base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      pool.query(kOfCustomer, {query.customer_id, query.after, query.limit}, deadline));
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

}  // namespace bookstore::orders
