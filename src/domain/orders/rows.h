#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/check.h"
#include "orders/store.h"
#include "postgres/param.h"
#include "postgres/result.h"

// Helpers that convert between rows of the `orders` schema and C++ types. Internal to this module
// and src/domain/fulfilment.

namespace bookstore::orders {

// CHECK-fails if the `state` column holds an unknown state.
inline State state_of(const postgres::Row& row) {
  const auto state = state_from_text(row.raw("state"));
  BOOKSTORE_CHECK(state.has_value(), "unknown order state in orders.orders");
  return *state;
}

inline std::optional<std::string> text_or_null(const std::string& text) {
  return text.empty() ? std::nullopt : std::optional(text);
}

// Reads the stored HTTP response of the checkout. The status is 0 if there is none yet.
inline StoredResponse response_of(const postgres::Row& row) {
  return {static_cast<int>(row.maybe_int64("response_status").value_or(0)),
          row.maybe_bytes("response_body").value_or("")};
}

// Column lists, read by line_of() and terms_of().
#define LINE_COLUMNS                                                                           \
  "book_id, title, quantity, unit_price_minor, condition, discount_minor, rate_basis_points, " \
  "goods_minor, goods_tax_minor, delivery_minor, delivery_tax_minor"
#define PRICE_TERMS "tax_included, tax_country, delivery_days_min, delivery_days_max, voucher_code"

inline constexpr postgres::Statement kOrderLines{"SELECT " LINE_COLUMNS
                                                 " FROM orders.order_line "
                                                 "WHERE order_id = $1 ORDER BY position"};

// Column list for a SELECT or RETURNING clause, read by customer_of().
#define ORDER_CUSTOMER                                                                            \
  "coalesce(customer_id, '') AS customer_id, (extract(epoch FROM created_at) * 1000)::bigint AS " \
  "created_ms"

// The end of a review that begins now. It is well before a card's hold expires, usually after seven
// days (docs/protocol.md R1).
#define REVIEW_UNTIL "now() + interval '4 days'"

#define IS_TERMINAL "state IN ('completed', 'failed', 'rejected', 'canceled')"
#define IS_UNRESOLVED_LOSS                                                 \
  "EXISTS (SELECT FROM orders.lost_order l WHERE l.order_id = o.order_id " \
  "AND l.resolved_at IS NULL)"

// The orders of the e-mail address $1. The first branch uses the index by address, the second those
// of the unfinished states.
#define ORDERS_OF_EMAIL                                                                      \
  "(SELECT order_id, customer_id, NOT " IS_UNRESOLVED_LOSS                                   \
  " AS finished FROM orders.orders o "                                                       \
  " WHERE lower(customer_email) = lower($1) AND " IS_TERMINAL                                \
  " AND customer_email <> '' "                                                               \
  " UNION ALL SELECT order_id, customer_id, false FROM orders.orders "                       \
  " WHERE lower(customer_email) = lower($1) AND (state = 'received' OR state = 'in_review' " \
  "  OR state = 'awaiting_payment' "                                                         \
  "  OR state IN ('submitting', 'accepted', 'executing', 'needs_attention')) OFFSET 0)"

inline OrderCustomer customer_of(const postgres::Row& row) {
  return {row.text("customer_id"), row.int64("created_ms")};
}

// An address is stored as an array of six strings. A shipping address has the recipient's name as a
// seventh.
inline std::vector<std::string> lines_of(const Address& address) {
  return {address.line1,  address.line2,       address.city,
          address.region, address.postal_code, address.country};
}
inline std::vector<std::string> lines_of(const ShippingAddress& shipping) {
  std::vector<std::string> lines = lines_of(shipping.address);
  lines.push_back(shipping.name);
  return lines;
}
inline Address address_of(const std::vector<std::string>& lines) {
  BOOKSTORE_CHECK(lines.size() >= 6, "stored address has only ", lines.size(), " fields");
  return {lines[0], lines[1], lines[2], lines[3], lines[4], lines[5]};
}

inline PriceTerms terms_of(const postgres::Row& row) {
  return PriceTerms{row.boolean("tax_included"), row.text("tax_country"),
                    static_cast<uint32_t>(row.int64("delivery_days_min")),
                    static_cast<uint32_t>(row.int64("delivery_days_max")),
                    row.maybe_text("voucher_code").value_or("")};
}

inline Line line_of(const postgres::Row& row) {
  Line line{row.text("book_id"), row.text("title"), static_cast<uint32_t>(row.int64("quantity")),
            row.int64("unit_price_minor"), row.text("condition")};
  line.parts = {row.int64("discount_minor"), static_cast<int32_t>(row.int64("rate_basis_points")),
                row.int64("goods_minor"),    row.int64("goods_tax_minor"),
                row.int64("delivery_minor"), row.int64("delivery_tax_minor")};
  return line;
}

// Column list, read by order_of().
#define ORDER_COLUMNS                                                                             \
  "order_id, state, coalesce(reason, '') AS reason, revision, shipping_class, currency, "         \
  "total_minor, coalesce(card_brand, '') AS card_brand, coalesce(card_last4, '') AS card_last4, " \
  "degraded, clock, (extract(epoch FROM created_at) * 1000)::bigint AS created_ms, "              \
  "(extract(epoch FROM updated_at) * 1000)::bigint AS updated_ms, "                               \
  "(extract(epoch FROM pay_until) * 1000)::bigint AS pay_until_ms, "                              \
  "coalesce(customer_id, '') AS customer_id, fulfilment, " PRICE_TERMS

// Returns the order without its lines and suggestions.
inline Order order_of(const postgres::Row& row) {
  Order order;
  order.id = {row.text("order_id")};
  order.state = state_of(row);
  order.reason = row.text("reason");
  order.revision = row.int64("revision");
  order.created_at_ms = row.int64("created_ms");
  order.updated_at_ms = row.int64("updated_ms");
  order.total = {row.text("currency"), row.int64("total_minor")};
  const auto shipping_class = shipping_class_from_text(row.raw("shipping_class"));
  BOOKSTORE_CHECK(shipping_class.has_value(), "unknown shipping class in orders.orders");
  order.shipping_class = *shipping_class;
  order.terms = terms_of(row);
  order.card_brand = row.text("card_brand");
  order.card_last4 = row.text("card_last4");
  order.degraded = row.texts("degraded");
  order.pay_until_ms = row.maybe_int64("pay_until_ms");
  order.clock = row.bytes("clock");
  order.customer_id = row.text("customer_id");
  order.fulfilment = row.text("fulfilment");
  return order;
}

inline std::vector<Line> read_lines(const postgres::Result& rows) {
  std::vector<Line> lines;
  for (const postgres::Row& row : rows) lines.push_back(line_of(row));
  return lines;
}

}  // namespace bookstore::orders
