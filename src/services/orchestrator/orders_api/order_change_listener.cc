#include "orchestrator/orders_api/order_change_listener.h"

#include <algorithm>

#include "base/status.h"
#include "orders/cards/declines.h"

namespace bookstore::orchestrator {
namespace {

constexpr char kChannel[] = "order_changed";
constexpr base::DurationMs kConnectTimeoutMs = 5'000;
// Timeout of one wait for a notification. Bounds the time to detect a dead connection.
constexpr base::DurationMs kListenTimeoutMs = 60'000;
constexpr base::DurationMs kReconnectDelayMs = 1'000;

}  // namespace

OrderChangeListener::OrderChangeListener(std::string conninfo, SubscriptionRegistry& subscriptions,
                                         checkout::Runner& runner, RefundWorker& refunds,
                                         const base::Clock& clock)
    : conninfo_(std::move(conninfo)),
      subscriptions_(subscriptions),
      runner_(runner),
      refunds_(refunds),
      clock_(clock) {
  task_.start({.thread_name = "order-changes"}, [this](std::stop_token stop) {
    listen(stop).IgnoreError();  // postgres::Listener logs connection errors.
    return kReconnectDelayMs;
  });
}

absl::Status OrderChangeListener::listen(const std::stop_token& stop) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      auto listener,
      postgres::Listener::open(conninfo_, {kChannel, fulfilment::kRefundSyncChannel}, clock_,
                               base::Deadline::after(clock_, kConnectTimeoutMs)));
  if (stop.stop_requested()) return absl::OkStatus();
  const std::stop_callback interrupt(stop, [&] { listener->interrupt(); });
  subscriptions_.notify_all();
  refunds_.wake();
  for (;;) BOOKSTORE_RETURN_IF_ERROR(dispatch_next(*listener));
}

absl::Status OrderChangeListener::dispatch_next(postgres::Listener& listener) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto notification,
                             listener.wait(base::Deadline::after(clock_, kListenTimeoutMs)));
  if (!notification) return absl::OkStatus();
  if (notification->channel == fulfilment::kRefundSyncChannel) {
    refunds_.wake();
    return absl::OkStatus();
  }
  // The payload is the order id, followed by a space and the reason if the executor ended the
  // order.
  const std::string& payload = notification->payload;
  const size_t id_length = std::min(payload.find(' '), payload.size());
  const std::string order_id = payload.substr(0, id_length);
  subscriptions_.notify(order_id);
  if (orders::is_card_decline(
          std::string_view(payload).substr(std::min(id_length + 1, payload.size())))) {
    runner_.report_decline(order_id);
  }
  return absl::OkStatus();
}

}  // namespace bookstore::orchestrator
