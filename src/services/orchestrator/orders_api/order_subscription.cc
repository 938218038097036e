#include "orchestrator/orders_api/order_subscription.h"

#include <utility>

#include "telemetry/throttle.h"

namespace bookstore::orchestrator {
namespace {

constexpr base::DurationMs kOrderReadTimeoutMs = 5'000;

}  // namespace

OrderSubscription::OrderSubscription(const Source& source, Owner& owner,
                                     std::shared_ptr<http::Exchange> exchange,
                                     ids::OrderId order_id, base::SteadyMs due_ms)
    : exchange_(std::move(exchange)),
      source_(source),
      owner_(owner),
      order_id_(std::move(order_id)),
      due_ms_(due_ms) {}

void OrderSubscription::begin(bool may_wait) {
  exchange_->on_close([weak = weak_from_this()] {  // The client has disconnected.
    if (const auto self = weak.lock()) self->finish();
  });
  may_wait ? refresh() : end();
}

void OrderSubscription::end() {
  {
    const std::lock_guard lock(mutex_);
    last_ = true;
  }
  refresh();
}

void OrderSubscription::refresh() {
  {
    const std::lock_guard lock(mutex_);
    if (done_) return;
    reread_ = reading_;
    if (reading_) return;
    reading_ = true;
  }
  if (!failure_policy::submit_within(source_.limit, source_.database,
                                     failure_policy::TrafficClass::kCheckout, source_.clock,
                                     [self = shared_from_this()] { self->read(); })) {
    fail("overloaded");
  }
}

void OrderSubscription::read() {
  bool last;
  {
    const std::lock_guard lock(mutex_);
    if (done_) return;
    reread_ = false;
    last = last_;
  }
  const auto order =
      source_.orders.read(order_id_, base::Deadline::after(source_.clock, kOrderReadTimeoutMs));
  if (absl::IsNotFound(order.status())) return fail("no_such_order");
  if (!order.ok()) {
    telemetry::Throttle("order_read_failed", "", 1'000, 10)
        .log(telemetry::Level::kWarning,
             {{"order_id", order_id_.value}, {"reason", order.status().ToString()}});
    return fail("database_unavailable");
  }
  if (on_order(*order, last)) return finish();
  bool reread;
  {
    const std::lock_guard lock(mutex_);
    reading_ = false;
    reread = reread_;
  }
  if (reread) refresh();
}

void OrderSubscription::fail(std::string_view code) {
  bool finished = on_failure(code);
  {
    const std::lock_guard lock(mutex_);
    reading_ = false;
    finished = finished || last_;
  }
  if (finished) return finish();
  owner_.retry_later(shared_from_this());
}

void OrderSubscription::finish() {
  {
    const std::lock_guard lock(mutex_);
    if (std::exchange(done_, true)) return;
  }
  owner_.on_finished(*this);
}

}  // namespace bookstore::orchestrator
