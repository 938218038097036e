#include "cli/orders/orders_command.h"

#include <cstdio>

#include "base/status.h"
#include "causality/shiviz.h"
#include "cli/demo/shop_client.h"
#include "cli/errors.h"
#include "cli/orders/order_text.h"
#include "cli/orders/timeline_diagram.h"
#include "http/message.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

std::string order_path(const std::string& id) {
  return "/orders/" + http::percent_encode(id);
}

void print_order(const CtlOptions& options, const json::Value& order) {
  if (options.as_json) {
    std::puts(json::write(order).c_str());
    return;
  }
  terminal::Console console(stdout);
  console.table({"field", "value"}, order_rows(order));
  console.line("");
  console.table(order_lines_header(), order_lines(order));
}

// Adds `assessment` and `label`, or else `error`, to the object /operator/fraud of `order`.
void add_fraud_details(AdminClient& client, const std::string& id, json::Value& order) {
  boost::system::error_code missing;
  json::Value* const fraud = order.find_pointer("/operator/fraud", missing);
  if (fraud == nullptr || !fraud->is_object()) return;
  const auto reply = client.get(order_path(id) + "/fraud");
  if (reply.ok() && reply->ok()) {
    for (const auto& [name, value] : reply->body.as_object()) fraud->as_object()[name] = value;
  } else {
    fraud->as_object()["error"] =
        reply.ok() ? problem_message(reply->body) : base::str(reply.status().message());
  }
}

std::string next_step_note(const std::string& action, const std::string& state) {
  if (state == "submitting") return "; submission continues automatically";
  if (action == "resolve") {
    return state == "executing" || state == "needs_attention"
               ? "; the payment is resolved, and the order now ends automatically"
               : "; the payment is resolved";
  }
  if (action == "abort" &&
      (state == "accepted" || state == "executing" || state == "needs_attention"))
    return "; abort recorded; the order ends once inventory and payment have been notified";
  return "";
}

// Prints the order's state after an action, or the error. Returns the exit code.
int print_action_result(const CtlOptions& options, const std::string& action,
                        const absl::StatusOr<AdminResponse>& reply) {
  if (!reply.ok()) return report_error(reply.status());
  if (!reply->ok()) return report_problem(reply->body, reply->status);
  if (options.as_json) {
    std::puts(json::write(reply->body).c_str());
  } else {
    const std::string state = text_at(reply->body, "/status");
    std::printf("%s is %s%s\n", text_at(reply->body, "/id").c_str(), state.c_str(),
                next_step_note(action, state).c_str());
  }
  if (const std::string warning = text_at(reply->body, "/warning"); !warning.empty())
    return report_error("warning: " + warning, kCtlSuccess);
  return kCtlSuccess;
}

// Fetches one page of orders.
absl::StatusOr<AdminResponse> read_page(AdminClient& client, const std::string& state, int limit,
                                        const std::string& cursor) {
  std::string path = "/orders?limit=" + std::to_string(limit);
  if (state != "all") path += "&state=" + http::percent_encode(state);
  if (!cursor.empty()) path += "&cursor=" + http::percent_encode(cursor);
  return client.get(path);
}

struct Page {
  json::Array items;
  std::string next;  // "STATE --cursor ID" for the next page; empty on the last page
};

void print_page(const CtlOptions& options, const Page& page, std::string_view empty_message) {
  if (options.as_json) {
    std::puts(json::write(json::Object{{"items", page.items},
                                       {"next", page.next.empty() ? json::Value(nullptr)
                                                                  : json::Value(page.next)}})
                  .c_str());
    return;
  }
  terminal::Console console(stdout);
  if (page.items.empty()) return console.line(std::string(empty_message));
  std::vector<std::vector<terminal::Cell>> rows;
  for (const json::Value& item : page.items) rows.push_back(order_list_row(item));
  console.table(order_list_header(), rows);
  if (!page.next.empty()) console.line("next page: bookstorectl orders list " + page.next);
}

}  // namespace

int orders_list(const CtlOptions& options, const std::string& state, int limit,
                const std::string& cursor) {
  auto client = connect(options.admin);
  if (!client.ok()) return report_error(client.status());
  const std::vector<std::string> states =
      state.empty() ? std::vector<std::string>{"needs_attention", "in_review"}
                    : std::vector<std::string>{state};
  Page page;
  for (const std::string& each : states) {
    const auto reply = read_page(*client, each, limit, cursor);
    if (!reply.ok()) return report_error(reply.status());
    if (!reply->ok()) return report_problem(reply->body, reply->status);
    for (const json::Value& item : reply->body.at("items").as_array()) page.items.push_back(item);
    const std::string next = text_at(reply->body, "/next_cursor");
    if (!next.empty()) page.next = each + " --cursor " + next;
  }
  print_page(options, page,
             state.empty()
                 ? "no orders need attention or review; use 'orders list all' to list all orders"
                 : "no orders found");
  return kCtlSuccess;
}

int orders_find(const CtlOptions& options, const std::string& query, int limit) {
  auto client = connect(options.admin);
  if (!client.ok()) return report_error(client.status());
  json::Array found;
  std::string cursor;
  do {  // Each request searches a bounded number of orders.
    const auto reply = client->get("/orders?limit=" + std::to_string(limit - std::ssize(found)) +
                                   "&q=" + http::percent_encode(query) +
                                   (cursor.empty() ? "" : "&cursor=" + cursor));
    if (!reply.ok()) return report_error(reply.status());
    if (!reply->ok()) return report_problem(reply->body, reply->status);
    for (const json::Value& item : reply->body.at("items").as_array()) found.push_back(item);
    cursor = text_at(reply->body, "/next_cursor");
  } while (!cursor.empty() && std::ssize(found) < limit);
  print_page(options, {.items = found}, "no orders found");
  if (!cursor.empty() && !options.as_json)
    std::puts("showing the newest matches; increase --limit to see more");
  return found.empty() ? kCtlNoSuchOrder : kCtlSuccess;
}

int orders_show(const CtlOptions& options, const std::string& id) {
  auto client = connect(options.admin);
  if (!client.ok()) return report_error(client.status());
  auto reply = client->get(order_path(id));
  if (!reply.ok()) return report_error(reply.status());
  if (!reply->ok()) return report_problem(reply->body, reply->status);
  add_fraud_details(*client, id, reply->body);
  print_order(options, reply->body);
  return kCtlSuccess;
}

int orders_timeline(const CtlOptions& options, const std::string& id, const std::string& format) {
  auto client = connect(options.admin);
  if (!client.ok()) return report_error(client.status());
  const bool drawn = format == "diagram" && !options.as_json;
  const auto response = client->get_text(
      order_path(id) + "/timeline?format=" + (drawn || format == "shiviz" ? "shiviz" : "json"));
  if (!response.ok()) return report_error(response.status());
  if (response->status != 200) {
    const auto problem = json::parse(response->body);
    if (problem.ok()) return report_problem(*problem, response->status);
    return report_error("HTTP " + std::to_string(response->status), kCtlUnreachable);
  }
  if (!drawn) {
    std::fputs(response->body.c_str(), stdout);
    if (!response->body.ends_with('\n')) std::puts("");
    return kCtlSuccess;
  }
  const causality::ShivizLog log = causality::read_shiviz(response->body);
  if (!log.errors.empty()) return report_error(log.errors.front(), kCtlRejected);
  const terminal::Console console(stdout);
  std::vector<causality::Event> events = log.executions.at(0).events;
  std::erase_if(events,
                [](const auto& event) { return event.host == causality::kShivizCommentHost; });
  if (events.empty() && log.executions[0].comments.empty()) {
    std::puts("the order's events were deleted at the end of their retention period");
    return kCtlSuccess;
  }
  std::fputs(draw_timeline_diagram(events, console.coloured()).c_str(), stdout);
  for (const std::string& comment : log.executions[0].comments) std::puts(comment.c_str());
  return kCtlSuccess;
}

int orders_act(const CtlOptions& options, const std::string& action, const std::string& id,
               const std::string& reason) {
  auto client = connect(options.admin);
  if (!client.ok()) return report_error(client.status());
  json::Object action_request;
  if (!options.operator_name.empty()) action_request["by"] = options.operator_name;
  if (!reason.empty()) action_request["reason"] = reason;
  return print_action_result(options, action,
                             client->post(order_path(id) + "/" + action, action_request, ""));
}

int orders_review(const CtlOptions& options, const std::string& id, bool approve, bool is_fraud,
                  const std::string& reason) {
  auto client = connect(options.admin);
  if (!client.ok()) return report_error(client.status());
  const auto order = client->get(order_path(id));
  if (!order.ok()) return report_error(order.status());
  if (!order->ok()) return report_problem(order->body, order->status);
  json::Object action_request;
  if (!options.operator_name.empty()) action_request["by"] = options.operator_name;
  if (!reason.empty()) action_request["reason"] = reason;
  if (is_fraud) action_request["label"] = "fraud";
  const std::string action = approve ? "approve" : "decline";
  return print_action_result(
      options, action, client->post(order_path(id) + "/" + action, action_request, order->etag));
}

}  // namespace bookstore::cli
