#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "base/money.h"
#include "shop/payment_provider.h"

// The interface to a payment provider that collects the card in the shopper's browser and models a
// payment as a PaymentIntent with manual capture (https://docs.stripe.com/payments/paymentintents/
// lifecycle). Stripe and the sandbox implement it.
namespace bookstore::payment {

// What the provider discloses about a card. It never includes the number or the security code.
struct PaymentMethod {
  // The id to charge. It differs from the requested one for a test alias such as pm_card_visa.
  std::string id;
  std::string brand;  // As named by transaction_verification/card_brand.h.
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
  base::Money amount;
  int64_t capturable_minor = 0;
  int64_t received_minor = 0;
  int64_t refunded_minor = 0;
  std::string payment_method_id;  // Empty in kRequiresPaymentMethod.
  // In the vocabulary of orders/cards/declines.h. Empty if no confirmation has failed.
  std::string decline_code;
  std::string client_secret;  // Lets a browser confirm the intent. Never store or log it.
};

struct NewPaymentIntent {
  std::string order_id;
  base::Money amount;
  std::string payment_method_id;
  std::string key_hash;  // See Provider::authorise().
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
class IntentProvider {
 public:
  virtual ~IntentProvider() = default;

  virtual shop::PaymentProvider name() const = 0;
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

  // Completes a pending challenge in place of the shopper, and does nothing if there is none. Only
  // the sandbox supports it.
  virtual absl::Status complete_challenge(const std::string& /*id*/, bool /*passed*/,
                                          IntentCall /*call*/) {
    return absl::InvalidArgumentError("only the sandbox can complete a challenge");
  }
};

}  // namespace bookstore::payment
