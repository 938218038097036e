#include "orchestrator/orders_api/order_change_listener.h"

#include <algorithm>

#include "base/status.h"

namespace bookstore::orchestrator {
namespace {

constexpr char kChannel[] = "order_changed";
constexpr base::DurationMs kConnectTimeoutMs = 5'000;
// Timeout of one wait for a notification. Bounds the time to detect a dead connection.
constexpr base::DurationMs kListenTimeoutMs = 60'000;
constexpr base::DurationMs kReconnectDelayMs = 1'000;

}  // namespace

OrderChangeListener::OrderChangeListener(std::string conninfo, SubscriptionRegistry& subscriptions,
                                         RefundWorker& refunds, const base::Clock& clock)
    : conninfo_(std::move(conninfo)),
      subscriptions_(subscriptions),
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
  subscriptions_.notify(notification->payload);  // The order id.
  return absl::OkStatus();
}

}  // namespace bookstore::orchestrator
