#pragma once

#include <cstdint>

#include "orders/order.h"
#include "orders/state.h"

namespace bookstore::order_executor {

// Enumerations shared by the state machine and the coordinator. Order states come from
// orders/state.h. The log drives all transitions from `submitting`, the state of an order that the
// state machine has not accepted yet.
using orders::ShippingClass;
using orders::State;
inline constexpr int kShippingClasses = 3;

enum class Decision : uint8_t { kNone = 0, kCommit = 1, kAbort = 2 };

// The participants that may hold a reservation for an aborted order. Only these receive Abort, so
// an out-of-stock order never reaches payment.
enum class AbortScope : uint8_t { kNone = 0, kInventory = 1, kBoth = 2 };

// The reason why an order needs attention. The Fail command is legal only for kCaptureRefused.
enum class AttentionKind : uint8_t { kProtocolViolation = 1, kCaptureRefused = 2 };

}  // namespace bookstore::order_executor
