#pragma once

#include "orchestrator/orders_api/order_subscription.h"

namespace bookstore::orchestrator {

// GET /v1/orders/{id}/events: the order as it is, and again after each change, as Server-Sent
// Events until its state is final. An event's data is what GET /v1/orders/{id} answers, its id the
// order's version. A browser that lost its connection sends the last id it has (Last-Event-ID) and
// hears only what is new; 204 tells it that there is nothing more.
class OrderEvents final : public OrderFollower {
 public:
  OrderEvents(const Source& source, Keeper& keeper, std::shared_ptr<http::Exchange> exchange,
              base::OrderId order_id);

 private:
  bool on_order(const orders::Order& order, bool last) override;
  bool on_failure(std::string_view code) override;

  bool begun_ = false;
  int64_t sent_revision_;  // 0: none yet
};

}  // namespace bookstore::orchestrator
