#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "payment/intents/intent_provider.h"

// Parses the responses of Stripe's API. Unknown members are ignored. A function returns UNAVAILABLE
// if a member that it needs is missing or malformed, or if the object's `livemode` differs from
// `live`. No message quotes the response. No I/O.
namespace bookstore::payment::stripe {

inline constexpr size_t kResponseBytesMax = 4 << 20;

// Returns nullopt if the payment method is not a card.
absl::StatusOr<std::optional<PaymentMethod>> parse_payment_method(std::string_view body, bool live);

absl::StatusOr<PaymentIntent> parse_intent(std::string_view body, bool live);

struct ListedIntent {
  PaymentIntent intent;
  std::string order_id;
  std::string key_hash;
  base::WallMs created_ms = 0;
};
struct IntentPage {
  std::vector<ListedIntent> intents;
  std::string continue_after_id;  // Empty on the last page.
};
// Skips the intents whose metadata lacks `shop_id` or a valid order id.
absl::StatusOr<IntentPage> parse_intent_page(std::string_view body, std::string_view shop_id,
                                             bool live);

// An error object (https://docs.stripe.com/api/errors). Each member is empty or a short identifier,
// and is safe to log.
struct ApiError {
  std::string code;          // Stripe's code, or else its error type.
  std::string decline_code;  // In the vocabulary of orders/cards/declines.h. Never empty.
  std::string parameter;
};
// Returns nullopt if `body` is no such object, like the error page of a proxy.
std::optional<ApiError> parse_error(std::string_view body);

}  // namespace bookstore::payment::stripe
