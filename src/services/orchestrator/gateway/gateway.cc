#include "orchestrator/gateway/gateway.h"

#include <algorithm>
#include <atomic>
#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/check.h"
#include "base/text/utf8.h"
#include "catalogue/import/text_encoding.h"
#include "checkout/api/card_number.h"
#include "telemetry/throttle.h"
#include "telemetry/trace.h"

namespace bookstore::orchestrator {
namespace {

// Catalogue reads that may run while checkouts are shed.
constexpr size_t kBrowseThreadsInOverload = 2;

// Shared by the calls of one route, which may outlive the router.
struct ServedRoute {
  api::Routes::Entry entry;
  Gateway::Config config;
};

constexpr base::DurationMs kHandlerTimeoutMaxMs = 30'000;  // No route has a longer deadline.

failure_policy::TrafficClass traffic_class_of(api::Dispatch dispatch) {
  if (dispatch == api::Dispatch::kAdmin) return failure_policy::TrafficClass::kBackground;
  if (dispatch == api::Dispatch::kPurchase) return failure_policy::TrafficClass::kCheckout;
  return failure_policy::TrafficClass::kBrowse;
}

class GatewayCall final : public api::Call {
 public:
  GatewayCall(std::shared_ptr<const ServedRoute> served, std::shared_ptr<http::Exchange> exchange,
              AdmittedOperator caller)
      : Call(*served->entry.route, std::move(exchange)),
        served_(std::move(served)),
        caller_(std::move(caller)) {}
  // After a 5xx status or no response, the action may have taken effect.
  ~GatewayCall() override { record("unknown"); }

  void start() {
    if (route().dispatch == api::Dispatch::kNone || route().starts_on_http_thread)
      return served_->entry.handler(*this);
    if (!submit(std::cref(served_->entry.handler))) reply(api::problem("overloaded"));
  }

  void respond(http::Response response) override {
    record(response.status < 400 ? "ok" : response.status < 500 ? "failed" : "unknown");
    Call::respond(std::move(response));
  }
  const base::Clock& clock() const override { return auth().clock; }
  postgres::Pool& pool() const override { return workers().pool; }
  std::string client_address() const override {
    return auth().trusted_proxies.client_address(request());
  }
  const keys::CustomerTokens& customer_tokens() const override { return auth().customer_tokens; }
  const operators::Token& token() const override {
    BOOKSTORE_CHECK(route().is_for_operators(), "the route has no operator");
    return caller_.token;
  }
  void extend_audit_target(const std::string& detail) override {
    if (caller_.audit) caller_.audit->target += (caller_.audit->target.empty() ? "" : " ") + detail;
  }

 private:
  const Authentication& auth() const { return served_->config.auth; }

  const Gateway::Workers& workers() const {
    if (route().dispatch == api::Dispatch::kCatalogue) return served_->config.catalogue;
    if (route().dispatch == api::Dispatch::kQuote) return served_->config.quotes;
    return served_->config.general;
  }

  bool submit(std::function<void(Call&)> task) override {
    return try_submit([call = shared_from_this(), task = std::move(task)] {
      const telemetry::TraceScope trace(call->request().traceparent);
      base::WorkerPool::set_task_timeout(kHandlerTimeoutMaxMs);
      task(*call);
    });
  }

  bool try_submit(std::function<void()> task) const {
    const Gateway::Workers& target = workers();
    if (route().dispatch == api::Dispatch::kCatalogue && served_->config.checkouts_are_shed() &&
        target.threads.busy() >= kBrowseThreadsInOverload)
      return false;
    if (target.limit == nullptr) return target.threads.try_submit(std::move(task));
    return failure_policy::submit_within(*target.limit, target.threads,
                                         traffic_class_of(route().dispatch), clock(),
                                         std::move(task));
  }

  void log_database_error(const absl::Status& status) const override {
    const bool has_card_number = std::ranges::any_of(request().path_params, [](const auto& entry) {
      return checkout::contains_card_number(entry.second);
    });
    telemetry::Throttle("read_failed", "", 5'000)
        .log(telemetry::Level::kWarning,
             {{"path", has_card_number ? "[card number]" : request().path},
              {"reason", base::describe(status)}});
  }

  void record(const char* result) {
    if (!caller_.audit || recorded_.exchange(true)) return;
    caller_.audit->result = result;
    auth().access->record(*caller_.audit);
  }

  const std::shared_ptr<const ServedRoute> served_;
  AdmittedOperator caller_;  // Empty on a public route.
  std::atomic<bool> recorded_ = false;
};

void start_call(const std::shared_ptr<const ServedRoute>& served,
                std::shared_ptr<http::Exchange> exchange) {
  const api::Route& route = *served->entry.route;
  absl::StatusOr<AdmittedOperator> caller = AdmittedOperator();
  if (route.is_for_operators())
    caller = admit_operator(served->config.auth, route, exchange->request());
  if (!caller.ok())
    return exchange->respond(api::error_response(exchange->request(), caller.status()));
  std::make_shared<GatewayCall>(served, std::move(exchange), *std::move(caller))->start();
}

bool is_utf8(std::string_view text) {
  while (!text.empty()) {
    const base::utf8::CodePoint first = base::utf8::decode_first(text);
    if (!first.valid) return false;
    text.remove_prefix(first.size);
  }
  return true;
}

absl::Status check_query(const api::Route& route, const std::vector<std::string>& known,
                         const http::Request& request) {
  for (const auto& [name, value] : request.query) {
    if (std::ranges::find(known, name) == known.end()) {
      const std::string safe_name = name.size() <= 40 && catalogue::printable(name) ? name : "?";
      const std::string valid = known.empty() ? "none" : absl::StrJoin(known, ", ");
      return api::problem(
          "invalid_parameter",
          absl::StrCat("Unknown parameter ", safe_name, ". Valid parameters: ", valid, "."),
          {{"query:" + safe_name, "unknown", "There is no such parameter."}});
    }
    // The public routes have stricter rules of their own.
    if (route.is_admin() && !is_utf8(value))
      return api::invalid_parameter(name, "invalid", "Must be valid UTF-8.");
  }
  return absl::OkStatus();
}

http::Handler with_query_check(const api::Route& route, http::Handler handler) {
  if (!route.rejects_unknown_parameters()) return handler;
  std::vector<std::string> known;
  for (const api::Parameter& parameter : route.parameters) {
    if (route.location_of(parameter) == "query") known.emplace_back(parameter.name);
  }
  return [&route, known, handler = std::move(handler)](std::shared_ptr<http::Exchange> exchange) {
    const absl::Status status = check_query(route, known, exchange->request());
    if (!status.ok()) return exchange->respond(api::error_response(exchange->request(), status));
    handler(std::move(exchange));
  };
}

}  // namespace

Gateway::Gateway(http::Router& router, Config config, const LimitOptions& limits,
                 telemetry::Registry& metrics)
    : router_(router),
      config_(std::move(config)),
      with_limits_(make_request_limits(limits, config_.auth, metrics)) {}

void Gateway::serve(const api::Routes& routes) {
  for (const api::Routes::Entry& entry : routes.entries()) {
    const api::Route& route = *entry.route;
    if (route.is_for_operators() && config_.auth.access == nullptr) continue;
    http::Handler handler = std::bind_front(
        start_call, std::make_shared<const ServedRoute>(ServedRoute{entry, config_}));
    if (entry.wrap) handler = entry.wrap(std::move(handler));
    router_.add(std::string(route.method), std::string(route.path),
                with_limits_(entry, with_query_check(route, std::move(handler))));
    served_.push_back(&route);
  }
  for (const http::Route& added : router_.routes()) {
    const bool is_declared = std::ranges::any_of(served_, [&](const api::Route* route) {
      return route->method == added.method && route->path == added.pattern;
    });
    BOOKSTORE_CHECK(is_declared, added.method, " ", added.pattern,
                    " must be registered through the gateway");
  }
}

http::BodyLimitOverride Gateway::body_limits() const {
  return [&router = router_, routes = served_,
          auth = config_.auth](const http::Request& request) -> size_t {
    const auto caller = identify_operator(auth.access, request, auth.clock.wall_ms());
    if (!caller) return 0;
    const std::string pattern = router.match(request.method, request.path).pattern;
    for (const api::Route* route : routes) {
      if (route->method == request.method && route->path == pattern)
        return caller->token.has_scope(route->scope) ? route->body.bytes_max : 0;
    }
    return 0;
  };
}

}  // namespace bookstore::orchestrator
