#include "orchestrator/health/health_routes.h"

namespace bookstore::orchestrator {
namespace {

constexpr api::Route kGetLiveness{
    .method = "GET",
    .path = "/healthz",
    .id = "getLiveness",
    .tag = "monitoring",
    .summary = "Check liveness",
    .description =
        "Returns 200 while this listener responds. Does not check dependencies. The same path on "
        "the metrics listener also checks the worker threads.",
    .caller = api::Caller::kAnyone,
    .limit = api::Limit::kNone,
    .dispatch = api::Dispatch::kNone,
    .ignores_unknown_parameters = true,
    .responses = {{200, "The process is running.", "Liveness"}},
};

constexpr api::Route kGetReadiness{
    .method = "GET",
    .path = "/readyz",
    .id = "getReadiness",
    .tag = "monitoring",
    .summary = "Check readiness",
    .description =
        "Returns 200 if the process can accept orders. A failing optional dependency does not make "
        "the process unready. The individual checks and the metrics are served only on the "
        "separate metrics listener.",
    .caller = api::Caller::kAnyone,
    .limit = api::Limit::kNone,
    .dispatch = api::Dispatch::kNone,
    .ignores_unknown_parameters = true,
    .responses = {{200, "The process is ready.", "Readiness"},
                  {503, "The process is not ready, or is temporarily unable to handle the request.",
                   "Readiness"}},
};

constexpr api::Route kGetLocalReadiness{
    .method = "GET",
    .path = "/readyz/local",
    .id = "getLocalReadiness",
    .tag = "monitoring",
    .summary = "Check whether this process can serve",
    .description =
        "Returns 200 from the end of startup until the process receives SIGTERM, regardless of the "
        "other services and the database. Use it as the health check of a load balancer, so that "
        "the catalogue and the console stay reachable while checkout is unavailable.",
    .caller = api::Caller::kAnyone,
    .limit = api::Limit::kNone,
    .dispatch = api::Dispatch::kNone,
    .ignores_unknown_parameters = true,
    .responses = {{200, "The process is ready.", "Readiness"},
                  {503, "The process is not ready, or is temporarily unable to handle the request.",
                   "Readiness"}},
};

http::Response readiness_summary(const process::Readiness::Report& report) {
  return http::json_response(report.ready ? 200 : 503, json::Object{{"ready", report.ready}});
}

}  // namespace

void add_public_health_routes(api::Routes& routes, const process::Readiness& readiness) {
  routes.add(kGetLiveness, [](api::Call&) { return json::Object{{"status", "ok"}}; });
  routes.add(kGetReadiness,
             [&readiness](api::Call&) { return readiness_summary(readiness.report()); });
  routes.add(kGetLocalReadiness,
             [&readiness](api::Call&) { return readiness_summary(readiness.local_report()); });
}

}  // namespace bookstore::orchestrator
