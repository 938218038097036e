#pragma once

#include "contracts/methods.h"
#include "order_executor/state_machine/order_state_machine.h"

namespace bookstore::order_executor {

// Conversions from state machine types to their protobuf equivalents, used by the gRPC handlers. A
// state that precedes acceptance by the executor, such as kSubmitting, fails a CHECK.
contracts::executor::OrderState wire_state(State state);
contracts::common::ShippingClass wire_class(ShippingClass shipping_class);
contracts::executor::GetOrderReply wire_order(const OrderSummary& summary);

}  // namespace bookstore::order_executor
