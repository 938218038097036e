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
constexpr base::DurationMs kSubmittingMs = 1'000;

// Returns true if the state is terminal or waits for an operator.
bool at_rest(orders::State state) {
  return orders::terminal(state) || state == orders::State::kInReview ||
         state == orders::State::kNeedsAttention;
}

// Serves GET /v1/orders/{id} with a single response, sent once ends_wait() holds or time runs out.
class OneAnswer final : public OrderFollower {
 public:
  // A `wait_ms` of 0 means that the client did not request a long poll.
  OneAnswer(const Source& source, Keeper& keeper, std::shared_ptr<http::Exchange> exchange,
            base::OrderId order_id, base::DurationMs wait_ms)
      : OrderFollower(source, keeper, std::move(exchange), std::move(order_id),
                      source.clock.steady_ms() + (wait_ms > 0 ? wait_ms : kSubmittingMs)),
        known_etag_(exchange_->request().header("If-None-Match")),
        wait_ms_(wait_ms) {}

 private:
  bool on_order(const orders::Order& order, bool last) override {
    if (!last && !ends_wait(order)) return false;
    http::Response response = order_response(exchange_->request(), order);
    if (wait_ms_ > 0) {
      response.headers.set("Preference-Applied", "wait=" + std::to_string(wait_ms_ / 1'000));
    }
    exchange_->respond(std::move(response));
    return true;
  }
  bool on_failure(std::string_view code) override {
    refuse(*exchange_, code);
    return true;
  }

  bool ends_wait(const orders::Order& order) const {
    if (wait_ms_ == 0) return order.state != orders::State::kSubmitting;
    if (known_etag_.empty()) return at_rest(order.state);
    return orders::terminal(order.state) ||
           !names_etag(known_etag_, checkout::order_etag(order.revision));
  }

  const std::string known_etag_;
  const base::DurationMs wait_ms_;
};

}  // namespace

http::Response order_response(const http::Request& request, const orders::Order& order) {
  return conditional(request, checkout::order_etag(order.revision),
                     {200, {{"Content-Type", "application/json"}}, checkout::order_body(order)});
}

OrderWaits::OrderWaits(const OrderFollower::Source& source) : source_(source) {
  task_.start({.thread_name = "subscriptions"}, [this](std::stop_token) { return serve_next_due(); });
}

OrderWaits::~OrderWaits() {
  stop();
  task_.stop();
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return followers_.empty(); });
}

void OrderWaits::answer(std::shared_ptr<http::Exchange> exchange, base::OrderId order_id) {
  const auto wait_ms = preferred_wait_ms(exchange->request().headers).value_or(0);
  begin(std::make_shared<OneAnswer>(source_, keeper(), std::move(exchange), std::move(order_id),
                                    wait_ms));
}

void OrderWaits::stream(std::shared_ptr<http::Exchange> exchange, base::OrderId order_id) {
  begin(std::make_shared<OrderEvents>(source_, keeper(), std::move(exchange), std::move(order_id)));
}

// Registers the subscription before its first read, so that no later change is missed.
void OrderWaits::begin(FollowerPtr follower) {
  bool waits;
  {
    const std::lock_guard lock(mutex_);
    waits = !task_.stop_requested() && followers_.size() < kWaitingMax;
    followers_.emplace(follower->order_id().value, follower);
    if (waits) wake_locked(follower->due_ms(), follower);
  }
  follower->begin(waits);
}

void OrderWaits::ended(const OrderFollower& follower) {
  decltype(followers_)::node_type kept;  // Destroyed after the lock is released.
  const std::lock_guard lock(mutex_);
  const auto [begin, end] = followers_.equal_range(follower.order_id().value);
  const auto found =
      std::find_if(begin, end, [&](const auto& each) { return each.second.get() == &follower; });
  wakes_.erase({follower.due_ms(), found->second});
  kept = followers_.extract(found);
  if (task_.stop_requested()) changed_.notify_all();
}

void OrderWaits::look_later(FollowerPtr follower) {
  const std::lock_guard lock(mutex_);
  wake_locked(source_.clock.steady_ms() + kRetryMs, std::move(follower));
}

void OrderWaits::wake_locked(base::SteadyMs at_ms, FollowerPtr follower) {
  wakes_.emplace(at_ms, std::move(follower));
  task_.wake(at_ms - source_.clock.steady_ms());
}

// Serves the earliest timer if it is due. Returns the delay until the next call.
base::DurationMs OrderWaits::serve_next_due() {
  std::unique_lock lock(mutex_);
  if (wakes_.empty()) return base::PeriodicTask::kNever;
  const base::SteadyMs now_ms = source_.clock.steady_ms();
  if (wakes_.begin()->first > now_ms) return wakes_.begin()->first - now_ms;
  const FollowerPtr follower = std::move(wakes_.extract(wakes_.begin()).value().second);
  lock.unlock();
  follower->due_ms() > now_ms ? follower->look() : follower->end();
  return 0;
}

void OrderWaits::stop() {
  task_.request_stop();
  std::multimap<std::string, FollowerPtr> waiting;
  {
    const std::lock_guard lock(mutex_);
    waiting = followers_;
  }
  for (const auto& [order_id, follower] : waiting) follower->end();
}

void OrderWaits::moved(const std::string& order_id) {
  std::vector<FollowerPtr> concerned;
  {
    const std::lock_guard lock(mutex_);
    const auto [begin, end] = followers_.equal_range(order_id);
    for (auto it = begin; it != end; ++it) concerned.push_back(it->second);
  }
  for (const FollowerPtr& follower : concerned) follower->look();
}

void OrderWaits::all_may_have_moved() {
  std::multimap<std::string, FollowerPtr> waiting;
  {
    const std::lock_guard lock(mutex_);
    waiting = followers_;
  }
  for (const auto& [order_id, follower] : waiting) follower->look();
}

size_t OrderWaits::waiting() const {
  const std::lock_guard lock(mutex_);
  return followers_.size();
}

}  // namespace bookstore::orchestrator
