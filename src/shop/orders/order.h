#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "ids/ids.h"
#include "money/money.h"
#include "orders/state.h"

namespace bookstore::orders {

// A line's shares of its order's discount, delivery price and tax, in minor units (ADR 88). The
// goods and delivery of all lines sum to the order's total.
struct LineParts {
  int64_t discount_minor = 0;
  int32_t rate_millipercent = 0;
  int64_t goods_minor = 0;  // After the discount, including goods_tax_minor.
  int64_t goods_tax_minor = 0;
  int64_t delivery_minor = 0;  // Including delivery_tax_minor.
  int64_t delivery_tax_minor = 0;
  friend bool operator==(const LineParts&, const LineParts&) = default;
};

// The terms on which an order was priced.
struct PriceTerms {
  bool tax_included = true;        // In the unit prices and discounts.
  std::string tax_country;         // Whose rates were applied.
  uint32_t delivery_days_min = 0;  // Working days.
  uint32_t delivery_days_max = 0;
  std::string voucher_code = {};  // Empty if there is none. Stored from Claim::voucher_code.
  friend bool operator==(const PriceTerms&, const PriceTerms&) = default;
};

// What an order stores for receipts and the sales export.
struct Accounting {
  bool live = false;                         // It is paid with real money.
  std::string seller;                        // The result of selling::encode_seller().
  std::string tax_region, tax_jurisdiction;  // See selling::Jurisdiction.
};

// What distinguished a book from other offers of its title when it was ordered, besides its
// condition. The members are those of catalogue::Book. Any can be empty, and all are in old orders.
struct Offer {
  std::string subtitle = {};
  std::vector<std::string> authors = {};
  std::string series = {}, volume = {};
  std::string publisher = {}, edition = {};
  std::string binding = {};  // As named in catalogue/book_names.h.
  std::string language = {};
  std::string isbn13 = {};
  std::string condition_note = {};
  friend bool operator==(const Offer&, const Offer&) = default;
};

// One order line. The price is the catalogue price when the order was created and never changes.
struct Line {
  std::string book_id;
  std::string title;
  uint32_t quantity = 0;  // 1..99
  // In minor units (such as cents) of the currency of the order's total.
  int64_t unit_price_minor = 0;
  std::string condition = "new";  // Of the copies, as named in catalogue/book_names.h.
  LineParts parts = {};
  Offer offer = {};
  friend bool operator==(const Line&, const Line&) = default;
};

struct Customer {
  std::string name;
  std::string email;
  friend bool operator==(const Customer&, const Customer&) = default;
};

struct Address {
  std::string line1;
  std::string line2;
  std::string city;
  std::string region;
  std::string postal_code;
  std::string country;  // ISO 3166-1 alpha-2
  friend bool operator==(const Address&, const Address&) = default;
};

// Recipient and address of an order that does not ship to the billing address.
struct ShippingAddress {
  std::string name;
  Address address;
  friend bool operator==(const ShippingAddress&, const ShippingAddress&) = default;
};

enum class ShippingClass : uint8_t { kExpress, kStandard, kEconomy };
std::string_view to_text(ShippingClass shipping_class);
std::optional<ShippingClass> shipping_class_from_text(std::string_view text);

// The fields of an order that the API shows to its customer. Read by Store.
struct Order {
  ids::OrderId id;
  State state = State::kReceived;
  std::string reason;    // Empty unless rejected, failed, canceled or needs_attention.
  int64_t revision = 1;  // Increases with each state change. Used as the ETag.
  base::WallMs created_at_ms = 0;
  base::WallMs updated_at_ms = 0;
  std::vector<Line> lines;
  money::Money total;
  ShippingClass shipping_class = ShippingClass::kStandard;
  std::string card_brand;
  std::string card_last4;
  // Services that were unavailable and skipped at checkout: "fraud" or "suggestions".
  std::vector<std::string> degraded;
  std::string suggestions_json = "[]";
  std::string clock;        // Encoded causality::VectorClock.
  std::string customer_id;  // Decides who sees the details. Empty if the order has no customer.
  // Set, in every later state too, if the order has awaited its payment.
  std::optional<base::WallMs> pay_until_ms = {};
  PriceTerms terms = {};
  // Of a completed order: unshipped, partly_shipped, shipped or canceled (fulfilment/record.h).
  std::string fulfilment = "unshipped";
};

// Rejection reasons that are unrelated to the request's content. Every other reason is a business
// rejection, such as an invalid card or suspected fraud.
inline constexpr std::string_view kReasonUnavailable = "unavailable";
// The checkout was interrupted and not retried within 10 minutes.
inline constexpr std::string_view kReasonAbandoned = "abandoned";
inline constexpr std::string_view kReasonSuperseded = "superseded";  // By a corrected request.
// Returns true unless `rejection_reason` is one of the reasons above.
bool is_business_rejection(std::string_view rejection_reason);

// Reasons for ending an order in manual review. Its stored response remains the original 202.
inline constexpr std::string_view kReasonReviewDeclined = "review_declined";
inline constexpr std::string_view kReasonCanceled = "canceled_by_customer";
inline constexpr std::string_view kReasonReviewOverdue = "review_overdue";  // After four days.

// An order that awaited its payment was canceled, or was not authorised by its `pay_until`.
inline constexpr std::string_view kReasonPaymentAbandoned = "payment_abandoned";

// The order was charged, but the database lost data that it needs to complete (orders.lost_order).
inline constexpr std::string_view kReasonLost = "order_lost";

// Returns a string that sorts before the ids of the orders created at `time_ms` or later, and after
// all earlier ones. It is the prefix of an order id (ids/ids.h) with the ten digits of the time.
inline std::string id_bound_at(base::WallMs time_ms) {
  std::string bound = "ord_";
  for (int shift = 45; shift >= 0; shift -= 5)
    bound += "0123456789ABCDEFGHJKMNPQRSTVWXYZ"[(std::max<base::WallMs>(0, time_ms) >> shift) & 31];
  return bound;
}

}  // namespace bookstore::orders
