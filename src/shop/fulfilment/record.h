#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/describe.h"
#include "ids/ids.h"
#include "money/money.h"
#include "orders/order.h"
#include "selling/pricing/cart.h"

// Everything that has happened to an order since its payment, as plain values. Amounts are in minor
// units of the order's currency. Lists are in order of creation.
namespace bookstore::fulfilment {

struct ShipmentLine {
  std::string book_id;
  uint32_t quantity = 0;
};

// Why a shipment was voided (docs/protocol.md B10).
inline constexpr std::string_view kNeverSent = "never_sent";
inline constexpr std::string_view kParcelLost = "lost";

struct Shipment {
  std::string id;
  base::WallMs created_at_ms = 0;
  std::string carrier;
  std::string tracking_number;  // May be empty.
  std::string tracking_url;     // May be empty.
  std::vector<ShipmentLine> lines;
  std::optional<std::string> voided = {};  // kNeverSent or kParcelLost.
};
// Both the columns that are read and the members of the admin API's JSON.
BOOST_DESCRIBE_STRUCT(Shipment, (),
                      (id, created_at_ms, carrier, tracking_number, tracking_url, voided))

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
  selling::Part goods;
  selling::Part delivery;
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
  selling::Part amount;  // The sum of the parts.
  RefundStatus status = RefundStatus::kRequested;
  base::WallMs status_changed_at_ms = 0;
  std::string failure;  // A reason code. Empty unless kFailed.
  std::vector<RefundPart> parts;
  std::vector<RefundAttempt> attempts;  // Empty if the amount is 0 or nothing was ever to be sent.
  bool names_book = false;              // An amount for the book of its only part.
  // The amount is owed, or was paid, in addition to the lost disputes (B5).
  bool net_of_disputes = false;
  // The part of a booked refund that the buyer had also received outside the provider (B4).
  int64_t overpaid_minor = 0;
};

// A refund that the provider lists and that belongs to no attempt (B4).
struct UnmatchedRefund {
  std::string provider_refund_id;
  int64_t amount_minor = 0;
  friend bool operator==(const UnmatchedRefund&, const UnmatchedRefund&) = default;
};

// An inquiry is an undecided dispute during which the provider still accepts refunds.
enum class DisputeStatus : uint8_t { kOpen, kInquiry, kWon, kLost };

constexpr bool is_decided(DisputeStatus status) {
  return status == DisputeStatus::kWon || status == DisputeStatus::kLost;
}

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
// Both the columns that are read and the members of the admin API's JSON.
BOOST_DESCRIBE_STRUCT(Withdrawal, (), (declared_at_ms, note, open))

// The order may be in any state. Only a completed one has shipments, refunds or disputes.
struct Record {
  bool has_open_withdrawal() const { return !withdrawals.empty() && withdrawals.back().open; }

  orders::Order order;  // order.revision is the version that requests must name.
  // The next three are empty once the order is anonymised.
  orders::Customer customer;
  orders::Address billing_address;
  orders::ShippingAddress destination;  // The customer and billing address unless it is a gift.
  bool anonymised = false;
  std::string language;             // ISO 639. Empty if unknown.
  int64_t email_version = 0;        // The number of corrections of customer.email.
  std::vector<Shipment> shipments;  // Includes the voided ones.
  std::vector<Refund> refunds;
  std::vector<UnmatchedRefund> unmatched_refunds;
  std::vector<Dispute> disputes;
  std::vector<Withdrawal> withdrawals;
  int64_t written_off_minor = 0;               // The part of the total that was never captured.
  std::optional<selling::Seller> seller = {};  // At the time of the order.
  bool hidden = false;                         // A trial order of a shop that is live.
};

// What is left to ship, return and refund of an order (docs/protocol.md B1, B5, B6). All functions
// are pure.

enum class Status : uint8_t {
  kUnshipped,
  kPartlyShipped,
  kShipped,   // Nothing is left to ship, and at least one copy was shipped.
  kCanceled,  // Every copy was refunded before it was shipped.
};

// Return the names that the API and the database use, such as "partly_shipped".
std::string_view to_text(Status status);
std::string_view to_text(RefundStatus status);
std::string_view to_text(DisputeStatus status);

// The counts are copies of one order line.
struct LineBalance {
  uint32_t shipped = 0;
  uint32_t refunded_unshipped = 0;
  uint32_t returned = 0;     // Shipped, then refunded.
  uint32_t to_ship = 0;      // quantity - shipped - refunded_unshipped
  uint32_t returnable = 0;   // shipped - returned
  selling::Part goods_left;  // Not yet refunded.
  selling::Part delivery_left;
  int64_t goods_paid_minor = 0;
  bool has_named_amount = false;  // See Refund::names_book.
  // The money that the shop still has for copies that were refunded without it.
  int64_t due_minor = 0;
};

struct Balance {
  std::vector<LineBalance> lines;  // Parallel to record.order.lines.
  Status status = Status::kUnshipped;
  selling::Part refunded;          // All refunds, whatever their status.
  int64_t unrefunded_minor = 0;    // The total less `refunded` and the amount written off.
  int64_t charged_back_minor = 0;  // The sum of the lost disputes.
  // How much of each refund the lost disputes have paid. Parallel to record.refunds.
  std::vector<int64_t> settled_minor;
  int64_t unassigned_minor = 0;  // The part of the lost disputes that has paid no refund.
  selling::Part refundable;      // unrefunded_minor - unassigned_minor, and at least 0.
  selling::Part delivery_left;
  bool dispute_open = false;   // The provider refunds nothing until it is decided.
  bool fraud_claimed = false;  // In a dispute or inquiry that is not won.
};

// Meaningful for a completed order. An amount that was written off is taken from all parts in
// proportion, before any refund.
Balance balance_of(const Record& record);

// Returns true if a copy is left to ship or to return.
bool has_copies_left(const Balance& balance);

// Returns true if a dispute is open, claims fraud, or has returned all that was left (B5).
bool dispute_blocks_shipments(const Balance& balance);

// In the next three functions, `refund` has the id of an element of record.refunds.

// Returns how much of the refund the lost disputes have paid.
int64_t settled_minor(const Record& record, const Refund& refund);
// Returns true if the refund is failed or unknown, but lost disputes have paid all of it.
bool is_charged_back(const Record& record, const Refund& refund);
// Returns true if the buyer has received all of the refund, by any means.
bool is_paid(const Record& record, const Refund& refund);

// Compares a record with the payment service's view of its refunds and disputes (docs/protocol.md
// B2 to B5). All functions are pure.

struct AttemptState {
  std::string attempt_id;
  RefundStatus status = RefundStatus::kRequested;  // Never kPaidOutside.
  std::string failure = {};
};

// The reply of Payment.SyncRefunds.
struct ProviderState {
  std::vector<AttemptState> attempts;
  std::vector<UnmatchedRefund> unmatched = {};
  std::vector<Dispute> disputes = {};
};

struct ProviderChanges {
  bool empty() const { return refunds.empty() && !unmatched && disputes.empty(); }

  std::vector<Refund> refunds;                            // With their new status.
  std::optional<std::vector<UnmatchedRefund>> unmatched;  // The whole list, if it differs.
  std::vector<Dispute> disputes;                          // New, or with a new status or amount.
};

// Returns what `state` changes. A refund follows its newest attempt and only moves forward. A
// dispute moves from open or inquiry to lost to won, and may skip steps.
ProviderChanges compare_with_provider(const Record& record, const ProviderState& state);

// Returns the delay until the order's next sync, or nullopt if there is nothing to wait for.
// `tries` counts the syncs since the last request for one.
std::optional<base::DurationMs> next_sync_delay_ms(const Record& record, int64_t tries);
// Returns the delay after a sync that failed.
base::DurationMs sync_retry_delay_ms(int64_t tries);

}  // namespace bookstore::fulfilment
