#include "orders/routes/timeline_routes.h"

#include "base/status.h"
#include "causality/event_names.h"
#include "causality/shiviz.h"
#include "orders/routes/order_request.h"
#include "orders/routes/routes.h"
#include "telemetry/log.h"

namespace bookstore::order_routes {
namespace {

api::Result timeline_response(const ids::OrderId& order_id, bool shiviz, api::Call& call) {
  const auto stored = orders::read_timeline(call.pool(), order_id, call.deadline());
  if (absl::IsNotFound(stored.status())) return api::problem("no_such_order");
  if (!stored.ok()) {
    telemetry::log(telemetry::Level::kWarning, "timeline_read_failed",
                   {{"order_id", order_id.value}, {"reason", base::describe(stored.status())}});
    return api::problem("database_unavailable");
  }
  if (!shiviz) return http::json_response(200, timeline_json(order_id, *stored));
  http::Response response =
      http::text_response(200, causality::shiviz_header() +
                                   causality::shiviz_execution(order_id.value, stored->timeline));
  response.headers.set("Content-Disposition",
                       "inline; filename=\"" + order_id.value + ".shiviz.log\"");
  return response;
}

constexpr api::Route kGetOrderTimeline{
    .method = "GET",
    .path = "/v1/orders/{id}/timeline",
    .id = "getOrderTimeline",
    .tag = "orders",
    .summary = "Get an order's timeline",
    .description =
        "Requires a bearer token with the scope `read`. Returns the order's events from all hosts "
        "with their vector clocks, in causal order. With `format=shiviz`, returns a log file for "
        "[ShiViz](https://bestchai.bitbucket.io/shiviz/).\n\n"
        "If events were lost in a process crash, the remaining events are renumbered and `missing` "
        "reports the loss. The ShiViz log reports it in a comment event.",
    .caller = api::Caller::kOperatorToken,
    .scope = operators::kRead,
    .audit = "order.read",
    .limit = api::Limit::kOrder,
    .dispatch = api::Dispatch::kPurchase,
    .starts_on_http_thread = true,
    .parameters = {{"id", "OrderId"},
                   {"format",
                    R"({"type": "string", "enum": ["json", "shiviz"], "default": "json"})"}},
    .responses = {{.status = 200,
                   .description = "The events recorded so far. Only a ShiViz log has a file name.",
                   .schema = "Timeline",
                   .headers = {"Content-Disposition"},
                   .media = {"application/json", "text/plain"}},
                  {400, "The request is malformed or `format` is invalid."}},
    .problems = {"no_such_order"},
};

// Browsers send the session cookie only under /admin.
constexpr api::Route kGetAdminOrderTimeline{
    .method = "GET",
    .path = "/admin/v1/orders/{id}/timeline",
    .id = "getAdminOrderTimeline",
    .summary = "Get an order's timeline",
    .description =
        "The same as `GET /v1/orders/{id}/timeline`, but also accepts the session cookie.",
    .scope = operators::kRead,
    .audit = "order.read",
    .starts_on_http_thread = true,
    .parameters = kGetOrderTimeline.parameters,
    .responses = kGetOrderTimeline.responses,
    .problems = {"no_such_order"},
};

api::DeferredResult show_timeline(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto order_id, order_id_of(call));
  const std::string format = call.parameter("format").value_or("json");
  if (format != "json" && format != "shiviz")
    return api::invalid_parameter("format", "invalid", "Must be json or shiviz.");
  return call.dispatch(std::bind_front(timeline_response, order_id, format == "shiviz"));
}

}  // namespace

json::Object timeline_json(const ids::OrderId& order_id, const orders::StoredTimeline& stored) {
  json::Array events;
  json::Object hosts;
  for (const causality::Event& event : stored.timeline.events) {
    if (!hosts.contains(event.host)) hosts[event.host] = causality::describe_host(event.host);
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
                      {"missing", std::move(missing)},
                      {"hosts", std::move(hosts)}};
}

void add_timeline_routes(api::Routes& routes) {
  routes.add(kGetOrderTimeline, show_timeline);
  routes.add(kGetAdminOrderTimeline, show_timeline);
}

}  // namespace bookstore::order_routes
