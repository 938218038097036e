#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "base/money.h"
#include "payment/participant.h"

namespace bookstore::payment {

// The interface to the external payment provider that validates and charges cards, used by Vault
// (vault.h) and Payments (payments.h). SandboxProvider (sandbox.h) implements it.

// Card details. The views point into buffers that their owner zeroes after use; do not copy them
// into longer-lived storage.
struct Card {
  std::string_view number;
  uint32_t expiry_month = 0;
  uint32_t expiry_year = 0;
  std::string_view holder_name;
};

struct TokeniseResponse {
  std::string provider_token;  // Empty if the card was declined.
  std::string decline_code;    // Empty if accepted; else e.g. incorrect_cvc.
  std::string brand;
};

// The provider's outcome for one idempotency key. kUnknown means that the provider has no record of
// the key, and kClosed that the key was canceled.
struct ProviderResponse {
  Outcome outcome = Outcome::kUnknown;
  // Decline code; empty for an approval.
  std::string reason;
  base::Money amount = {};  // The approved amount.
};

// The outcome of one provider step, to be written to payment.ledger under its idempotency key.
struct StepResult {
  std::string key;
  Outcome outcome = Outcome::kUnknown;
  std::string reason;
};

// A payment provider. It does not support fencing tokens and may time out. An error status means
// that the outcome is unknown: the caller retries with the same idempotency `key`, and the provider
// returns the original outcome if there is one. A decline is a response, not an error. All methods
// block. Implementations must be thread-safe.
class Provider {
 public:
  virtual ~Provider() = default;

  // Validates the card and its security code and returns a token for it. Charges nothing.
  virtual absl::StatusOr<TokeniseResponse> tokenise(const Card& card, std::string_view cvc,
                                                    base::Deadline deadline) = 0;
  // Reserves `amount` on the card of `provider_token`. The provider stores `key`, which contains
  // the order id, and `key_hash`, the keyed hash of the checkout's Idempotency-Key. They identify
  // the order even if the shop's database loses it.
  virtual absl::StatusOr<ProviderResponse> authorise(const std::string& provider_token,
                                                     const base::Money& amount,
                                                     const std::string& key,
                                                     const std::string& key_hash,
                                                     base::Deadline deadline) = 0;
  // Captures `amount`. `authorisation` is the key that was passed to authorise(). An authorisation
  // is either captured or voided, at most once.
  virtual absl::StatusOr<ProviderResponse> capture(const std::string& authorisation,
                                                   const base::Money& amount,
                                                   const std::string& key,
                                                   base::Deadline deadline) = 0;
  // Releases an authorisation that has not been captured.
  virtual absl::StatusOr<ProviderResponse> void_authorisation(const std::string& authorisation,
                                                              const std::string& key,
                                                              base::Deadline deadline) = 0;
  // Returns the outcome recorded for `key`. Has no side effects.
  virtual absl::StatusOr<ProviderResponse> lookup(const std::string& key,
                                                  base::Deadline deadline) = 0;
  // Closes the key of an authorisation, so that a later authorise() or capture() of it fails.
  // Returns the key's earlier outcome, or kClosed if it had none.
  virtual absl::StatusOr<ProviderResponse> cancel(const std::string& key,
                                                  base::Deadline deadline) = 0;
};

// One entry of the provider's own ledger.
struct ProviderOperation {
  std::string key;
  std::string kind;     // authorise, capture, void or refund
  std::string outcome;  // approved, declined, closed or open
  std::string reason;
  base::Money amount;
  bool closed = false;   // The key was canceled.
  std::string key_hash;  // As passed to authorise().
  base::WallMs created_ms = 0;
  std::string intent_id = {};   // Empty unless derived from an intent (intent_operations.h).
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
