#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "ids/ids.h"
#include "money/money.h"
#include "orders/order.h"
#include "shop/pricing/parts.h"

// Everything that has happened to an order since its payment, as plain values. Amounts are in minor
// units of the order's currency. Lists are in order of creation.
namespace bookstore::fulfilment {

struct ShipmentLine {
  std::string book_id;
  uint32_t quantity = 0;
};

struct Shipment {
  std::string id;
  base::WallMs created_at_ms = 0;
  std::string carrier;
  std::string tracking_number;  // May be empty.
  std::string tracking_url;     // May be empty.
  std::vector<ShipmentLine> lines;
};

// The status of a refund's newest attempt, or kPaidOutside (docs/protocol.md B2, B3).
enum class RefundStatus : uint8_t {
  kRequested,
  kUnknown,
  kPending,
  kSucceeded,
  kFailed,
  kPaidOutside,
};

// What a refund takes from one order line.
struct RefundPart {
  std::string book_id;
  uint32_t unshipped = 0;  // Copies that will not be shipped.
  uint32_t returned = 0;   // Copies that were shipped.
  uint32_t restocked = 0;  // At most unshipped + returned.
  shop::Part goods;
  shop::Part delivery;
};

struct RefundAttempt {
  std::string id;
  std::string assigned_refund_id;  // The provider's id, if an operator assigned it (B4).
  int64_t amount_minor = 0;        // The refund's amount when the attempt was made.
};

struct Refund {
  std::string id;
  base::WallMs created_at_ms = 0;
  std::string reason;
  shop::Part amount;  // The sum of the parts.
  RefundStatus status = RefundStatus::kRequested;
  base::WallMs status_changed_at_ms = 0;
  std::string failure;  // The provider's reason code. Empty unless kFailed.
  std::vector<RefundPart> parts;
  std::vector<RefundAttempt> attempts;  // Empty if the amount is 0.
};

// A refund that the provider lists and that belongs to no attempt (B4).
struct UnmatchedRefund {
  std::string provider_refund_id;
  int64_t amount_minor = 0;
  friend bool operator==(const UnmatchedRefund&, const UnmatchedRefund&) = default;
};

enum class DisputeStatus : uint8_t { kOpen, kWon, kLost };

struct Dispute {
  std::string id;
  DisputeStatus status = DisputeStatus::kOpen;
  std::string reason;
  int64_t amount_minor = 0;
  bool label_pending = false;  // The order's fraud label does not reflect `status` yet.
};

// The buyer's declaration of withdrawal from the purchase.
struct Withdrawal {
  base::WallMs declared_at_ms = 0;
  std::string note;
  bool open = true;
};

// The order may be in any state. Only a completed one has shipments, refunds or disputes.
struct Record {
  orders::Order order;  // order.revision is the version that requests must name.
  // The next three are empty once the order is anonymised.
  orders::Customer customer;
  orders::Address billing_address;
  orders::ShippingAddress destination;  // The customer and billing address unless it is a gift.
  bool anonymised = false;
  std::string language;  // ISO 639. Empty if unknown.
  std::vector<Shipment> shipments;
  std::vector<Refund> refunds;
  std::vector<UnmatchedRefund> unmatched_refunds;
  std::vector<Dispute> disputes;
  std::optional<Withdrawal> withdrawal;
  int64_t written_off_minor = 0;  // The part of the total that was never captured.
};

}  // namespace bookstore::fulfilment
