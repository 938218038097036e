#include <algorithm>

#include "base/status.h"
#include "cli/admin_client.h"
#include "cli/commands.h"
#include "cli/demo/shop_client.h"
#include "cli/orders/order_text.h"
#include "cli/orders/order_trace.h"
#include "ids/ids.h"
#include "json/encode.h"
#include "platform/state/state_dir.h"
#include "telemetry/log_parser.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

// The order's data as reported by the running platform.
struct OrderData {
  std::string error;  // why the platform could not be queried; empty on success
  bool no_such_order = false;
  json::Value order;  // null if it could not be read
  std::vector<ClockEvent> events;
};

absl::StatusOr<std::vector<ClockEvent>> read_events(AdminClient& admin,
                                                    const std::string& order_id) {
  const auto response = admin.get("/orders/" + order_id + "/timeline");
  if (!response.ok()) return absl::UnavailableError("the orchestrator is not responding");
  if (response->status == 404) return absl::NotFoundError(order_id);
  if (!response->ok())
    return absl::UnavailableError("the orchestrator returned HTTP " +
                                  std::to_string(response->status));
  BOOKSTORE_RETURN_IF_ERROR(require_list(response->body, "/events").status());
  std::vector<ClockEvent> events;
  for (const json::Value& event : response->body.at("events").as_array())
    events.push_back({text_at(event, "/host"), text_at(event, "/event"), {}});
  return events;
}

// Timeline events have no timestamps. Copies the order's creation and last update times to the
// corresponding events.
void add_times(OrderData& data) {
  if (data.events.empty()) return;
  if (data.events.front().text == "received")
    data.events.front().time = text_at(data.order, "/created_at");
  const std::string state = text_at(data.order, "/status");
  for (auto event = data.events.rbegin(); event != data.events.rend(); ++event) {
    if (event->text != state) continue;
    event->time = text_at(data.order, "/updated_at");
    return;
  }
}

absl::StatusOr<OrderData> fetch_order_data(Shop& shop, const std::string& order_id) {
  OrderData data;
  const auto admin = shop.admin();
  if (!admin.ok()) {
    if (!shop.url.empty()) return admin.status();  // There are no logs to fall back on.
    data.error = base::str(admin.status().message());
    return data;
  }
  auto events = read_events(**admin, order_id);
  data.no_such_order = absl::IsNotFound(events.status());
  if (!events.ok()) {
    if (!data.no_such_order) data.error = base::str(events.status().message());
    return data;
  }
  data.events = *std::move(events);
  data.order = shop.get("/orders/" + order_id).value_or(json::Value());
  add_times(data);
  return data;
}

// Returns the period in which the order was in flight: from its creation or the first log line that
// names it, to its end or the last such line.
std::pair<std::string, std::string> in_flight_period(const std::vector<LogLine>& lines,
                                                     const json::Value& order) {
  std::string from = text_at(order, "/created_at");
  std::string until = text_at(order, "/updated_at");
  const std::string state = text_at(order, "/status");
  const bool ended =
      state == "completed" || state == "failed" || state == "rejected" || state == "canceled";
  if (!until.empty() && !ended) until = "9";  // still in flight; "9" sorts after any timestamp
  for (const LogLine& line : lines) {
    if (line.field("order_id").empty()) continue;
    if (from.empty() || line.time < from) from = line.time;
    if (until < line.time) until = line.time;
  }
  return {from, until};
}

// The log lines and breaker overrides from the period in which the order was in flight.
struct OrderContext {
  std::vector<LogLine> lines;
  std::vector<OverridePeriod> periods;  // includes those that began before the order was created
};

OrderContext context_of(const json::Value& order, std::vector<LogLine> lines) {
  const auto time = in_flight_period(lines, order);
  std::vector<OverridePeriod> periods = find_override_periods(lines);
  lines = remove_override_lines(std::move(lines), periods);
  std::erase_if(periods, [&](const OverridePeriod& period) {
    return !period.overlaps(time.first, time.second);
  });
  std::erase_if(lines, [&](const LogLine& line) {
    return line.field("order_id").empty() && (line.time < time.first || line.time > time.second);
  });
  return {std::move(lines), std::move(periods)};
}

// Returns the summary that is printed above the trace. It must make sense on its own.
std::vector<std::string> summary_of(const OrderData& data, const OrderContext& context) {
  std::vector<std::string> messages;
  if (!data.error.empty()) {
    messages.push_back("Based on the logs only: " + data.error + ".");
  } else if (data.no_such_order) {
    messages.emplace_back("The order was not found on the platform, but appears in the logs.");
  } else if (data.order.is_object()) {
    messages = order_summary(data.order);
  }
  for (const OverridePeriod& period : context.periods)
    messages.push_back("Breaker forced open by an operator: " + to_text(period) + " (UTC).");
  for (const std::string& outage : describe_outages(context.lines))
    messages.push_back("Unavailable during this order: " + outage + " (UTC).");
  return messages;
}

void print_trace_json(const std::string& order_id, const OrderData& data,
                      const std::vector<std::string>& summary,
                      const std::vector<TraceLine>& trace) {
  const auto text_or_null = [](const std::string& text) {
    return text.empty() ? json::Value(nullptr) : json::Value(text);
  };
  json::Array trace_json;
  for (const TraceLine& line : trace) {
    trace_json.push_back(json::Object{{"time", text_or_null(line.time)},
                                      {"service", line.service},
                                      {"event", line.text},
                                      {"warning", line.warning}});
  }
  const json::Object object{{"order_id", order_id},
                            {"status", text_or_null(text_at(data.order, "/status"))},
                            {"reason", text_or_null(text_at(data.order, "/reason"))},
                            {"from_logs_only", data.events.empty()},
                            {"summary", json::encode(summary)},
                            {"trace", std::move(trace_json)}};
  print_json(object);
}

void print_trace(const std::vector<std::string>& summary, const std::vector<TraceLine>& trace) {
  terminal::Console console(stdout);
  for (const std::string& message : summary) console.line(message);
  console.line("");
  std::vector<std::vector<terminal::Cell>> rows;
  for (const TraceLine& line : trace) {
    const std::string time = line.time.size() < 23 ? line.time : line.time.substr(11, 12);
    rows.push_back(
        {{time, terminal::Colour::kDim},
         {line.service},
         {line.text, line.warning ? terminal::Colour::kYellow : terminal::Colour::kPlain}});
  }
  console.table({"time (UTC)", "service", "event"}, rows);
}

}  // namespace

Outcome explain_order(Shop& shop, const std::string& order_id) {
  if (!ids::parse_order_id(order_id)) {
    return exit_error(
        kExitUsage,
        "'" + order_id +
            "' is not a full order id (ord_…); search by id suffix or customer name with "
            "'./bookstore orders find'");
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const OrderData data, fetch_order_data(shop, order_id));
  const bool remote = !shop.url.empty();
  std::vector<LogLine> lines;
  if (!remote)
    lines = telemetry::read_log_directory(
        platform::StateDir(shop.state).logs(),
        [&](const LogLine& line) { return is_relevant(line, order_id); });
  const bool named = std::any_of(lines.begin(), lines.end(), [](const LogLine& line) {
    return !line.field("order_id").empty();
  });
  if (data.events.empty() && !data.order.is_object() && !named) {
    if (data.no_such_order) {
      return exit_error(kExitNoSuchOrder, "order " + order_id + " not found in " +
                                              (remote ? shop.url : shop.state.string()));
    }
    return exit_error(kExitUnavailable,
                      remote ? data.error
                             : "no log line mentions " + order_id +
                                   ", and the platform is unavailable: " + data.error);
  }
  const OrderContext context = context_of(data.order, std::move(lines));
  std::vector<std::string> summary = summary_of(data, context);
  if (remote)
    summary.push_back("The services' logs are not included; search them for " + order_id + ".");
  const std::vector<TraceLine> trace = build_trace(data.events, context.lines);
  shop.as_json ? print_trace_json(order_id, data, summary, trace) : print_trace(summary, trace);
  return kExitSuccess;
}

}  // namespace bookstore::cli
