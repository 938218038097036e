#pragma once

#include <optional>
#include <string>
#include <vector>

#include "keys/customer_token.h"
#include "orders/store.h"
#include "postgres/decode.h"
#include "postgres/param.h"
#include "postgres/result.h"

// Helpers that convert between rows of the `orders` schema and C++ types. Internal to this module
// and those that read whole orders: fulfilment and documents.

namespace bookstore::orders {

inline std::optional<std::string> text_or_null(const std::string& text) {
  return text.empty() ? std::nullopt : std::optional(text);
}

// The columns of a Line.
inline constexpr char kLineColumns[] = R"(
  book_id, title, quantity, unit_price_minor, condition, discount_minor, rate_millipercent,
  goods_minor, goods_tax_minor, delivery_minor, delivery_tax_minor, subtitle, authors, series,
  volume, publisher, edition, binding, language, isbn13, condition_note )";
BOOST_DESCRIBE_STRUCT(LineParts, (),
                      (discount_minor, rate_millipercent, goods_minor, goods_tax_minor,
                       delivery_minor, delivery_tax_minor))
BOOST_DESCRIBE_STRUCT(Offer, (),
                      (subtitle, authors, series, volume, publisher, edition, binding, language,
                       isbn13, condition_note))
BOOST_DESCRIBE_STRUCT(Line, (),
                      (book_id, title, quantity, unit_price_minor, condition, parts, offer))

inline constexpr postgres::JoinedStatement kOrderLines{
    "SELECT order_id, ", kLineColumns,
    "FROM orders.order_line WHERE order_id = $1 ORDER BY position"};
inline constexpr postgres::JoinedStatement kLinesOfOrders{
    "SELECT order_id, ", kLineColumns,
    "FROM orders.order_line WHERE order_id = ANY($1::text[]) ORDER BY order_id, position"};

// The columns of an Order, which then lacks its lines and suggestions.
inline constexpr char kOrderColumns[] = R"(
  order_id AS id, state, coalesce(reason, '') AS reason, revision, created_at, updated_at, currency,
  total_minor, shipping_class, coalesce(card_brand, '') AS card_brand,
  coalesce(card_last4, '') AS card_last4, degraded, clock, coalesce(customer_id, '') AS customer_id,
  pay_until, fulfilment, tax_included, tax_country, delivery_days_min, delivery_days_max,
  coalesce(voucher_code, '') AS voucher_code )";
BOOST_DESCRIBE_STRUCT(PriceTerms, (),
                      (tax_included, tax_country, delivery_days_min, delivery_days_max,
                       voucher_code))
BOOST_DESCRIBE_STRUCT(Order, (),
                      (id, state, reason, revision, created_at_ms, updated_at_ms, total,
                       shipping_class, card_brand, card_last4, degraded, clock, customer_id,
                       pay_until_ms, terms, fulfilment))
BOOST_DESCRIBE_STRUCT(Customer, (), (name, email))

// Lists show an order in an unknown state as one that needs attention.
inline void decode_column(const postgres::Row& row, std::string_view column, State& state) {
  state = postgres::parsed(row, column, state_from_text, State::kNeedsAttention);
}

inline void decode_column(const postgres::Row& row, std::string_view column, ShippingClass& value) {
  value = postgres::parsed(row, column, shipping_class_from_text);
}

// Reads the columns customer_id and created_at.
inline void decode_column(const postgres::Row& row, std::string_view, OrderCustomer& customer) {
  customer = {std::string(row.raw("customer_id")), row.int64("created_at")};
  if (!customer.id.empty() && !keys::valid_customer_id(customer.id))
    row.reject("customer_id", "is malformed");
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
inline std::vector<std::string> read_address_lines(const postgres::Row& row,
                                                   std::string_view column, size_t size) {
  std::vector<std::string> lines = row.texts(column);
  if (lines.size() != size) row.reject(column, "has the wrong number of elements");
  lines.resize(size);
  return lines;
}

inline void decode_column(const postgres::Row& row, std::string_view column, Address& address) {
  const std::vector<std::string> lines = read_address_lines(row, column, 6);
  address = {lines[0], lines[1], lines[2], lines[3], lines[4], lines[5]};
}

inline void decode_column(const postgres::Row& row, std::string_view column,
                          ShippingAddress& shipping) {
  const std::vector<std::string> lines = read_address_lines(row, column, 7);
  shipping = {lines[6], {lines[0], lines[1], lines[2], lines[3], lines[4], lines[5]}};
}

// Returns shipping_address, or else customer_name with billing_address.
inline ShippingAddress destination_of(const postgres::Row& row) {
  ShippingAddress destination{.name = row.text("customer_name")};
  if (row.is_null("shipping_address")) {
    decode_column(row, "billing_address", destination.address);
  } else {
    decode_column(row, "shipping_address", destination);
  }
  return destination;
}

}  // namespace bookstore::orders
