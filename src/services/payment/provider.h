#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "money/money.h"
#include "selling/payment_provider.h"

// The interface to a payment provider that collects the card in the shopper's browser and models a
// payment as a PaymentIntent with manual capture (https://docs.stripe.com/payments/paymentintents/
// lifecycle). Stripe and the sandbox implement it.
namespace bookstore::payment {

// Card details. The views point into buffers that their owner zeroes after use; do not copy them
// into longer-lived storage.
struct Card {
  std::string_view number;
  uint32_t expiry_month = 0;
  uint32_t expiry_year = 0;
  std::string_view holder_name;
};

struct TokeniseResponse {
  std::string payment_method_id;  // Empty if the card was declined.
  std::string decline_code;       // Empty if accepted; else e.g. incorrect_cvc.
  std::string brand;
};

// What the provider discloses about a card. It never includes the number or the security code.
struct PaymentMethod {
  // The id to charge. It differs from the requested one for a test alias such as pm_card_visa.
  std::string id;
  std::string brand;  // As named by validation/card.h.
  std::string last4;
  uint32_t expiry_month = 0;
  uint32_t expiry_year = 0;
  std::string country;      // Of the issuer, ISO 3166-1 alpha-2. May be empty.
  std::string fingerprint;  // Equal for equal card numbers. May be empty.
};

enum class IntentStatus : uint8_t {
  kRequiresPaymentMethod,  // The last confirmation or challenge failed; see `decline_code`.
  kRequiresConfirmation,
  kRequiresAction,  // The shopper must complete a challenge (3-D Secure).
  kProcessing,
  kRequiresCapture,  // The amount is held on the card.
  kSucceeded,        // Captured.
  kCanceled,
};

struct PaymentIntent {
  std::string id;
  IntentStatus status = IntentStatus::kRequiresConfirmation;
  money::Money amount;
  int64_t capturable_minor = 0;
  int64_t received_minor = 0;
  int64_t refunded_minor = 0;
  std::string payment_method_id;  // Empty in kRequiresPaymentMethod.
  // In the vocabulary of orders/cards/card_budget.h. Empty if no confirmation has failed.
  std::string decline_code;
  std::string client_secret;  // Lets a browser confirm the intent. Never store or log it.
};

struct NewPaymentIntent {
  std::string order_id;
  money::Money amount;
  std::string payment_method_id;
  // The keyed hash of the checkout's Idempotency-Key. The provider stores it with the order id, so
  // that they identify the order even if the shop's database loses it.
  std::string key_hash;
  // For the provider's fraud checks and disputes: line1, line2, city, region, postal code, country
  // and name. Any other number of elements means none.
  std::vector<std::string> destination = {};
};

// The provider's response to a request that changes an intent.
struct IntentResponse {
  enum class Kind : uint8_t {
    kOk,
    kDeclined,     // HTTP 402
    kInvalid,      // HTTP 400, which includes a request that the intent's status does not allow.
    kServerError,  // HTTP 500. It is replayed for the same key, and the request may have had
                   // effect.
  };
  Kind kind = Kind::kOk;
  PaymentIntent intent = {};  // Only for kOk.
  std::string code = {};      // Otherwise the provider's decline code or error code, if any.
};

// The order in which calls are served when the provider's rate limit is reached.
enum class Priority : uint8_t {
  kSettlement,  // Captures and cancellations, and the reads that belong to them.
  kShopper,     // A shopper is waiting.
  kBackground,  // Polling and listing.
};
struct IntentCall {
  base::Deadline deadline;
  Priority priority = Priority::kShopper;
};

// An error status proves nothing about the intent: it stands for a timeout, a lost connection, an
// unreadable response or an HTTP status that IntentResponse does not list. The caller backs off and
// reads the intent before it sends again (docs/protocol.md A2, A7). All methods block.
// Implementations must be thread-safe.
class Provider {
 public:
  virtual ~Provider() = default;

  virtual selling::PaymentProvider name() const = 0;
  // Returns nullopt if the provider has no card with this id.
  virtual absl::StatusOr<std::optional<PaymentMethod>> read_payment_method(const std::string& id,
                                                                           IntentCall call) = 0;
  // Creates an unconfirmed intent, which holds no money.
  virtual absl::StatusOr<IntentResponse> create_intent(const NewPaymentIntent& intent,
                                                       const std::string& key, IntentCall call) = 0;
  virtual absl::StatusOr<PaymentIntent> read_intent(const std::string& id, IntentCall call) = 0;
  virtual absl::StatusOr<IntentResponse> confirm_intent(const std::string& id,
                                                        const std::string& key,
                                                        IntentCall call) = 0;
  // Captures the whole amount.
  virtual absl::StatusOr<IntentResponse> capture_intent(const std::string& id,
                                                        const std::string& key,
                                                        IntentCall call) = 0;
  virtual absl::StatusOr<IntentResponse> cancel_intent(const std::string& id,
                                                       const std::string& key, IntentCall call) = 0;

  // Validates a raw card and its security code, and creates a payment method in place of the
  // shopper's browser. Only the sandbox supports it.
  virtual absl::StatusOr<TokeniseResponse> tokenise(const Card& /*card*/, std::string_view /*cvc*/,
                                                    IntentCall /*call*/) {
    return absl::FailedPreconditionError(
        "only the sandbox accepts card numbers; set the orchestrator's --payment-provider to "
        "stripe");
  }
  // Completes a pending challenge in place of the shopper, and does nothing if there is none. Only
  // the sandbox supports it.
  virtual absl::Status complete_challenge(const std::string& /*id*/, bool /*passed*/,
                                          IntentCall /*call*/) {
    return absl::InvalidArgumentError("only the sandbox can complete a challenge");
  }
};

// One entry of the provider's own ledger.
struct ProviderOperation {
  std::string key;
  std::string kind;     // authorise, capture or refund
  std::string outcome;  // approved, declined, closed or open
  std::string reason;
  money::Money amount;
  bool closed = false;   // The intent was canceled.
  std::string key_hash;  // See NewPaymentIntent.
  base::WallMs created_ms = 0;
  std::string intent_id = {};   // See intents/intent_operations.h.
  std::string attempt_id = {};  // Of a refund (refunds/refund_operations.h).
};

// One page of the provider's own ledger.
struct ProviderOperationPage {
  std::vector<ProviderOperation> operations;
  std::string next_page_token;  // Empty on the last page.
  // The pages cover the payments that began at or after this time. 0 if they cover all.
  base::WallMs since_ms = 0;
};

// Read access to the provider's own ledger, which is not restored with the shop's database. Both
// methods block and return at most `limit` operations. Implementations must be thread-safe.
class ProviderLedger {
 public:
  virtual ~ProviderLedger() = default;

  // Returns the most recent operations other than refunds, newest first.
  virtual absl::StatusOr<std::vector<ProviderOperation>> newest_operations(
      size_t limit, base::Deadline deadline) = 0;
  // Returns one page of all operations. `page_token` is empty for the first page.
  virtual absl::StatusOr<ProviderOperationPage> list_operations(const std::string& page_token,
                                                                size_t limit,
                                                                base::Deadline deadline) = 0;
};

}  // namespace bookstore::payment
