#include "orchestrator/orders_api/timeline_route.h"

#include <memory>

#include "base/status.h"
#include "causality/shiviz.h"
#include "ids/ids.h"
#include "json/json.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "telemetry/log.h"

namespace bookstore::orchestrator {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;

http::Response timeline_response(const ids::OrderId& order_id, const orders::StoredTimeline& stored,
                                 bool shiviz) {
  if (!shiviz) return http::json_response(200, timeline_json(order_id, stored));
  http::Response response =
      http::text_response(200, causality::shiviz_header() +
                                   causality::shiviz_execution(order_id.value, stored.timeline));
  response.headers.set("Content-Disposition",
                       "inline; filename=\"" + order_id.value + ".shiviz.log\"");
  return response;
}

void respond_with_timeline(const RouteContext& context, const ExchangePtr& exchange,
                           const ids::OrderId& order_id, bool shiviz) {
  const auto stored = orders::read_timeline(
      context.pool, order_id, context.deadline_after(RouteContext::kPurchaseTimeoutMs));
  if (absl::IsNotFound(stored.status())) return respond_error(*exchange, "no_such_order");
  if (!stored.ok()) {
    telemetry::log(telemetry::Level::kWarning, "timeline_read_failed",
                   {{"order_id", order_id.value}, {"reason", base::describe(stored.status())}});
    return respond_error(*exchange, "database_unavailable");
  }
  exchange->respond(timeline_response(order_id, *stored, shiviz));
}

}  // namespace

json::Object timeline_json(const ids::OrderId& order_id, const orders::StoredTimeline& stored) {
  json::Array events;
  for (const causality::Event& event : stored.timeline.events) {
    json::Object clock;
    for (const auto& entry : event.clock) clock[entry.host()] = entry.count;
    events.push_back(
        json::Object{{"host", event.host}, {"event", event.text}, {"clock", std::move(clock)}});
  }
  json::Array missing;
  for (const auto& [host, count] : stored.timeline.missing) {
    missing.push_back(json::Object{{"host", host}, {"events", count}});
  }
  return json::Object{{"order_id", order_id.value},
                      {"checked_attempt", stored.checked_attempt},
                      {"complete", stored.timeline.complete()},
                      {"cleaned_up", stored.cleaned_up},
                      {"expired", stored.expired},
                      {"events", std::move(events)},
                      {"missing", std::move(missing)}};
}

void add_timeline_routes(AdminRouter& router, const RouteContext& context) {
  const http::Handler handler = [&context](const ExchangePtr& exchange) {
    auto order_id = ids::parse_order_id(exchange->request().path_param("id"));
    if (!order_id) return respond_error(*exchange, "no_such_order");
    const std::string format = exchange->request().query_value("format").value_or("json");
    if (format != "json" && format != "shiviz") {
      return respond_error(*exchange, "invalid_parameter", "",
                           {{"query:format", "invalid", "Must be json or shiviz."}});
    }
    run_on_database_thread(
        context, exchange,
        [&context, exchange, order_id = std::move(*order_id), shiviz = format == "shiviz"] {
          respond_with_timeline(context, exchange, order_id, shiviz);
        });
  };
  for (const char* pattern : {"/v1/orders/{id}/timeline", "/admin/v1/orders/{id}/timeline"})
    router.add("GET", pattern, handler, {"application/json", "text/plain"});
}

}  // namespace bookstore::orchestrator
