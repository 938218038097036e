#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "money/money.h"
#include "payment/provider.h"

// The interface to the refunds and disputes of a payment provider (https://docs.stripe.com/refunds,
// https://docs.stripe.com/disputes). Stripe and the sandbox implement it.
namespace bookstore::payment {

// Identifies a captured payment at the provider.
struct PaymentReference {
  std::string order_id;
  std::string intent_id;
};

// In the order in which they can occur: a refund can fail after it has succeeded.
enum class ProviderRefundStatus : uint8_t { kPending, kSucceeded, kFailed };

struct ProviderRefund {
  std::string id;
  std::string attempt_id;  // From NewRefund. Empty for a refund made in the provider's dashboard.
  money::Money amount;
  ProviderRefundStatus status = ProviderRefundStatus::kPending;
  std::string failure = {};  // The provider's reason code. Not empty if the refund has failed.
  base::WallMs created_ms = 0;
};

// An inquiry is an undecided dispute during which the provider still accepts refunds.
enum class DisputeStatus : uint8_t { kOpen, kInquiry, kWon, kLost };

struct ProviderDispute {
  std::string id;
  DisputeStatus status = DisputeStatus::kOpen;
  std::string reason;  // The provider's code, such as fraudulent.
  money::Money amount;
  base::WallMs created_ms = 0;
};

struct NewRefund {
  PaymentReference payment;
  // The idempotency key, which the provider also stores with the refund. 1 to 255 visible ASCII
  // characters. Every request with this id must have the same amount.
  std::string attempt_id;
  int64_t amount_minor = 0;  // Above 0, in the currency of the payment.
};

struct RefundResponse {
  // kDeclined and kInvalid mean that this request created no refund, but an earlier request with
  // the same key may have. kServerError proves nothing.
  IntentResponse::Kind kind = IntentResponse::Kind::kOk;
  ProviderRefund refund = {};  // Only for kOk. A replayed response may have an outdated status.
  std::string code = {};       // Otherwise the provider's error code, if any.
};

// An error status proves nothing. The provider may forget an idempotency key after 24 hours, so a
// caller lists the refunds and sends only if its attempt is missing (docs/protocol.md B2). The
// provider never refunds more than it has captured. All methods block. Implementations must be
// thread-safe.
class RefundProvider {
 public:
  virtual ~RefundProvider() = default;

  // Returns all refunds of the payment, including failed ones, oldest first.
  virtual absl::StatusOr<std::vector<ProviderRefund>> list_refunds(const PaymentReference& payment,
                                                                   IntentCall call) = 0;
  // Returns all disputes of the payment, oldest first.
  virtual absl::StatusOr<std::vector<ProviderDispute>> list_disputes(
      const PaymentReference& payment, IntentCall call) = 0;
  virtual absl::StatusOr<RefundResponse> create_refund(const NewRefund& refund,
                                                       IntentCall call) = 0;
};

}  // namespace bookstore::payment
