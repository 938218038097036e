#pragma once

#include <cstdint>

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

}  // namespace bookstore::order_executor
