#include "orchestrator/middleware/database_dispatch.h"

#include <algorithm>
#include <utility>

#include "base/status.h"
#include "checkout/api/card_number.h"
#include "orchestrator/middleware/problems.h"
#include "telemetry/throttle.h"
#include "telemetry/trace.h"

namespace bookstore::orchestrator {

namespace {

// Catalogue reads that may run while checkouts are shed.
constexpr size_t kBrowseThreadsInOverload = 2;

// Order reads count as checkout traffic, because a purchase is waiting for them.
failure_policy::TrafficClass traffic_class_of(std::string_view path) {
  if (path.starts_with("/admin")) return failure_policy::TrafficClass::kBackground;
  if (path.starts_with("/v1/orders") || path.starts_with("/v1/checkout"))
    return failure_policy::TrafficClass::kCheckout;
  return failure_policy::TrafficClass::kBrowse;
}

// Returns `task` such that its log lines have the request's trace id.
std::function<void()> in_trace_of(const http::Exchange& exchange, std::function<void()> task) {
  return [traceparent = exchange.request().traceparent, task = std::move(task)] {
    const telemetry::TraceScope trace(traceparent);
    task();
  };
}

}  // namespace

bool run_on_database_thread(const RouteContext& context,
                            const std::shared_ptr<http::Exchange>& exchange,
                            std::function<void()> task) {
  if (failure_policy::submit_within(context.database_limit, context.database,
                                    traffic_class_of(exchange->request().path), context.clock,
                                    in_trace_of(*exchange, std::move(task))))
    return true;
  respond_error(*exchange, "overloaded");
  return false;
}

bool run_on_catalogue_thread(const RouteContext& context,
                             const std::shared_ptr<http::Exchange>& exchange,
                             std::function<void()> task) {
  const bool yields =
      context.runner.overloaded() && context.catalogue_threads.busy() >= kBrowseThreadsInOverload;
  if (!yields && failure_policy::submit_within(context.catalogue_limit, context.catalogue_threads,
                                               failure_policy::TrafficClass::kBrowse, context.clock,
                                               in_trace_of(*exchange, std::move(task))))
    return true;
  respond_error(*exchange, "overloaded");
  return false;
}

bool run_on_quote_thread(const RouteContext& context,
                         const std::shared_ptr<http::Exchange>& exchange,
                         std::function<void()> task) {
  if (context.quote_threads.try_submit(in_trace_of(*exchange, std::move(task)))) return true;
  respond_error(*exchange, "overloaded");
  return false;
}

void respond_database_error(http::Exchange& exchange, const absl::Status& status) {
  const http::Request& request = exchange.request();
  const bool has_card_number = std::ranges::any_of(request.path_params, [](const auto& parameter) {
    return checkout::contains_card_number(parameter.second);
  });
  telemetry::Throttle("read_failed", "", 5'000)
      .log(telemetry::Level::kWarning, {{"path", has_card_number ? "[card number]" : request.path},
                                        {"reason", base::describe(status)}});
  const bool names_row = absl::IsDataLoss(status) && request.path.starts_with("/admin/");
  respond_error(exchange, "database_unavailable", names_row ? base::str(status.message()) : "");
}

}  // namespace bookstore::orchestrator
