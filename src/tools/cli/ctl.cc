#include "cli/ctl.h"

#include <CLI/CLI.hpp>
#include <memory>

#include "cli/cluster/breakers_command.h"
#include "cli/cluster/cluster_options.h"
#include "cli/command_summary.h"
#include "cli/common_options.h"
#include "cli/orders/customers_command.h"
#include "cli/orders/orders_command.h"
#include "process/version.h"
#include "telemetry/log.h"

namespace bookstore::cli {
namespace {

// Parsed arguments and the exit code, shared by the subcommand callbacks.
struct CtlArguments {
  CtlOptions options;
  std::string id, reason, list_state, cursor, format = "diagram";
  int limit = 50;
  bool approve = false, decline = false, fraud = false;
  EraseOptions erase;
  int exit_code = kCtlSuccess;
};
using CtlArgumentsPtr = std::shared_ptr<CtlArguments>;

void add_common(CLI::App& command, const CtlArgumentsPtr& ctl) {
  add_admin_options(command, ctl->options.admin);
  command.add_flag("--json", ctl->options.as_json, "print JSON");
}

CLI::App* add(CLI::App& orders, const CtlArgumentsPtr& ctl, const std::string& name,
              const std::string& description) {
  CLI::App* const command = orders.add_subcommand(name, description);
  add_common(*command, ctl);
  return command;
}

void add_id(CLI::App& command, const CtlArgumentsPtr& ctl) {
  command.add_option("id", ctl->id, "order id (ord_…)")->required()->type_name("ORDER");
}

void add_reason_and_actor(CLI::App& command, const CtlArgumentsPtr& ctl, bool reason_required) {
  command.add_option("--reason", ctl->reason, "reason to record (never shown to shoppers)")
      ->required(reason_required)
      ->type_name("TEXT");
  command
      .add_option("--by", ctl->options.operator_name,
                  "operator name to record (default: the token's name)")
      ->type_name("NAME");
}

void add_list(CLI::App& orders, const CtlArgumentsPtr& ctl) {
  CLI::App* const list = add(orders, ctl, "list", "List orders by state");
  list->add_option("filter", ctl->list_state,
                   "order state (in_review, needs_attention, accepted, failed, …) or 'all' "
                   "(default: needs_attention and in_review)")
      ->type_name("STATE");
  list->add_option("-n,--limit", ctl->limit, "maximum orders per page")
      ->capture_default_str()
      ->check(CLI::Range(1, 100));
  list->add_option("--cursor", ctl->cursor, "continue after this order")->type_name("ORDER");
  list->callback([ctl] {
    ctl->exit_code = orders_list(ctl->options, ctl->list_state, ctl->limit, ctl->cursor);
  });
  list->footer("Non-final states are listed longest-waiting first, all others newest first.");
}

void add_find(CLI::App& orders, const CtlArgumentsPtr& ctl) {
  CLI::App* const find =
      add(orders, ctl, "find", "Search orders by customer name, e-mail address or id");
  find->add_option("query", ctl->id,
                   "part of the customer's name, a full e-mail address, or the last four or "
                   "more characters of an order id")
      ->required()
      ->type_name("TEXT");
  find->add_option("-n,--limit", ctl->limit, "maximum orders to show, newest first")
      ->capture_default_str()
      ->check(CLI::Range(1, 100));
  find->callback([ctl] { ctl->exit_code = orders_find(ctl->options, ctl->id, ctl->limit); });
}

void add_show(CLI::App& orders, const CtlArgumentsPtr& ctl) {
  CLI::App* const show = add(orders, ctl, "show", "Show the details of an order");
  add_id(*show, ctl);
  show->callback([ctl] { ctl->exit_code = orders_show(ctl->options, ctl->id); });
  show->footer("The 'actions' row lists the actions that are currently allowed.");
}

void add_timeline(CLI::App& orders, const CtlArgumentsPtr& ctl) {
  CLI::App* const timeline =
      add(orders, ctl, "timeline", "Show an order's events on all hosts in causal order");
  add_id(*timeline, ctl);
  timeline->add_option("--format", ctl->format, "output format")
      ->capture_default_str()
      ->check(CLI::IsMember({"diagram", "json", "shiviz"}));
  timeline->callback(
      [ctl] { ctl->exit_code = orders_timeline(ctl->options, ctl->id, ctl->format); });
  timeline->footer(
      "In the diagram, each vertical line is a host, each dot an event and each arrow a delivered\n"
      "message. Time runs downwards; only events connected by lines or arrows are ordered.\n"
      "The output of --format shiviz can be loaded into ShiViz.");
}

void add_retry(CLI::App& orders, const CtlArgumentsPtr& ctl) {
  CLI::App* const retry = add(orders, ctl, "retry", "Resume an order that needs attention");
  add_id(*retry, ctl);
  add_reason_and_actor(*retry, ctl, false);
  retry->callback(
      [ctl] { ctl->exit_code = orders_act(ctl->options, "retry", ctl->id, ctl->reason); });
}

void add_abort(CLI::App& orders, const CtlArgumentsPtr& ctl) {
  CLI::App* const abort =
      add(orders, ctl, "abort", "Abort an order, releasing its stock and authorisation");
  add_id(*abort, ctl);
  add_reason_and_actor(*abort, ctl, true);
  abort->callback(
      [ctl] { ctl->exit_code = orders_act(ctl->options, "abort", ctl->id, ctl->reason); });
  abort->footer(
      "Not allowed once the order is decided, unless the capture was permanently declined.");
}

void add_resolve(CLI::App& orders, const CtlArgumentsPtr& ctl) {
  CLI::App* const resolve = add(orders, ctl, "resolve", "End an order with a wrong capture");
  add_id(*resolve, ctl);
  add_reason_and_actor(*resolve, ctl, false);
  resolve->callback(
      [ctl] { ctl->exit_code = orders_act(ctl->options, "resolve", ctl->id, ctl->reason); });
  resolve->footer(
      "A sold order completes: an excess is refunded and a shortfall is written off. The capture\n"
      "of an unsold order is refunded in full. The command is safe to repeat.");
}

void add_review(CLI::App& orders, const CtlArgumentsPtr& ctl) {
  CLI::App* const review = add(orders, ctl, "review", "Approve or decline an order in review");
  add_id(*review, ctl);
  auto* const approve =
      review->add_flag("--approve", ctl->approve, "approve and execute the order");
  auto* const decline =
      review->add_flag("--decline", ctl->decline, "reject the order without a charge");
  approve->excludes(decline);
  review->add_flag("--fraud", ctl->fraud, "with --decline: also label the order as fraud")
      ->needs(decline);
  add_reason_and_actor(*review, ctl, false);
  review->callback([ctl] {
    if (!ctl->approve && !ctl->decline) throw CLI::RequiredError("--approve or --decline");
    ctl->exit_code = orders_review(ctl->options, ctl->id, ctl->approve, ctl->fraud, ctl->reason);
  });
  review->footer(
      "The first decision is final. Orders not reviewed within four days are declined. The\n"
      "shopper sees the order as 'in review' and is not charged until it is approved.\n"
      "An approval labels the order as genuine; a decline labels it only with --fraud.");
}

void add_customers(CLI::App& app, const CtlArgumentsPtr& ctl) {
  CLI::App* const customers = app.add_subcommand("customers", command_summary("customers"));
  customers->require_subcommand(1);
  CLI::App* const export_data =
      add(*customers, ctl, "export", "Print the stored data of a customer's orders");
  CLI::App* const erase =
      add(*customers, ctl, "erase", "Remove the personal data from a customer's orders");
  for (CLI::App* const command : {export_data, erase}) {
    command->add_option("email", ctl->id, "e-mail address, or - to read it from standard input")
        ->required()
        ->type_name("ADDRESS");
  }
  export_data->callback([ctl] { ctl->exit_code = customers_export(ctl->options, ctl->id); });
  export_data->footer("Use --json for a complete, machine-readable copy.");
  erase->add_flag("-y,--yes", ctl->erase.yes, "erase without confirmation");
  erase->add_flag("--dry-run", ctl->erase.dry_run, "only list the orders");
  erase->callback([ctl] { ctl->exit_code = customers_erase(ctl->options, ctl->id, ctl->erase); });
  erase->footer(
      "Removes names, addresses, card digits, notes and the purchase history. Amounts, books,\n"
      "dates and countries remain. The command changes nothing while an order is unfinished,\n"
      "unshipped or has an open refund, withdrawal or dispute. It is safe to repeat.\n"
      "Backups keep the data, so repeat the command after a restore.");
}

void add_breaker_mode(CLI::App& breakers, const CtlArgumentsPtr& ctl, const std::string& name,
                      const std::string& mode, const std::string& description) {
  CLI::App* const command = add(breakers, ctl, name, description);
  command->add_option("breaker", ctl->id, "breaker name, e.g. fraud/checkout or payment/execution")
      ->required()
      ->type_name("SERVICE/CLASS");
  add_reason_and_actor(*command, ctl, mode != "automatic");
  command->callback(
      [ctl, mode] { ctl->exit_code = breakers_set(ctl->options, ctl->id, mode, ctl->reason); });
}

void add_breakers(CLI::App& app, const CtlArgumentsPtr& ctl) {
  CLI::App* const breakers = add(app, ctl, "breakers", command_summary("breakers"));
  breakers->require_subcommand(0, 1);
  breakers->callback([breakers, ctl] {
    if (breakers->get_subcommands().empty()) ctl->exit_code = breakers_list(ctl->options);
  });
  add_breaker_mode(*breakers, ctl, "open", "forced_open", "Force a breaker open: block all calls");
  add_breaker_mode(*breakers, ctl, "observe", "observing",
                   "Put a breaker in observing mode: allow all calls");
  add_breaker_mode(*breakers, ctl, "release", "automatic", "Remove a breaker override");
  breakers->get_subcommand("release")->alias("close");
  add(*breakers, ctl, "list", "List circuit breakers (default)")->callback([ctl] {
    ctl->exit_code = breakers_list(ctl->options);
  });
  breakers->footer(
      "Call counts cover the last ten seconds. CLASS is the traffic class: 'checkout' (a shopper\n"
      "is waiting), 'execution' (accepted orders), 'browse' (catalogue reads) or 'background'.\n"
      "Opening verification/checkout, payment/checkout or an executor breaker rejects all new\n"
      "orders. Opening an execution breaker pauses accepted orders. An override applies to the\n"
      "whole platform and persists across restarts until it is released.\n"
      "Exit code 3 means that the override may not be active yet; repeat the command.\n\n"
      "Example:\n"
      "  bookstorectl breakers open payment/execution --reason 'provider migration'");
}

}  // namespace

int run_ctl(int argc, const char* const* argv) {
  telemetry::init_log("bookstorectl", telemetry::Level::kError);  // commands print their own errors
  CLI::App app("Administers a running bookstore platform.", "bookstorectl");
  app.set_version_flag("--version", process::version());
  app.require_subcommand(1);
  app.footer(
      "Exit codes: 0 success, 1 rejected, 2 usage error, 3 unavailable, 4 order not found.\n"
      "Run 'bookstorectl COMMAND --help' for details of a command.");
  const auto ctl = std::make_shared<CtlArguments>();
  CLI::App* const orders = app.add_subcommand("orders", command_summary("orders"));
  orders->require_subcommand(1);
  add_list(*orders, ctl);
  add_find(*orders, ctl);
  add_show(*orders, ctl);
  add_timeline(*orders, ctl);
  add_retry(*orders, ctl);
  add_abort(*orders, ctl);
  add_resolve(*orders, ctl);
  add_review(*orders, ctl);
  add_customers(app, ctl);
  add_breakers(app, ctl);
  add_cluster(app, ctl->exit_code);
  warn_of_unknown_variables();
  add_remote_shop_variables(app, {argv, argv + argc});
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? kCtlSuccess : kCtlUsage;
  }
  return ctl->exit_code;
}

}  // namespace bookstore::cli
