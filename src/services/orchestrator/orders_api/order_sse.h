#pragma once

#include "orchestrator/orders_api/order_subscription.h"
#include "orchestrator/orders_api/viewer.h"

namespace bookstore::orchestrator {

// Serves one GET /v1/orders/{id}/events request: sends the order as a Server-Sent Event immediately
// and after each change, until its state is terminal. The event data is the body of GET
// /v1/orders/{id}, and the event id is the order's revision.
//
// A reconnecting browser sends Last-Event-ID and does not receive that revision again. If it
// already has the terminal state, it gets 204, which stops further reconnects.
class OrderEventStream final : public OrderSubscription {
 public:
  OrderEventStream(const Source& source, Owner& owner, std::shared_ptr<http::Exchange> exchange,
                   ids::OrderId order_id, Viewer viewer);

 private:
  bool on_order(const orders::Order& order, bool last) override;
  bool on_failure(std::string_view code) override;

  const Viewer viewer_;
  bool started_ = false;
  int64_t sent_revision_;  // 0 if none was sent.
};

}  // namespace bookstore::orchestrator
