#include "orders/routes/subscriptions.h"

#include <algorithm>
#include <limits>
#include <vector>

#include "absl/strings/str_cat.h"
#include "api/request_headers.h"
#include "base/status.h"
#include "checkout/api/response.h"
#include "fulfilment/refund_sync.h"
#include "telemetry/throttle.h"

namespace bookstore::order_routes {
namespace {

constexpr base::DurationMs kOrderReadTimeoutMs = 5'000;
// Delay before a failed read is retried.
constexpr base::DurationMs kRetryMs = 1'000;
// How long a plain GET waits for an order in state submitting. The shopper may already have
// received 202, while the projection from the executor's log has not updated the row yet.
constexpr base::DurationMs kSubmittingWaitMs = 1'000;
// Sets the browser's reconnect delay. It is not zero because all clients of a process reconnect
// together when it exits.
constexpr char kRetryField[] = "retry: 2000\n\n";

constexpr char kChannel[] = "order_changed";
constexpr base::DurationMs kConnectTimeoutMs = 5'000;
// Timeout of one wait for a notification. Bounds the time to detect a dead connection.
constexpr base::DurationMs kListenTimeoutMs = 60'000;
constexpr base::DurationMs kReconnectDelayMs = 1'000;

}  // namespace

// --- One request ---

// Base class for one HTTP request that follows an order's status (long poll or Server-Sent Events).
// It reads the order, waits for a change notification or its deadline, and reads again. Reads never
// overlap: a notification during a read schedules one more read. Owned by SubscriptionRegistry.
// Thread-safe.
class OrderSubscription : public std::enable_shared_from_this<OrderSubscription> {
 public:
  static constexpr base::SteadyMs kNever = std::numeric_limits<base::SteadyMs>::max();

  virtual ~OrderSubscription() = default;
  OrderSubscription(const OrderSubscription&) = delete;
  OrderSubscription& operator=(const OrderSubscription&) = delete;

  const ids::OrderId& order_id() const { return order_id_; }
  base::SteadyMs due_ms() const { return due_ms_; }

  // Starts the first read. If `may_wait` is false, that read is also the last.
  void begin(bool may_wait);
  // Schedules a read because the order may have changed.
  void refresh();
  // Schedules the last read. Called when the deadline has passed or the process drains.
  void end();

 protected:
  // `owner` must outlive this object. `due_ms` is the deadline, or kNever.
  OrderSubscription(SubscriptionRegistry& owner, std::shared_ptr<http::Exchange> exchange,
                    ids::OrderId order_id, base::SteadyMs due_ms);

  // Handles the result of a read, on a database thread; `last` is true for the final read. Both
  // callbacks return true if the subscription is finished, and are called by one thread at a time,
  // without locks.
  virtual bool on_order(const orders::Order& order, bool last) = 0;
  // Handles a failed read; returning false requests a retry, unless the read was the last. `code`
  // is "no_such_order", "database_unavailable" or "overloaded".
  virtual bool on_failure(std::string_view code) = 0;

  const std::shared_ptr<http::Exchange> exchange_;

 private:
  void read();
  void fail(std::string_view code);
  void finish();

  const SubscriptionRegistry::Source source_;
  SubscriptionRegistry& owner_;
  const ids::OrderId order_id_;
  const base::SteadyMs due_ms_;
  std::mutex mutex_;  // Guards the members below.
  bool reading_ = false;
  bool reread_ = false;
  bool last_ = false;
  bool done_ = false;
};

OrderSubscription::OrderSubscription(SubscriptionRegistry& owner,
                                     std::shared_ptr<http::Exchange> exchange,
                                     ids::OrderId order_id, base::SteadyMs due_ms)
    : exchange_(std::move(exchange)),
      source_(owner.source_),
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

namespace {

// Returns true if the state is terminal or waits for an operator.
bool is_settled(orders::State state) {
  return orders::terminal(state) || state == orders::State::kInReview ||
         state == orders::State::kNeedsAttention;
}

// Serves GET /v1/orders/{id} with a single response, sent once ends_wait() holds or time runs out.
class LongPoll final : public OrderSubscription {
 public:
  // A `wait_ms` of 0 means that the client did not request a long poll.
  LongPoll(SubscriptionRegistry& owner, std::shared_ptr<http::Exchange> exchange,
           ids::OrderId order_id, Viewer viewer, base::SteadyMs now_ms, base::DurationMs wait_ms)
      : OrderSubscription(owner, std::move(exchange), std::move(order_id),
                          now_ms + (wait_ms > 0 ? wait_ms : kSubmittingWaitMs)),
        viewer_(std::move(viewer)),
        known_etag_(exchange_->request().header("If-None-Match")),
        wait_ms_(wait_ms) {}

 private:
  bool on_order(const orders::Order& order, bool last) override {
    if (!last && !ends_wait(order)) return false;
    http::Response response = api::conditional_response(
        exchange_->request(), checkout::order_etag(order.revision),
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
    exchange_->respond(api::error_response(exchange_->request(), api::problem(code)));
    return true;
  }

  bool ends_wait(const orders::Order& order) const {
    if (wait_ms_ == 0) return order.state != orders::State::kSubmitting;
    if (known_etag_.empty()) return is_settled(order.state);
    return orders::terminal(order.state) ||
           !api::etag_matches(known_etag_, checkout::order_etag(order.revision));
  }

  const Viewer viewer_;
  const std::string known_etag_;
  const base::DurationMs wait_ms_;
};

// Serves one GET /v1/orders/{id}/events request: sends the order as a Server-Sent Event immediately
// and after each change, until its state is terminal. The event data is the body of GET
// /v1/orders/{id}, and the event id is the order's revision.
//
// A reconnecting browser sends Last-Event-ID and does not receive that revision again. If it
// already has the terminal state, it gets 204, which stops further reconnects.
class OrderEventStream final : public OrderSubscription {
 public:
  OrderEventStream(SubscriptionRegistry& owner, std::shared_ptr<http::Exchange> exchange,
                   ids::OrderId order_id, Viewer viewer)
      : OrderSubscription(owner, std::move(exchange), std::move(order_id), kNever),
        viewer_(std::move(viewer)),
        sent_revision_(api::parse_number(exchange_->request().header("Last-Event-ID"), 1,
                                         std::numeric_limits<int64_t>::max())
                           .value_or(0)) {}

 private:
  bool on_order(const orders::Order& order, bool last) override {
    const bool terminal = orders::terminal(order.state);
    const bool sent = order.revision == sent_revision_;
    if (!started_ && terminal && sent) {
      exchange_->respond({.status = 204});
      return true;
    }
    if (!started_) {
      started_ = true;
      exchange_->begin_stream({200,
                               {{"Content-Type", "text/event-stream"},
                                {"X-Accel-Buffering", "no"}},  // Disables buffering in nginx.
                               kRetryField});
    }
    if (!sent) {
      exchange_->send(
          absl::StrCat("id: ", order.revision, "\ndata: ", viewer_.body_of(order), "\n\n"));
      sent_revision_ = order.revision;
    }
    if (!terminal && !last) return false;
    exchange_->finish();
    return true;
  }

  // An established stream survives a temporary database outage; the read is retried.
  bool on_failure(std::string_view code) override {
    if (started_) return false;
    exchange_->respond(api::error_response(exchange_->request(), api::problem(code)));
    return true;
  }

  const Viewer viewer_;
  bool started_ = false;
  int64_t sent_revision_;  // 0 if none was sent.
};

}  // namespace

// --- All requests ---

SubscriptionRegistry::SubscriptionRegistry(const Source& source) : source_(source) {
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
  const auto wait_ms = api::preferred_wait_ms(exchange->request().headers).value_or(0);
  begin(std::make_shared<LongPoll>(*this, std::move(exchange), std::move(order_id),
                                   std::move(viewer), source_.clock.steady_ms(), wait_ms));
}

void SubscriptionRegistry::stream(std::shared_ptr<http::Exchange> exchange, ids::OrderId order_id,
                                  Viewer viewer) {
  begin(std::make_shared<OrderEventStream>(*this, std::move(exchange), std::move(order_id),
                                           std::move(viewer)));
}

// Registers the subscription before its first read, so that no later change is missed.
void SubscriptionRegistry::begin(const SubscriptionPtr& subscription) {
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

// --- Notifications ---

OrderChangeListener::OrderChangeListener(std::string conninfo, SubscriptionRegistry& subscriptions,
                                         std::function<void()> wake_refunds,
                                         const base::Clock& clock)
    : conninfo_(std::move(conninfo)),
      subscriptions_(subscriptions),
      wake_refunds_(std::move(wake_refunds)),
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
  wake_refunds_();
  for (;;) BOOKSTORE_RETURN_IF_ERROR(dispatch_next(*listener));
}

absl::Status OrderChangeListener::dispatch_next(postgres::Listener& listener) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto notification,
                             listener.wait(base::Deadline::after(clock_, kListenTimeoutMs)));
  if (!notification) return absl::OkStatus();
  if (notification->channel == fulfilment::kRefundSyncChannel) {
    wake_refunds_();
    return absl::OkStatus();
  }
  subscriptions_.notify(notification->payload);  // The order id.
  return absl::OkStatus();
}

}  // namespace bookstore::order_routes
