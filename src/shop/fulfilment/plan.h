#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "fulfilment/record.h"

// Decides whether a change to a completed order is allowed, and what it contains (docs/protocol.md
// section B). All functions are pure, and leave the ids and times of their results empty.
namespace bookstore::fulfilment {

// Limits per order. Shipping or refunding all that is left is exempt, as is an unmatched refund.
inline constexpr size_t kShipmentsMax = 100;
inline constexpr size_t kRefundsMax = 50;
inline constexpr size_t kWithdrawalsMax = 20;
inline constexpr size_t kAttemptsPerRefundMax = 5;
// How long a refund must have been `unknown` before it may be retried or paid outside (B3).
inline constexpr base::DurationMs kUnknownWaitMs = 24 * 3'600'000;
// The reason of the refund that a buyer's cancellation creates.
inline constexpr std::string_view kReasonCanceledByBuyer = orders::kReasonCanceled;

// The Rejection::code of an action that only lacks RefundAction::provider_listed.
inline constexpr std::string_view kCodeNotListed = "not_listed";

// Why a request changed nothing.
struct Rejection {
  // A problem code of the API: no_such_order, no_such_refund, no_such_shipment,
  // order_not_completed, stale_version, order_disputed, too_late_to_cancel, key_reused,
  // action_refused or validation_failed.
  std::string_view problem;
  std::string detail;
  std::string pointer = {};    // JSON Pointer of the field at fault. May be empty.
  std::string_view code = {};  // What is wrong with that field, such as "too_large".
};

template <class Value>
using Planned = std::variant<Value, Rejection>;

struct ShipmentRequest {
  std::vector<ShipmentLine> lines;  // Empty means all that is left. Quantities are above 0.
  std::string carrier;
  std::string tracking_number;
  std::string tracking_url;
};

struct RefundLine {
  std::string book_id;
  uint32_t quantity = 0;  // Above 0.
  // True takes shipped copies and false unshipped ones. If unset, unshipped copies are taken first.
  std::optional<bool> returned = {};
  bool restock = false;
};

// Exactly one of these is set: `all`; `lines`, `delivery` or both; `amount_minor`.
struct RefundRequest {
  std::string reason;
  bool all = false;
  bool restock = false;  // With `all`: restocks every copy that the refund takes.
  std::vector<RefundLine> lines = {};
  bool delivery = false;
  int64_t amount_minor = 0;
  std::string book_id = {};  // With `amount_minor`: takes it from this book alone.
  // Books this unmatched refund instead of sending a new one (B4). If it exceeds the price of the
  // lines and the delivery, the excess is an amount without a book.
  std::string provider_refund_id = {};
  // Whether a lost dispute was about what is refunded, and has therefore paid for it (B5). If
  // unset, that is assumed for lines whose price equals Balance::unassigned_minor.
  std::optional<bool> disputed = {};
};

// An operator's decision about a refund that has not been paid (B3, B4).
struct RefundAction {
  enum class Kind : uint8_t { kRetry, kPaidOutside, kAssign };
  Kind kind = Kind::kRetry;
  std::string provider_refund_id = {};  // With kAssign.
  bool provider_listed = false;         // The provider's refunds were listed for this request.
};

// Rejects any version other than the order's, so that two operators cannot act on the same view.
std::optional<Rejection> check_version(const Record& record, int64_t version);

Planned<Shipment> plan_shipment(const Record& record, const ShipmentRequest& request);

// `shipment` is an element of record.shipments.
std::optional<Rejection> check_void(const Record& record, const Shipment& shipment);

// A member that is unset or equal to the order's changes nothing. The caller validates both.
struct RecipientRequest {
  std::optional<orders::ShippingAddress> destination;
  std::optional<std::string> email;
};
// Allows another destination only while copies are left to ship, and if it has the same charges.
std::optional<Rejection> check_recipient(const Record& record, const RecipientRequest& request,
                                         const selling::Settings& settings);

// Returns true if it is too late for the buyer to cancel, and a copy has not been refunded.
bool can_withdraw(const Record& record);
// Returns true if the open withdrawal has this note, and no refund has followed it.
bool repeats_withdrawal(const Record& record, std::string_view note);

struct RefundPlan {
  // A new refund has one attempt. It has none if its amount is 0 (kSucceeded), or if lost disputes
  // have paid all of it (kFailed).
  Refund refund;
  // A new refund without an attempt for the part that lost disputes have paid, or that an assigned
  // refund has not paid. An attempt thus always has its refund's amount, and a reversed dispute
  // leaves a failed refund that can be retried.
  std::optional<Refund> rest = {};
  // An unmatched refund that exceeds what is refundable has paid a part of what the shop owes.
  // These are the refunds from which its booking takes the excess, as they are afterwards.
  std::vector<Refund> reduced = {};
};
Planned<RefundPlan> plan_refund(const Record& record, const RefundRequest& request);

// Returns `refund`, an element of record.refunds, as it is after the action. A new attempt has an
// empty id. The assignment of a larger unmatched refund instead returns a new refund of that
// amount, and `refund` is among the reduced ones.
Planned<RefundPlan> plan_refund_action(const Record& record, const Refund& refund,
                                       const RefundAction& action, base::WallMs now_ms);

// Splits a refund that has just failed: its `overpaid_minor` is marked as paid outside, and only
// the rest is owed again.
RefundPlan plan_failure_of_overpayment(Refund refund);

// Returns the refunds that were marked as paid outside for a lost dispute in `before`, and are owed
// again in `after`, which differs only in its disputes.
std::vector<RefundPlan> plan_dispute_reversal(const Record& before, const Record& after);

}  // namespace bookstore::fulfilment
