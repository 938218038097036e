#include "orchestrator/orders_api/subscription_registry.h"

#include <algorithm>
#include <vector>

#include "checkout/api/response.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"
#include "orchestrator/orders_api/order_sse.h"

namespace bookstore::orchestrator {
namespace {

// Delay before a failed read is retried.
constexpr base::DurationMs kRetryMs = 1'000;
// How long a plain GET waits for an order in state submitting. The shopper may already have
// received 202, while the projection from the executor's log has not updated the row yet.
constexpr base::DurationMs kSubmittingWaitMs = 1'000;

// Returns true if the state is terminal or waits for an operator.
bool is_settled(orders::State state) {
  return orders::terminal(state) || state == orders::State::kInReview ||
         state == orders::State::kNeedsAttention;
}

// Serves GET /v1/orders/{id} with a single response, sent once ends_wait() holds or time runs out.
class LongPoll final : public OrderSubscription {
 public:
  // A `wait_ms` of 0 means that the client did not request a long poll.
  LongPoll(const Source& source, Owner& owner, std::shared_ptr<http::Exchange> exchange,
           ids::OrderId order_id, Viewer viewer, base::DurationMs wait_ms)
      : OrderSubscription(source, owner, std::move(exchange), std::move(order_id),
                          source.clock.steady_ms() + (wait_ms > 0 ? wait_ms : kSubmittingWaitMs)),
        viewer_(std::move(viewer)),
        known_etag_(exchange_->request().header("If-None-Match")),
        wait_ms_(wait_ms) {}

 private:
  bool on_order(const orders::Order& order, bool last) override {
    if (!last && !ends_wait(order)) return false;
    http::Response response =
        conditional_response(exchange_->request(), checkout::order_etag(order.revision),
                             {200, {{"Content-Type", "application/json"}}, viewer_.body_of(order)});
    // Both views have the same ETag, so a cache could revalidate one as the other.
    response.headers.set("Cache-Control", "no-store");
    if (wait_ms_ > 0) {
      response.headers.set("Preference-Applied", "wait=" + std::to_string(wait_ms_ / 1'000));
    }
    exchange_->respond(std::move(response));
    return true;
  }
  bool on_failure(std::string_view code) override {
    respond_error(*exchange_, code);
    return true;
  }

  bool ends_wait(const orders::Order& order) const {
    if (wait_ms_ == 0) return order.state != orders::State::kSubmitting;
    if (known_etag_.empty()) return is_settled(order.state);
    return orders::terminal(order.state) ||
           !etag_matches(known_etag_, checkout::order_etag(order.revision));
  }

  const Viewer viewer_;
  const std::string known_etag_;
  const base::DurationMs wait_ms_;
};

}  // namespace

SubscriptionRegistry::SubscriptionRegistry(const OrderSubscription::Source& source)
    : source_(source) {
  task_.start({.thread_name = "subscriptions"},
              [this](std::stop_token) { return serve_next_due(); });
}

SubscriptionRegistry::~SubscriptionRegistry() {
  stop();
  task_.stop();
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return subscriptions_.empty(); });
}

void SubscriptionRegistry::poll(std::shared_ptr<http::Exchange> exchange, ids::OrderId order_id,
                                Viewer viewer) {
  const auto wait_ms = preferred_wait_ms(exchange->request().headers).value_or(0);
  begin(std::make_shared<LongPoll>(source_, owner(), std::move(exchange), std::move(order_id),
                                   std::move(viewer), wait_ms));
}

void SubscriptionRegistry::stream(std::shared_ptr<http::Exchange> exchange, ids::OrderId order_id,
                                  Viewer viewer) {
  begin(std::make_shared<OrderEventStream>(source_, owner(), std::move(exchange),
                                           std::move(order_id), std::move(viewer)));
}

// Registers the subscription before its first read, so that no later change is missed.
void SubscriptionRegistry::begin(SubscriptionPtr subscription) {
  bool may_wait;
  {
    const std::lock_guard lock(mutex_);
    may_wait = !task_.stop_requested();
    subscriptions_.emplace(subscription->order_id().value, subscription);
    if (may_wait) schedule_locked(subscription->due_ms(), subscription);
  }
  subscription->begin(may_wait);
}

void SubscriptionRegistry::on_finished(const OrderSubscription& subscription) {
  decltype(subscriptions_)::node_type removed;  // Destroyed after the lock is released.
  const std::lock_guard lock(mutex_);
  const auto [begin, end] = subscriptions_.equal_range(subscription.order_id().value);
  const auto found = std::find_if(
      begin, end, [&](const auto& each) { return each.second.get() == &subscription; });
  timers_.erase({subscription.due_ms(), found->second});
  removed = subscriptions_.extract(found);
  if (task_.stop_requested()) changed_.notify_all();
}

void SubscriptionRegistry::retry_later(SubscriptionPtr subscription) {
  const std::lock_guard lock(mutex_);
  schedule_locked(source_.clock.steady_ms() + kRetryMs, std::move(subscription));
}

void SubscriptionRegistry::schedule_locked(base::SteadyMs at_ms, SubscriptionPtr subscription) {
  timers_.emplace(at_ms, std::move(subscription));
  task_.wake(at_ms - source_.clock.steady_ms());
}

// Serves the earliest timer if it is due. Returns the delay until the next call.
base::DurationMs SubscriptionRegistry::serve_next_due() {
  std::unique_lock lock(mutex_);
  if (timers_.empty()) return base::PeriodicTask::kNever;
  const base::SteadyMs now_ms = source_.clock.steady_ms();
  if (timers_.begin()->first > now_ms) return timers_.begin()->first - now_ms;
  const SubscriptionPtr subscription = std::move(timers_.extract(timers_.begin()).value().second);
  lock.unlock();
  subscription->due_ms() > now_ms ? subscription->refresh() : subscription->end();
  return 0;
}

void SubscriptionRegistry::stop() {
  task_.request_stop();
  std::multimap<std::string, SubscriptionPtr> snapshot;
  {
    const std::lock_guard lock(mutex_);
    snapshot = subscriptions_;
  }
  for (const auto& [order_id, subscription] : snapshot) subscription->end();
}

void SubscriptionRegistry::notify(const std::string& order_id) {
  std::vector<SubscriptionPtr> affected;
  {
    const std::lock_guard lock(mutex_);
    const auto [begin, end] = subscriptions_.equal_range(order_id);
    for (auto it = begin; it != end; ++it) affected.push_back(it->second);
  }
  for (const SubscriptionPtr& subscription : affected) subscription->refresh();
}

void SubscriptionRegistry::notify_all() {
  std::multimap<std::string, SubscriptionPtr> snapshot;
  {
    const std::lock_guard lock(mutex_);
    snapshot = subscriptions_;
  }
  for (const auto& [order_id, subscription] : snapshot) subscription->refresh();
}

size_t SubscriptionRegistry::size() const {
  const std::lock_guard lock(mutex_);
  return subscriptions_.size();
}

}  // namespace bookstore::orchestrator
