#include "orchestrator/limits/request_limits.h"

#include <atomic>
#include <cstring>
#include <mutex>
#include <vector>

#include "base/ip_address.h"
#include "base/random.h"
#include "crypto/hash.h"
#include "http/forwarding_exchange.h"
#include "ids/ids.h"
#include "orchestrator/auth/admin_auth.h"
#include "orchestrator/auth/bearer.h"
#include "orchestrator/auth/customer_auth.h"
#include "orchestrator/limits/request_slots.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"
#include "orchestrator/payments_api/webhook_route.h"
#include "telemetry/throttle.h"

namespace bookstore::orchestrator {
namespace {

constexpr base::DurationMs kClientQueueTimeoutMs = 2'000;
constexpr base::DurationMs kConcurrencyRetryMs = 1'000;
constexpr base::DurationMs kStreamRetryMs = 5'000;
// The time to embed a query grows with its length, so each this many bytes cost another token.
constexpr size_t kQueryBytesPerToken = 24;
constexpr int64_t kSitemapTokens = 10;  // A sitemap lists thousands of books.

// A route with its own handler and the limits that apply to it.
struct LimitedRoute {
  http::Handler handler;
  std::optional<RequestKind> kind;  // Nullopt for an admin route.
  bool is_stream = false;
  bool may_long_poll = false;
};

// A new public route is limited like browsing unless it is listed here.
RequestKind request_kind_of(const http::Route& route) {
  const std::string& pattern = route.pattern;
  if (pattern == "/v1/checkout")
    return route.method == "POST" ? kCheckoutRequest : kKeyLookupRequest;
  if (pattern == "/v1/order-links") return kOrderLinkRequest;
  if (pattern == "/v1/books" || pattern == "/" || pattern == "/sitemap.xml" ||
      pattern.ends_with("/similar") || pattern.ends_with("/recommendations"))
    return kSearchRequest;
  if (pattern.starts_with("/v1/orders/") || pattern.starts_with("/v1/customers/"))
    return kOrderRequest;
  return kBrowseRequest;
}

int64_t token_cost(RequestKind kind, const http::Request& request) {
  if (kind != kSearchRequest) return 1;
  if (http::percent_decode(request.path) == "/sitemap.xml") return kSitemapTokens;
  const size_t query_bytes = request.query_value("q").value_or("").size();
  return 1 + static_cast<int64_t>(query_bytes / kQueryBytesPerToken);
}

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

// The state behind add_request_limits(). Thread-safe.
class RequestLimiter : public std::enable_shared_from_this<RequestLimiter> {
 public:
  using ExchangePtr = std::shared_ptr<http::Exchange>;
  using RoutePtr = std::shared_ptr<const LimitedRoute>;
  using Client = RequestSlots::Client;

  RequestLimiter(const RouteContext& context, telemetry::Registry& metrics)
      : context_(context), slots_(context.limits) {
    base::SystemRandom random;
    hash_key_ = std::to_string(random.next()) + "." + std::to_string(random.next());
    std::vector<std::string_view> limits = {"concurrency", "streams", "connections"};
    for (size_t kind = 0; kind < kRequestKinds; ++kind) {
      buckets_.emplace_back(context.limits.rates[kind]);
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
    if (is_operator(context_, request) || is_from_stripe(context_, request))
      return route->handler(std::move(exchange));
    const Client client = identify(request);
    if (client && has_invalid_credential(*route, request) &&
        !take_tokens(*client, kFailedAuthentication, *exchange))
      return;
    if (!route->kind) return route->handler(std::move(exchange));
    if (client && !take_tokens(*client, *route->kind, *exchange)) return;
    if (route->is_stream || (route->may_long_poll && preferred_wait_ms(request.headers) > 0))
      return run_stream(route, client, std::move(exchange));
    run_request(route, client, std::move(exchange));
  }

  int64_t streams() const {
    const std::lock_guard lock(mutex_);
    return slots_.streams();
  }

 private:
  Client identify(const http::Request& request) const {
    const std::string text = context_.trusted_proxies.client_address(request);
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

  // Requires that the request is not an operator's. A valid credential is never counted or
  // rejected: it cannot be guessed, and a neighbour behind the same address must not lock it out.
  bool has_invalid_credential(const LimitedRoute& route, const http::Request& request) const {
    if (!route.kind) return request.headers.has("Authorization") || request.headers.has("Cookie");
    if (route.kind == kCheckoutRequest) return false;  // An expired token must not prevent a sale.
    const auto token = bearer_token(request.header("Authorization"));
    return token && !shopper_of_token(context_, *token);
  }

  // Responds with 429 and returns false if the client has too few tokens.
  bool take_tokens(uint64_t client, RequestKind kind, http::Exchange& exchange) {
    std::unique_lock lock(mutex_);
    const base::DurationMs wait_ms = buckets_[kind].take(
        client, token_cost(kind, exchange.request()), context_.clock.steady_ms());
    lock.unlock();
    if (wait_ms > 0) reject(exchange, kRateLimitNames[kind], wait_ms);
    return wait_ms == 0;
  }

  void run_stream(const RoutePtr& route, Client client, ExchangePtr exchange) {
    const auto order_id = ids::parse_order_id(exchange->request().path_param("id"));
    if (!order_id) return route->handler(std::move(exchange));  // Responds with 404.
    // Each customer has a separate limit per order, so that others cannot use up the buyer's.
    const auto token = bearer_token(exchange->request().header("Authorization"));
    const Shopper shopper = shopper_of_token(context_, token.value_or("")).value_or(Shopper());
    const std::string id = order_id->value + shopper.customer_id + shopper.linked_order.value;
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
    if (route->is_stream) return reject(*exchange, "streams", kStreamRetryMs);
    record("streams", exchange->request());
    run_request(route, client, std::make_shared<ExchangeWithoutWait>(exchange));
  }

  void run_request(const RoutePtr& route, Client client, ExchangePtr exchange) {
    const base::SteadyMs deadline_ms = context_.clock.steady_ms() + kClientQueueTimeoutMs;
    std::unique_lock lock(mutex_);
    // The callback needs no reference to this object, because release() calls it.
    const auto verdict = slots_.acquire(client, *route->kind, [=, this] {
      exchange->post([self = shared_from_this(), route, deadline_ms,
                      held = hold_slot(client, *route->kind, exchange)] {
        if (held->closed()) return;
        if (self->context_.clock.steady_ms() <= deadline_ms) return route->handler(held);
        self->reject(*held, "concurrency", kConcurrencyRetryMs);
      });
    });
    lock.unlock();
    switch (verdict) {
      case RequestSlots::Verdict::kRun:
        return route->handler(hold_slot(client, *route->kind, std::move(exchange)));
      case RequestSlots::Verdict::kQueued:
        return;
      case RequestSlots::Verdict::kQueueFull:
        return reject(*exchange, "concurrency", kConcurrencyRetryMs);
      case RequestSlots::Verdict::kOverloaded:
        record("connections", exchange->request());
        return respond_error(*exchange, "overloaded");
    }
  }

  ExchangePtr hold_slot(Client client, RequestKind kind, ExchangePtr exchange) {
    return std::make_shared<SlotExchange>(
        std::move(exchange),
        [self = shared_from_this(), client, kind] { self->release(client, kind); });
  }

  void release(Client client, RequestKind kind) {
    std::unique_lock lock(mutex_);
    const RequestSlots::Start next = slots_.release(client, kind);
    lock.unlock();
    if (next) next();
  }

  void reject(http::Exchange& exchange, std::string_view limit, base::DurationMs retry_after_ms) {
    record(limit, exchange.request());
    exchange.respond(error_response(exchange, "rate_limited",
                                    "The request exceeds the limit '" + std::string(limit) + "'.",
                                    {}, retry_after_ms));
  }

  void record(std::string_view limit, const http::Request& request) {
    limited_.at(limit)->increment();
    telemetry::Throttle("request_limited", limit, 10'000)
        .log(telemetry::Level::kWarning,
             {{"limit", std::string(limit)},
              {"client", context_.trusted_proxies.client_address(request)}});
  }

  const RouteContext& context_;
  std::string hash_key_;
  std::map<std::string_view, telemetry::Counter*> limited_;  // By the name of the limit.
  mutable std::mutex mutex_;                                 // Guards the members below.
  std::vector<resilience::TokenBuckets> buckets_;            // By RequestKind.
  RequestSlots slots_;
};

}  // namespace

void add_request_limits(http::Router& router, const RouteContext& context,
                        telemetry::Registry& metrics) {
  const auto limiter = std::make_shared<RequestLimiter>(context, metrics);
  metrics.export_gauge("bookstore_stream_slots_in_use",
                       "Event streams and long polls that count against --streams.", {},
                       [limiter] { return static_cast<double>(limiter->streams()); });
  router.wrap_handlers([&](const http::Route& route, http::Handler handler) -> http::Handler {
    const bool is_public = route.pattern.starts_with("/v1/") || route.pattern == "/" ||
                           route.pattern == "/books/{id}" || route.pattern == "/sitemap.xml";
    if (!is_public && !route.pattern.starts_with("/admin/v1/")) return handler;
    const auto limited = std::make_shared<const LimitedRoute>(
        LimitedRoute{.handler = std::move(handler),
                     .kind = is_public ? std::optional(request_kind_of(route)) : std::nullopt,
                     .is_stream = route.pattern == "/v1/orders/{id}/events",
                     .may_long_poll = route.pattern == "/v1/orders/{id}"});
    return [limiter, limited](std::shared_ptr<http::Exchange> exchange) {
      limiter->handle(limited, std::move(exchange));
    };
  });
}

}  // namespace bookstore::orchestrator
