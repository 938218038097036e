#include "process/health_routes.h"

#include "base/concurrency/liveness.h"
#include "json/json.h"
#include "telemetry/metrics.h"

namespace bookstore::process {
namespace {

http::Response readiness_response(const Readiness::Report& report) {
  json::Array checks;
  for (const Readiness::Check& check : report.checks) {
    json::Object item;
    item["name"] = check.name;
    item["ready"] = check.issue.empty();
    item["required"] = check.required;
    if (!check.issue.empty()) {
      item["code"] = check.issue.code;
      item["reason"] = check.issue.reason;
    }
    checks.push_back(std::move(item));
  }
  json::Object body;
  body["ready"] = report.ready;
  body["checks"] = std::move(checks);
  return http::json_response(report.ready ? 200 : 503, body);
}

}  // namespace

void add_health_routes(http::Router& router, const Readiness& readiness,
                       telemetry::Registry& metrics) {
  metrics.export_gauge("bookstore_ready",
                       "1 if the process is ready (/readyz returns 200), else 0.", {},
                       [&readiness] { return readiness.report().ready ? 1.0 : 0.0; });
  router.add("GET", "/healthz", [](const std::shared_ptr<http::Exchange>& exchange) {
    const std::string reason = base::liveness_failure();
    exchange->respond(reason.empty() ? http::json_response(200, json::Object{{"status", "ok"}})
                                     : http::json_response(503, json::Object{{"status", "hanging"},
                                                                             {"reason", reason}}));
  });
  router.add("GET", "/readyz", [&readiness](const std::shared_ptr<http::Exchange>& exchange) {
    exchange->respond(readiness_response(readiness.report()));
  });
  router.add("GET", "/readyz/local", [&readiness](const std::shared_ptr<http::Exchange>& exchange) {
    exchange->respond(readiness_response(readiness.local_report()));
  });
  router.add("GET", "/metrics", [&metrics](const std::shared_ptr<http::Exchange>& exchange) {
    exchange->respond(http::text_response(200,
                                          metrics.render() + telemetry::render_process_metrics(),
                                          "text/plain; version=0.0.4; charset=utf-8"));
  });
}

}  // namespace bookstore::process
