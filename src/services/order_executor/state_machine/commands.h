#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/clock.h"
#include "ids/ids.h"
#include "money/money.h"
#include "order_executor/state_machine/format_version.h"
#include "orders/order.h"
#include "orders/state.h"

namespace bookstore::order_executor {

// Enumerations shared by the order state machine and the two-phase commit coordinator. The Raft log
// drives every transition from State::kSubmitting on, the state of an order that the state machine
// has not accepted yet.
using orders::ShippingClass;
using orders::State;
inline constexpr int kShippingClasses = 3;

// The two-phase commit decision for an order; kNone while it is undecided.
enum class Decision : uint8_t { kNone = 0, kCommit = 1, kAbort = 2 };

// The participants (inventory, payment) that may hold a reservation for an aborted order. Only
// these receive Abort, so an out-of-stock order never reaches payment.
enum class AbortScope : uint8_t { kNone = 0, kInventory = 1, kBoth = 2 };

// The reason why an order needs attention from an operator: a
// participant's response conflicted with the protocol, or payment permanently declined the capture.
// The Fail command, an operator's abort after COMMIT, is legal only for kCaptureDeclined.
enum class AttentionKind : uint8_t { kProtocolViolation = 1, kCaptureDeclined = 2 };

// One order line.
struct Line {
  std::string book_id;
  uint32_t quantity = 0;
  friend bool operator==(const Line&, const Line&) = default;
};

// The commands in the Raft log, which OrderStateMachine applies, and their encoding. A `clock`
// field holds the order's encoded vector clock after the event that the command records, so that a
// later leader can continue the same history. Cluster time is the highest Entry::time_ms applied so
// far, so it is the same on every member. The participants are inventory and payment.
//
// Submit adds an order to the queue, unless its id is already known, the queue is full, or cluster
// time has passed the deadline `accept_before_ms` (inclusive).
struct Submit {
  ids::OrderId id;
  std::vector<Line> lines;
  money::Money amount;
  std::string card_token;
  ShippingClass shipping_class = ShippingClass::kStandard;
  std::string clock;
  base::WallMs accept_before_ms = 0;
  // The parent of the execution's spans; may be empty.
  std::string traceparent = {};
  friend bool operator==(const Submit&, const Submit&) = default;
};

// Starts executing up to kBatchMax waiting orders, in the given sequence.
struct Begin {
  std::vector<ids::OrderId> ids;
  friend bool operator==(const Begin&, const Begin&) = default;
};

// Records the decision; this is the commit point of the two-phase commit. Only the first Decide of
// an order takes effect.
struct Decide {
  ids::OrderId id;
  Decision decision = Decision::kNone;
  AbortScope abort_scope = AbortScope::kBoth;  // Read only for kAbort.
  std::string reason;                          // For example out_of_stock or card_declined.
  std::string clock;
  friend bool operator==(const Decide&, const Decide&) = default;
};

// Completes or fails an order after all participants have acknowledged the decision.
struct Finish {
  ids::OrderId id;
  std::string clock;
  friend bool operator==(const Finish&, const Finish&) = default;
};

// Marks an order as needing attention. Its execution continues only after an operator acts.
struct MarkNeedsAttention {
  ids::OrderId id;
  AttentionKind kind = AttentionKind::kProtocolViolation;
  std::string reason;
  std::string clock;
  friend bool operator==(const MarkNeedsAttention&, const MarkNeedsAttention&) = default;
};

// Resumes an order that needs attention. Issued by an operator.
struct Resume {
  ids::OrderId id;
  friend bool operator==(const Resume&, const Resume&) = default;
};

// Aborts an order whose capture was permanently declined: the authorisation is voided, the stock is
// released and the order fails. Issued by an operator.
struct Fail {
  ids::OrderId id;
  std::string reason;
  friend bool operator==(const Fail&, const Fail&) = default;
};

// Cancels a waiting order. Illegal after Begin.
struct Cancel {
  ids::OrderId id;
  std::string reason;
  friend bool operator==(const Cancel&, const Cancel&) = default;
};

// An order whose terminal row is durable in PostgreSQL, with the latest Submit deadline ever
// written to that row. The row is final, so no Submit with a later deadline can exist
// (docs/adr/0006).
struct RetiredOrder {
  ids::OrderId id;
  base::WallMs accept_before_ms = 0;
  friend auto operator<=>(const RetiredOrder&, const RetiredOrder&) = default;
};

// Replaces up to kBatchMax finished orders by small records that detect duplicate Submits. A record
// is dropped once cluster time passes its `accept_before_ms`, when a duplicate would be expired.
struct Retire {
  std::vector<RetiredOrder> orders;
  friend bool operator==(const Retire&, const Retire&) = default;
};

// Sets the queue parameters. They are replicated because they determine the dispatch order. Orders
// that are already queued keep their keys.
struct Configure {
  // Maximum waiting orders.
  uint64_t queue_capacity = 100'000;
  // Maximum executing orders.
  uint32_t executing_capacity = 64;
  // Per shipping class (express, standard, economy), added to the enqueue time to form the queue
  // key; the smallest key goes first. An order overtakes another by key only if it arrives later by
  // less than the difference of their offsets.
  base::DurationMs class_offset_ms[kShippingClasses] = {0, 30'000, 120'000};
  friend bool operator==(const Configure&, const Configure&) = default;
};

// Advances cluster time and has no other effect.
struct AdvanceTime {
  friend bool operator==(const AdvanceTime&, const AdvanceTime&) = default;
};

// Upgrades the cluster's data format (format_version.h), once every member can read `format`. This
// entry itself is still encoded in the previous format.
struct RaiseFormat {
  uint32_t format = kFormat;
  std::string version;  // A software version that reads `format`, for error messages.
  friend bool operator==(const RaiseFormat&, const RaiseFormat&) = default;
};

using Command = std::variant<Submit, Begin, Decide, Finish, MarkNeedsAttention, Resume, Fail,
                             Cancel, Retire, Configure, AdvanceTime, RaiseFormat>;

struct Entry {
  base::WallMs time_ms = 0;  // Cluster time at which the entry was proposed.
  Command command;
  friend bool operator==(const Entry&, const Entry&) = default;
};

// Maximum number of orders in one participant call, Begin or Retire.
inline constexpr size_t kBatchMax = 32;

const char* command_name(const Command& command);

// Encodes and decodes a log entry (base/bytes.h). The first byte is the format version.
// decode_entry() returns nullopt for malformed input or an unsupported format.
std::string encode_entry(const Entry& entry, uint32_t format = kFormat);
std::optional<Entry> decode_entry(std::string_view bytes);

}  // namespace bookstore::order_executor
