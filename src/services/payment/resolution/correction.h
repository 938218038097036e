#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "payment/refunds/refund_provider.h"

// The corrective refund that returns money which the provider captured and the shop must not keep
// (docs/protocol.md E9). It is not a refund of the order and has no attempt row. Performs no I/O.
namespace bookstore::payment {

inline constexpr std::string_view kCorrectionMarker = ":correction:";

// Returns true if `attempt_id` belongs to a corrective refund.
inline bool is_correction(std::string_view attempt_id) {
  return attempt_id.find(kCorrectionMarker) != std::string_view::npos;
}

// A payment as the provider reports it. Amounts are in minor units.
struct CapturedPayment {
  PaymentReference payment;
  bool sold = false;  // The decision is COMMIT.
  int64_t total_minor = 0;
  int64_t captured_minor = 0;
  std::span<const ProviderRefund> refunds = {};
  std::span<const ProviderDispute> disputes = {};
};

struct Correction {
  // The sum of the corrective refunds that have not failed, including `refund`.
  int64_t refunded_minor = 0;
  int64_t written_off_minor = 0;    // What the capture of a sold order lacks.
  std::optional<NewRefund> refund;  // Must still be sent.
};

// For a sold order, refunds what exceeds its total. For an unsold one, refunds everything that
// neither a refund nor a lost dispute has returned. Equal lists yield an equal idempotency key, and
// the key of an excess changes only after the provider has listed the previous refund as failed.
Correction plan_correction(const CapturedPayment& captured);

}  // namespace bookstore::payment
