#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "json/problem.h"
#include "money/money.h"
#include "orders/order.h"

namespace bookstore::checkout {

// Card details for verification and tokenisation. Kept only in memory, for the duration of one
// request.
struct Card {
  std::string number;  // Digits only; the parser removes separators.
  // Month 1 to 12 and four-digit year.
  uint32_t expiry_month = 0;
  uint32_t expiry_year = 0;
  std::string cvc;
  std::string holder_name;
};

inline constexpr uint32_t kQuantityMax = 99;  // Maximum copies of one book per order.

struct Item {
  std::string book_id;
  uint32_t quantity = 0;
};

// The parsed body of POST /v1/checkout. It is well formed, but its content has not been verified
// yet.
struct CheckoutRequest {
  std::vector<Item> items;  // As sent. Pricing merges items of the same book.
  orders::Customer customer;
  orders::Address billing_address;
  std::optional<orders::ShippingAddress> shipping_address;  // Empty: ship to the billing address.
  Card card;                                                // Empty if `payment_method` is set.
  std::string payment_method;  // The provider's id of a card, "pm_…". Needs `expected_total`.
  orders::ShippingClass shipping_class = orders::ShippingClass::kStandard;
  // The total that the shopper saw. If set, a different total fails the checkout.
  std::optional<money::Money> expected_total;
  std::string voucher;  // In upper case, and otherwise as sent. Empty if there is none.
  // Canonical JSON of all fields above, without card.cvc and with the card number masked. A retry
  // with the same key must match it.
  std::string canonical_body;
};

// The fields of a quote or a checkout on which its price depends.
struct CartRequest {
  std::vector<Item> items;
  std::string country = {};  // Of the destination.
  std::string region = {};
  std::string postal_code = {};
  std::string address_pointer = "/shipping_address";  // The request field that has these three.
  std::optional<orders::ShippingClass> shipping_class = {};  // Empty: the destination's default.
  std::string voucher = {};
  std::optional<money::Money> expected_total = {};
};
CartRequest cart_request_of(const CheckoutRequest& request);

// An error in one field. Never includes the field's value.
using FieldError = json::ProblemError;

// A parse failure: 400 with `detail` if the body is not JSON, or 422 with the invalid fields in
// `errors`.
struct BadRequest {
  int status = 400;
  std::string detail;
  std::vector<FieldError> errors;
};

// Parses a checkout body. Normalises text (field_reader.h), applies defaults, enforces limits (100
// items, quantity 1–99, field lengths) and rejects unknown fields.
std::variant<CheckoutRequest, BadRequest> parse_request(std::string_view body);

// Parses the body of POST /v1/quotes by the same rules. Of the address, only `country` is required.
std::variant<CartRequest, BadRequest> parse_quote_request(std::string_view body);

// The HTTP response of a checkout: new, or replayed from storage for a repeated idempotency key.
struct Response {
  int status = 0;
  std::vector<std::pair<std::string, std::string>> headers;  // Name and value.
  std::string body;
};

}  // namespace bookstore::checkout
