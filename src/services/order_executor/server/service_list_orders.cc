// The gRPC handler that lists the orders in a member's log, for `audit` and `reconcile`.
#include <algorithm>

#include "order_executor/server/proto_convert.h"
#include "order_executor/server/service.h"

namespace bookstore::order_executor {
namespace {

namespace wire = contracts::executor;

constexpr int kPageOrdersMax = 2'000;
constexpr size_t kPageBytesMax = 512 << 10;

wire::LoggedOrder logged_order(const OrderStateMachine& state, const ids::OrderId& id) {
  const OrderSummary summary = *state.find(id);
  wire::LoggedOrder logged;
  logged.set_order_id(id.value);
  logged.set_state(wire_state(summary.state));
  logged.set_reason(summary.reason);
  logged.set_index(summary.index);
  const Order* const order = state.order(id);
  if (order == nullptr) return logged;
  if (order->decision == Decision::kCommit) logged.set_decision(wire::ORDER_DECISION_COMMIT);
  if (order->decision == Decision::kAbort) logged.set_decision(wire::ORDER_DECISION_ABORT);
  logged.mutable_amount()->set_currency(order->amount.currency);
  logged.mutable_amount()->set_minor(order->amount.minor);
  for (const Line& line : order->lines) {
    auto& added = *logged.add_lines();
    added.set_book_id(line.book_id);
    added.set_quantity(line.quantity);
  }
  return logged;
}

wire::ListOrdersReply page_after(const OrderStateMachine& state, const ids::OrderId& after) {
  const std::vector<ids::OrderId> ids = state.known_ids();
  wire::ListOrdersReply page;
  size_t bytes = 0;
  for (auto id = std::upper_bound(ids.begin(), ids.end(), after);
       id != ids.end() && page.orders_size() < kPageOrdersMax && bytes < kPageBytesMax; ++id) {
    bytes += (*page.add_orders() = logged_order(state, *id)).ByteSizeLong();
  }
  return page;
}

}  // namespace

void add_list_orders(rpc::Server& server, Node& node) {
  server.handle_async(
      wire::kListOrders,
      [&node](const std::shared_ptr<rpc::ServerCall>&, const wire::ListOrdersRequest& request,
              const std::function<void(absl::StatusOr<wire::ListOrdersReply>)>& respond) {
        node.read_log([respond, after = request.after()](absl::StatusOr<OrderStateMachine> state) {
          if (!state.ok()) return respond(state.status());
          respond(page_after(*state, {after}));
        });
      });
}

}  // namespace bookstore::order_executor
