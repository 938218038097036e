#include "orchestrator/orders_api/order_subscription.h"

#include <utility>

#include "telemetry/throttle.h"

namespace bookstore::orchestrator {
namespace {

constexpr base::DurationMs kReadMs = 1'000;

}  // namespace

OrderFollower::OrderFollower(const Source& source, Keeper& keeper,
                             std::shared_ptr<http::Exchange> exchange, base::OrderId order_id,
                             base::SteadyMs due_ms)
    : exchange_(std::move(exchange)),
      source_(source),
      keeper_(keeper),
      order_id_(std::move(order_id)),
      due_ms_(due_ms) {}

void OrderFollower::begin(bool waits) {
  exchange_->on_close([weak = weak_from_this()] {  // The client has disconnected.
    if (const auto self = weak.lock()) self->finish();
  });
  waits ? look() : end();
}

void OrderFollower::end() {
  {
    const std::lock_guard lock(mutex_);
    last_ = true;
  }
  look();
}

void OrderFollower::look() {
  {
    const std::lock_guard lock(mutex_);
    if (done_) return;
    again_ = reading_;
    if (reading_) return;
    reading_ = true;
  }
  if (!source_.database.try_submit([self = shared_from_this()] { self->read(); })) {
    fail("overloaded");
  }
}

void OrderFollower::read() {
  bool last;
  {
    const std::lock_guard lock(mutex_);
    if (done_) return;
    again_ = false;
    last = last_;
  }
  const auto order = source_.orders.read(order_id_, base::Deadline::after(source_.clock, kReadMs));
  if (absl::IsNotFound(order.status())) return fail("no_such_order");
  if (!order.ok()) {
    telemetry::Throttle("order_read_failed", "", 1'000, 10)
        .log(telemetry::Level::kWarning,
             {{"order_id", order_id_.value}, {"reason", order.status().ToString()}});
    return fail("database_unavailable");
  }
  if (on_order(*order, last)) return finish();
  bool again;
  {
    const std::lock_guard lock(mutex_);
    reading_ = false;
    again = again_;
  }
  if (again) look();
}

void OrderFollower::fail(std::string_view code) {
  bool over = on_failure(code);
  {
    const std::lock_guard lock(mutex_);
    reading_ = false;
    over = over || last_;
  }
  if (over) return finish();
  keeper_.look_later(shared_from_this());
}

void OrderFollower::finish() {
  {
    const std::lock_guard lock(mutex_);
    if (std::exchange(done_, true)) return;
  }
  keeper_.ended(*this);
}

}  // namespace bookstore::orchestrator
