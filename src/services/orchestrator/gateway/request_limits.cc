#include "orchestrator/gateway/request_limits.h"

#include <algorithm>
#include <atomic>
#include <cstring>
#include <mutex>
#include <vector>

#include "api/customer_auth.h"
#include "api/request_headers.h"
#include "base/ip_address.h"
#include "base/random.h"
#include "crypto/hash.h"
#include "http/forwarding_exchange.h"
#include "ids/ids.h"
#include "orchestrator/gateway/request_slots.h"
#include "telemetry/throttle.h"

namespace bookstore::orchestrator {
namespace {

constexpr base::DurationMs kClientQueueTimeoutMs = 2'000;
constexpr base::DurationMs kConcurrencyRetryMs = 1'000;
constexpr base::DurationMs kStreamRetryMs = 5'000;
// Queries end by then, so a longer request indicates a stalled process and not costly input.
constexpr base::DurationMs kChargedTimeMaxMs = api::kCommandTimeoutMs;

struct LimitedRoute {
  const api::Route& declared;
  std::function<bool(const http::Request&)> is_exempt;  // May be empty.
  http::Handler handler;
};

// Holds a request's slot until the response is sent or, for a stream, the exchange is destroyed.
class SlotExchange final : public http::ForwardingExchange {
 public:
  SlotExchange(std::shared_ptr<http::Exchange> exchange, std::function<void()> release)
      : ForwardingExchange(std::move(exchange)), release_(std::move(release)) {}
  ~SlotExchange() override { release_once(); }

  void respond(http::Response response) override {
    release_once();  // First, so that the client's next request finds the slot free.
    ForwardingExchange::respond(std::move(response));
  }

 private:
  void release_once() {
    if (!released_.exchange(true)) release_();
  }

  const std::function<void()> release_;
  std::atomic<bool> released_ = false;
};

// Reports the time until its destruction. That includes the compression of the response and any
// work that continues after the response or a disconnect.
class TimedExchange final : public http::ForwardingExchange {
 public:
  TimedExchange(std::shared_ptr<http::Exchange> exchange, const base::Clock& clock,
                std::function<void(base::DurationMs)> report)
      : ForwardingExchange(std::move(exchange)), clock_(clock), report_(std::move(report)) {}
  ~TimedExchange() override { report_(clock_.steady_ms() - started_ms_); }

 private:
  const base::Clock& clock_;
  const base::SteadyMs started_ms_ = clock_.steady_ms();
  const std::function<void(base::DurationMs)> report_;
};

// Turns a long poll into a plain request. A server may ignore any preference (RFC 7240).
class ExchangeWithoutWait final : public http::ForwardingExchange {
 public:
  explicit ExchangeWithoutWait(const std::shared_ptr<http::Exchange>& exchange)
      : ForwardingExchange(exchange), request_(exchange->request()) {
    request_.headers.set("Prefer", "");
  }
  const http::Request& request() const override { return request_; }

 private:
  http::Request request_;
};

// The state behind make_request_limits(). Thread-safe.
class RequestLimiter : public std::enable_shared_from_this<RequestLimiter> {
 public:
  using ExchangePtr = std::shared_ptr<http::Exchange>;
  using RoutePtr = std::shared_ptr<const LimitedRoute>;
  using Client = RequestSlots::Client;

  RequestLimiter(const LimitOptions& options, const Authentication& auth,
                 telemetry::Registry& metrics)
      : auth_(auth), rates_(options.rates), time_buckets_(options.request_time), slots_(options) {
    base::SystemRandom random;
    hash_key_ = std::to_string(random.next()) + "." + std::to_string(random.next());
    std::vector<std::string_view> limits = {"concurrency", "streams", "connections",
                                            "request-time"};
    for (size_t kind = 0; kind < kRequestKinds; ++kind) {
      buckets_.emplace_back(options.rates[kind]);
      limits.push_back(kRateLimitNames[kind]);
    }
    for (const std::string_view limit : limits) {
      limited_[limit] = &metrics.counter("bookstore_requests_limited_total",
                                         "Requests that exceeded a limit, by limit.",
                                         {{"limit", std::string(limit)}});
    }
  }

  void handle(const RoutePtr& route, ExchangePtr exchange) {
    const http::Request& request = exchange->request();
    if (is_operator(auth_.access, request, auth_.clock.wall_ms()) ||
        (route->is_exempt && route->is_exempt(request)))
      return route->handler(std::move(exchange));
    const api::Route& declared = route->declared;
    const Client client = identify(request);
    if (client && has_invalid_credential(declared.limit, request) &&
        !take_tokens(*client, api::Limit::kFailedAuthentication, 1, *exchange))
      return;
    if (declared.limit == api::Limit::kFailedAuthentication)
      return route->handler(std::move(exchange));
    const int64_t cost = declared.cost != nullptr ? declared.cost(request) : 1;
    if (client && !has_time_left(*client, declared.limit, *exchange)) return;
    if (client && !take_tokens(*client, declared.limit, cost, *exchange)) return;
    if (declared.limit == api::Limit::kStatic) return run_timed(route, client, std::move(exchange));
    if (declared.waits == api::Waits::kAlways ||
        (declared.waits == api::Waits::kIfPreferred && api::preferred_wait_ms(request.headers) > 0))
      return run_stream(route, client, std::move(exchange));
    run_request(route, client, std::move(exchange));
  }

  int64_t streams() const {
    const std::lock_guard lock(mutex_);
    return slots_.streams();
  }

 private:
  Client identify(const http::Request& request) const {
    const std::string text = auth_.trusted_proxies.client_address(request);
    if (text.empty()) return std::nullopt;  // The request did not come from a socket.
    // Link-local addresses with a zone are not parsed, and count as one client.
    const base::IpAddress address = base::IpAddress::parse(text).value_or(base::IpAddress());
    if (http::is_loopback(address)) return std::nullopt;
    const auto bytes = http::client_network(address).bytes();
    const std::string digest =
        crypto::hmac_sha256(hash_key_, std::string(bytes.begin(), bytes.end()));
    uint64_t client = 0;
    std::memcpy(&client, digest.data(), sizeof client);
    return client;
  }

  std::optional<api::Shopper> shopper_of(std::string_view token) const {
    return api::shopper_of_token(auth_.customer_tokens, token, auth_.clock.wall_ms());
  }

  // Requires that the request is not an operator's. A valid credential is never counted or
  // rejected: it cannot be guessed, and a neighbour behind the same address must not lock it out.
  bool has_invalid_credential(api::Limit limit, const http::Request& request) const {
    if (limit == api::Limit::kFailedAuthentication)
      return request.headers.has("Authorization") || request.headers.has("Cookie");
    // An expired token must not prevent a sale.
    if (limit == api::Limit::kCheckout || limit == api::Limit::kStatic) return false;
    const auto token = api::bearer_token(request.header("Authorization"));
    return token && !shopper_of(*token);
  }

  // Responds with 429 and returns false if the client has too few tokens.
  bool take_tokens(uint64_t client, api::Limit limit, int64_t cost, http::Exchange& exchange) {
    const auto kind = static_cast<size_t>(limit);
    std::unique_lock lock(mutex_);
    const base::DurationMs wait_ms = buckets_[kind].take(client, cost, auth_.clock.steady_ms());
    lock.unlock();
    if (wait_ms > 0) reject(exchange, kRateLimitNames[kind], wait_ms);
    return wait_ms == 0;
  }

  // Each kind has its own time, so that a neighbour's searches cannot prevent a purchase.
  static uint64_t time_key(uint64_t client, api::Limit kind) {
    return client + static_cast<uint64_t>(kind);
  }

  // Responds with 429 and returns false if the client has used up its processing time.
  bool has_time_left(uint64_t client, api::Limit kind, http::Exchange& exchange) {
    std::unique_lock lock(mutex_);
    const base::DurationMs wait_ms =
        time_buckets_.wait_ms(time_key(client, kind), auth_.clock.steady_ms());
    lock.unlock();
    if (wait_ms > 0) reject(exchange, "request-time", wait_ms);
    return wait_ms == 0;
  }

  // The cost of a request depends on its input and on the shop's data, so it is measured and
  // charged afterwards. A checkout is exempt, because it mostly waits for the payment provider.
  void run_timed(const RoutePtr& route, Client client, ExchangePtr exchange) {
    const api::Limit kind = route->declared.limit;
    if (!client || kind == api::Limit::kCheckout ||
        rates_[static_cast<size_t>(kind)].per_minute == 0)
      return route->handler(std::move(exchange));
    const auto charge = [self = shared_from_this(),
                         key = time_key(*client, kind)](base::DurationMs elapsed_ms) {
      const std::lock_guard lock(self->mutex_);
      self->time_buckets_.charge(key, std::min(elapsed_ms, kChargedTimeMaxMs),
                                 self->auth_.clock.steady_ms());
    };
    route->handler(std::make_shared<TimedExchange>(std::move(exchange), auth_.clock, charge));
  }

  void run_stream(const RoutePtr& route, Client client, ExchangePtr exchange) {
    const auto order_id = ids::parse_order_id(exchange->request().path_param("id"));
    if (!order_id) return route->handler(std::move(exchange));  // Responds with 404.
    // Each customer has a separate limit per order, so that others cannot use up the buyer's.
    const auto token = api::bearer_token(exchange->request().header("Authorization"));
    const api::Shopper shopper = shopper_of(token.value_or("")).value_or(api::Shopper());
    const std::string id = order_id->value + shopper.customer_id + shopper.linked_order.id.value;
    std::unique_lock lock(mutex_);
    const bool acquired = slots_.acquire_stream(client, id);
    lock.unlock();
    if (acquired) {
      return route->handler(std::make_shared<SlotExchange>(
          std::move(exchange), [self = shared_from_this(), client, id] {
            const std::lock_guard release_lock(self->mutex_);
            self->slots_.release_stream(client, id);
          }));
    }
    if (route->declared.waits == api::Waits::kAlways)
      return reject(*exchange, "streams", kStreamRetryMs);
    record("streams", exchange->request());
    run_request(route, client, std::make_shared<ExchangeWithoutWait>(exchange));
  }

  void run_request(const RoutePtr& route, Client client, ExchangePtr exchange) {
    const base::SteadyMs deadline_ms = auth_.clock.steady_ms() + kClientQueueTimeoutMs;
    std::unique_lock lock(mutex_);
    // The callback needs no reference to this object, because release() calls it.
    const auto verdict = slots_.acquire(client, route->declared.limit, [=, this] {
      exchange->post([self = shared_from_this(), route, client, deadline_ms,
                      held = hold_slot(client, route->declared.limit, exchange)] {
        if (held->closed()) return;
        if (self->auth_.clock.steady_ms() <= deadline_ms)
          return self->run_timed(route, client, held);
        self->reject(*held, "concurrency", kConcurrencyRetryMs);
      });
    });
    lock.unlock();
    switch (verdict) {
      case RequestSlots::Verdict::kRun:
        return run_timed(route, client,
                         hold_slot(client, route->declared.limit, std::move(exchange)));
      case RequestSlots::Verdict::kQueued:
        return;
      case RequestSlots::Verdict::kQueueFull:
        return reject(*exchange, "concurrency", kConcurrencyRetryMs);
      case RequestSlots::Verdict::kOverloaded:
        record("connections", exchange->request());
        return exchange->respond(
            api::error_response(exchange->request(), api::problem("overloaded")));
    }
  }

  ExchangePtr hold_slot(Client client, api::Limit kind, ExchangePtr exchange) {
    return std::make_shared<SlotExchange>(
        std::move(exchange),
        [self = shared_from_this(), client, kind] { self->release(client, kind); });
  }

  void release(Client client, api::Limit kind) {
    std::unique_lock lock(mutex_);
    const RequestSlots::Start next = slots_.release(client, kind);
    lock.unlock();
    if (next) next();
  }

  void reject(http::Exchange& exchange, std::string_view limit, base::DurationMs retry_after_ms) {
    record(limit, exchange.request());
    const std::string detail = "The request exceeds the limit '" + std::string(limit) + "'.";
    exchange.respond(api::error_response(exchange.request(),
                                         api::problem("rate_limited", detail, {}, retry_after_ms)));
  }

  void record(std::string_view limit, const http::Request& request) {
    limited_.at(limit)->increment();
    telemetry::Throttle("request_limited", limit, 10'000)
        .log(telemetry::Level::kWarning,
             {{"limit", std::string(limit)},
              {"client", auth_.trusted_proxies.client_address(request)}});
  }

  const Authentication auth_;
  const std::array<Rate, kRequestKinds> rates_;
  std::string hash_key_;
  std::map<std::string_view, telemetry::Counter*> limited_;  // By the name of the limit.
  mutable std::mutex mutex_;                                 // Guards the members below.
  std::vector<resilience::TokenBuckets> buckets_;            // By api::Limit.
  resilience::TokenBuckets time_buckets_;                    // By time_key().
  RequestSlots slots_;
};

}  // namespace

RequestLimits make_request_limits(const LimitOptions& options, const Authentication& auth,
                                  telemetry::Registry& metrics) {
  const auto limiter = std::make_shared<RequestLimiter>(options, auth, metrics);
  metrics.export_gauge("bookstore_stream_slots_in_use",
                       "Event streams and long polls that count against --streams.", {},
                       [limiter] { return static_cast<double>(limiter->streams()); });
  return [limiter](const api::Routes::Entry& entry, http::Handler handler) -> http::Handler {
    if (entry.route->limit == api::Limit::kNone) return handler;
    const auto limited = std::make_shared<const LimitedRoute>(
        LimitedRoute{*entry.route, entry.is_exempt, std::move(handler)});
    return [limiter, limited](std::shared_ptr<http::Exchange> exchange) {
      limiter->handle(limited, std::move(exchange));
    };
  };
}

}  // namespace bookstore::orchestrator
