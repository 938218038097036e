#include <cstdio>

#include "base/status.h"
#include "causality/shiviz.h"
#include "cli/commands.h"
#include "cli/demo/shop_client.h"
#include "cli/orders/order_text.h"
#include "cli/orders/timeline_diagram.h"
#include "http/message.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

struct OrderArguments {
  std::string id, query, state, cursor, format = "diagram";
  int limit = 50;
  ActionNote note;
  bool approve = false, decline = false, is_fraud = false;
};

std::string order_path(const std::string& id) {
  return "/orders/" + http::percent_encode(id);
}

// Adds `assessment` and `label`, or else `error`, to the object /operator/fraud of `order`.
void add_fraud_details(Shop& shop, const std::string& id, json::Value& order) {
  boost::system::error_code missing;
  json::Value* const fraud = order.find_pointer("/operator/fraud", missing);
  if (fraud == nullptr || !fraud->is_object()) return;
  const auto reply = shop.get(order_path(id) + "/fraud");
  if (reply.ok()) {
    for (const auto& [name, value] : reply->as_object()) fraud->as_object()[name] = value;
  } else {
    fraud->as_object()["error"] = base::str(reply.status().message());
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

// Prints the order's state after an action.
Outcome print_action_result(Shop& shop, const std::string& action,
                            const absl::StatusOr<json::Value>& order) {
  if (!order.ok()) return order.status();
  if (const std::string warning = text_at(*order, "/warning"); !warning.empty())
    terminal::Console(stderr).line("warning: " + warning);
  const std::string state = text_at(*order, "/status");
  return shop.print(*order,
                    text_at(*order, "/id") + " is " + state + next_step_note(action, state));
}

// Fetches one page of orders.
absl::StatusOr<json::Value> read_page(Shop& shop, const std::string& state, int limit,
                                      const std::string& cursor) {
  std::string path = "/orders?limit=" + std::to_string(limit);
  if (state != "all") path += "&state=" + http::percent_encode(state);
  if (!cursor.empty()) path += "&cursor=" + http::percent_encode(cursor);
  return require_list(shop.get(path));
}

struct Page {
  json::Array items;
  std::string next_cursor;  // empty on the last page
  std::string next_state;   // the state whose list `next_cursor` continues
};

void print_page(Shop& shop, const Page& page, std::string_view empty_message) {
  if (shop.as_json) {
    json::Object result{{"items", page.items}, {"next_cursor", nullptr}};
    if (!page.next_cursor.empty()) {
      result["next_cursor"] = page.next_cursor;
      result["next_state"] = page.next_state;
    }
    print_json(result);
    return;
  }
  terminal::Console console(stdout);
  if (page.items.empty()) return console.line(std::string(empty_message));
  std::vector<std::vector<terminal::Cell>> rows;
  for (const json::Value& item : page.items) rows.push_back(order_list_row(item));
  console.table(order_list_header(), rows);
  if (!page.next_cursor.empty())
    console.line("next page: bookstore orders list " + page.next_state + " --cursor " +
                 page.next_cursor);
}

// Lists one page of at most `limit` orders in `state`, continuing after the order `cursor` unless
// it is empty. An empty `state` lists a page each of the two states that wait for an operator:
// needs_attention (cannot proceed automatically) and in_review (held for manual review). "all"
// selects every order, newest first.
Outcome orders_list(Shop& shop, const std::string& state, int limit, const std::string& cursor) {
  const std::vector<std::string> states =
      state.empty() ? std::vector<std::string>{"needs_attention", "in_review"}
                    : std::vector<std::string>{state};
  Page page;
  for (const std::string& each : states) {
    BOOKSTORE_ASSIGN_OR_RETURN(const json::Value reply, read_page(shop, each, limit, cursor));
    for (const json::Value& item : field_list(reply, "/items")) page.items.push_back(item);
    const std::string next = text_at(reply, "/next_cursor");
    if (next.empty()) continue;
    page.next_cursor = next;
    page.next_state = each;
  }
  print_page(shop, page,
             state.empty()
                 ? "no orders need attention or review; use 'orders list all' to list all orders"
                 : "no orders found");
  return kExitSuccess;
}

// Lists the newest `limit` orders that match part of a customer's name, a full e-mail address or an
// id suffix. Returns kExitNoSuchOrder if there is none.
Outcome orders_find(Shop& shop, const std::string& query, int limit) {
  json::Array found;
  std::string cursor;
  do {  // Each request searches a bounded number of orders.
    BOOKSTORE_ASSIGN_OR_RETURN(
        const json::Value reply,
        require_list(shop.get("/orders?limit=" + std::to_string(limit - std::ssize(found)) +
                              "&q=" + http::percent_encode(query) +
                              (cursor.empty() ? "" : "&cursor=" + cursor))));
    for (const json::Value& item : field_list(reply, "/items")) found.push_back(item);
    cursor = text_at(reply, "/next_cursor");
  } while (!cursor.empty() && std::ssize(found) < limit);
  print_page(shop, {.items = found}, "no orders found");
  if (!cursor.empty() && !shop.as_json)
    std::puts("showing the newest matches; increase --limit to see more");
  return found.empty() ? kExitNoSuchOrder : kExitSuccess;
}

// Prints the order with its fraud assessment and label, if fraud detection is available.
Outcome orders_show(Shop& shop, const std::string& id) {
  BOOKSTORE_ASSIGN_OR_RETURN(json::Value reply, shop.get(order_path(id)));
  add_fraud_details(shop, id, reply);
  if (shop.as_json) return print_json(reply);
  terminal::Console console(stdout);
  console.table({"field", "value"}, order_rows(reply));
  console.line("");
  console.table(order_lines_header(), order_lines(reply));
  return kExitSuccess;
}

// Prints the order's events on all hosts. `format` is "diagram" for a space-time diagram, or "json"
// or "shiviz" (the log format of the ShiViz visualiser) for the unmodified response.
Outcome orders_timeline(Shop& shop, const std::string& id, const std::string& format) {
  const bool drawn = format == "diagram" && !shop.as_json;
  BOOKSTORE_ASSIGN_OR_RETURN(AdminClient* const client, shop.admin());
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string text,
                             client->get_text(order_path(id) + "/timeline?format=" +
                                              (drawn || format == "shiviz" ? "shiviz" : "json")));
  if (!drawn) {
    std::fputs(text.c_str(), stdout);
    if (!text.ends_with('\n')) std::puts("");
    return kExitSuccess;
  }
  const causality::ShivizLog log = causality::read_shiviz(text);
  if (!log.errors.empty()) return exit_error(kExitFailure, log.errors.front());
  const terminal::Console console(stdout);
  std::vector<causality::Event> events = log.executions.at(0).events;
  std::erase_if(events,
                [](const auto& event) { return event.host == causality::kShivizCommentHost; });
  if (events.empty() && log.executions[0].comments.empty()) {
    std::puts("the order's events were deleted at the end of their retention period");
    return kExitSuccess;
  }
  std::fputs(draw_timeline_diagram(events, console.coloured()).c_str(), stdout);
  for (const std::string& comment : log.executions[0].comments) std::puts(comment.c_str());
  return kExitSuccess;
}

// Approves or declines an order in review. Reads it first and sends its ETag, so a concurrent
// change fails the request. With `is_fraud`, a declined order is labelled as fraud.
Outcome orders_review(Shop& shop, const OrderArguments& arguments) {
  if (!arguments.approve && !arguments.decline)
    return exit_error(kExitUsage, "--approve or --decline is required");
  BOOKSTORE_ASSIGN_OR_RETURN(AdminClient* const client, shop.admin());
  const std::string path = order_path(arguments.id);
  const auto order = client->get(path);
  BOOKSTORE_RETURN_IF_ERROR(body_of(order).status());
  json::Object request = arguments.note.request_body();
  if (arguments.is_fraud) request["label"] = "fraud";
  const std::string action = arguments.approve ? "approve" : "decline";
  return print_action_result(shop, action,
                             body_of(client->post(path + "/" + action, request, order->etag)));
}

void add_order_id(CLI::App& command, OrderArguments& arguments) {
  command.add_option("id", arguments.id, "order id (ord_…)")->required()->type_name("ORDER");
}

void add_orders_list(CommandLine& line, CLI::App* orders, OrderArguments& arguments) {
  CLI::App* const list =
      line.add(orders, "list", "List orders by state", kUsesApi, [&](Shop& shop) {
        return orders_list(shop, arguments.state, arguments.limit, arguments.cursor);
      });
  list->add_option("filter", arguments.state,
                   "order state (in_review, needs_attention, accepted, failed, …) or 'all' "
                   "(default: needs_attention and in_review)")
      ->type_name("STATE");
  list->add_option("-n,--limit", arguments.limit, "maximum orders per page")
      ->capture_default_str()
      ->check(CLI::Range(1, 100));
  list->add_option("--cursor", arguments.cursor, "continue after this order")->type_name("ORDER");
  list->footer("Non-final states are listed longest-waiting first, all others newest first.");
}

void add_orders_find(CommandLine& line, CLI::App* orders, OrderArguments& arguments) {
  CLI::App* const find =
      line.add(orders, "find", "Search orders by customer name, e-mail address or id", kUsesApi,
               [&](Shop& shop) { return orders_find(shop, arguments.query, arguments.limit); });
  find->add_option("query", arguments.query,
                   "part of the customer's name, a full e-mail address, or the last four or "
                   "more characters of an order id")
      ->required()
      ->type_name("TEXT");
  find->add_option("-n,--limit", arguments.limit, "maximum orders to show, newest first")
      ->capture_default_str()
      ->check(CLI::Range(1, 100));
}

void add_orders_show(CommandLine& line, CLI::App* orders, OrderArguments& arguments) {
  CLI::App* const show = line.add(orders, "show", "Show the details of an order", kUsesApi,
                                  [&](Shop& shop) { return orders_show(shop, arguments.id); });
  add_order_id(*show, arguments);
  show->footer("The 'actions' row lists the actions that are currently allowed.");
}

void add_orders_timeline(CommandLine& line, CLI::App* orders, OrderArguments& arguments) {
  CLI::App* const timeline =
      line.add(orders, "timeline", "Show an order's events on all hosts in causal order", kUsesApi,
               [&](Shop& shop) { return orders_timeline(shop, arguments.id, arguments.format); });
  add_order_id(*timeline, arguments);
  timeline->add_option("--format", arguments.format, "output format")
      ->capture_default_str()
      ->check(CLI::IsMember({"diagram", "json", "shiviz"}));
  timeline->footer(
      "In the diagram, each vertical line is a host, each dot an event and each arrow a delivered\n"
      "message. Time runs downwards; only events connected by lines or arrows are ordered.\n"
      "The output of --format shiviz can be loaded into ShiViz.");
}

void add_orders_review(CommandLine& line, CLI::App* orders, OrderArguments& arguments) {
  CLI::App* const review =
      line.add(orders, "review", "Approve or decline an order in review", kUsesApi,
               [&](Shop& shop) { return orders_review(shop, arguments); });
  add_order_id(*review, arguments);
  auto* const approve =
      review->add_flag("--approve", arguments.approve, "approve and execute the order");
  auto* const decline =
      review->add_flag("--decline", arguments.decline, "reject the order without a charge");
  approve->excludes(decline);
  review->add_flag("--fraud", arguments.is_fraud, "with --decline: also label the order as fraud")
      ->needs(decline);
  arguments.note.declare(*review, false);
  review->footer(
      "The first decision is final. Orders not reviewed within four days are declined. The\n"
      "shopper sees the order as 'in review' and is not charged until it is approved.\n"
      "An approval labels the order as genuine; a decline labels it only with --fraud.");
}

void add_order_actions(CommandLine& line, CLI::App* orders, OrderArguments& arguments) {
  const auto add = [&](const std::string& action, const char* summary) {
    CLI::App* const command =
        line.add(orders, action, summary, kUsesApi, [&arguments, action](Shop& shop) {
          const std::string path = order_path(arguments.id) + "/" + action;
          return print_action_result(shop, action, shop.post(path, arguments.note.request_body()));
        });
    add_order_id(*command, arguments);
    arguments.note.declare(*command, action == "abort");
    return command;
  };
  add("retry", "Resume an order that needs attention");
  add("abort", "Abort an order, releasing its stock and authorisation")
      ->footer(
          "Not allowed once the order is decided, unless the capture was permanently declined.");
  add("resolve", "End an order with a wrong capture")
      ->footer(
          "A sold order completes: an excess is refunded and a shortfall is written off. The "
          "capture\n"
          "of an unsold order is refunded in full. The command is safe to repeat.");
}

}  // namespace

void add_orders(CommandLine& line) {
  auto& arguments = line.make<OrderArguments>();
  CLI::App* const orders = line.add("orders");
  add_orders_list(line, orders, arguments);
  add_orders_find(line, orders, arguments);
  add_orders_show(line, orders, arguments);
  add_orders_timeline(line, orders, arguments);
  add_order_actions(line, orders, arguments);
  add_orders_review(line, orders, arguments);
}

}  // namespace bookstore::cli
