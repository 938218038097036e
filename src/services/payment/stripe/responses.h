#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "payment/provider.h"
#include "payment/refunds/refund_provider.h"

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

// A refund has no `livemode`. `requires_action` counts as pending, and `canceled` as failed.
absl::StatusOr<ProviderRefund> parse_refund(std::string_view body);

// One page of refunds or disputes, newest first.
template <class Reversal>
struct ReversalPage {
  struct Entry {
    PaymentReference payment;  // Empty without a `shop_id`.
    Reversal reversal;
  };
  std::vector<Entry> entries;
  std::string continue_after_id;  // Empty on the last page.
};
// Unless `shop_id` is empty, these skip the objects whose expanded intent lacks it or a valid order
// id. An undecided dispute is an inquiry while its charge is refundable. A closed inquiry is won.
// `prevented` counts as lost, because the cardholder has usually been repaid, and an unknown status
// as open.
absl::StatusOr<ReversalPage<ProviderRefund>> parse_refund_page(std::string_view body,
                                                               std::string_view shop_id);
absl::StatusOr<ReversalPage<ProviderDispute>> parse_dispute_page(std::string_view body,
                                                                 std::string_view shop_id);

// An error object (https://docs.stripe.com/api/errors). Each member is empty or a short identifier,
// and is safe to log.
struct ApiError {
  std::string code;          // Stripe's code, or else its error type.
  std::string decline_code;  // In the vocabulary of orders/cards/card_budget.h. Never empty.
  std::string parameter;
};
// Returns nullopt if `body` is no such object, like the error page of a proxy.
std::optional<ApiError> parse_error(std::string_view body);

}  // namespace bookstore::payment::stripe
