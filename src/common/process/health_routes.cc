#include "process/health_routes.h"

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

http::Response summary_response(const Readiness::Report& report) {
  return http::json_response(report.ready ? 200 : 503, json::Object{{"ready", report.ready}});
}

void add_readiness_routes(http::Router& router, const Readiness& readiness,
                          http::Response (*render)(const Readiness::Report&)) {
  router.add("GET", "/readyz",
             [&readiness, render](const std::shared_ptr<http::Exchange>& exchange) {
               exchange->respond(render(readiness.report()));
             });
  router.add("GET", "/readyz/local",
             [&readiness, render](const std::shared_ptr<http::Exchange>& exchange) {
               exchange->respond(render(readiness.local_report()));
             });
}

void add_liveness_route(http::Router& router) {
  router.add("GET", "/healthz", [](const std::shared_ptr<http::Exchange>& exchange) {
    json::Object body;
    body["status"] = "ok";
    exchange->respond(http::json_response(200, body));
  });
}

}  // namespace

void add_public_health_routes(http::Router& router, const Readiness& readiness) {
  add_liveness_route(router);
  add_readiness_routes(router, readiness, summary_response);
}

void add_health_routes(http::Router& router, const Readiness& readiness,
                       telemetry::Registry& metrics) {
  metrics.export_gauge("bookstore_ready",
                       "1 if the process is ready (/readyz returns 200), else 0.", {},
                       [&readiness] { return readiness.report().ready ? 1.0 : 0.0; });
  add_liveness_route(router);
  add_readiness_routes(router, readiness, readiness_response);
  router.add("GET", "/metrics",
             [&metrics](const std::shared_ptr<http::Exchange>& exchange) {
               exchange->respond(
                   http::text_response(200, metrics.render() + telemetry::render_process_metrics(),
                                       "text/plain; version=0.0.4; charset=utf-8"));
             },
             {"text/plain"});
}

}  // namespace bookstore::process
