#pragma once

#include <map>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "catalogue/store.h"
#include "checkout/context.h"
#include "checkout/pricing.h"

// Prices quotes and new orders. The functions block on the database and are thread-safe.
namespace bookstore::checkout {

struct PricingCall {
  const CartRequest& cart;
  std::string_view client_ip;
  postgres::Pool& pool;
  base::Deadline deadline;
  // If true, the claim decides whether the voucher has a use left, because the last use may be held
  // by an order of the same idempotency key.
  bool precedes_claim = false;
};

std::vector<std::string> book_ids_of(const std::vector<Item>& items);

// Looks up the cart's voucher within the limit on guessing, and prices the cart with the current
// settings. Fails only with a database error.
absl::StatusOr<std::variant<PricedOrder, PricingError>> price_with_current_settings(
    Context& context, const PricingCall& call,
    const std::map<std::string, catalogue::Price>& prices);

Response pricing_error_response(PricingError error, std::string trace_id);

// Returns the response to POST /v1/quotes. Fails only with a database error.
absl::StatusOr<Response> quote_cart(Context& context, const PricingCall& call,
                                    std::string trace_id);

}  // namespace bookstore::checkout
