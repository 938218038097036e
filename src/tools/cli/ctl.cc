#include "cli/ctl.h"

#include <CLI/CLI.hpp>
#include <cstdlib>
#include <memory>

#include "cli/cluster/breakers_command.h"
#include "cli/cluster/cluster_options.h"
#include "cli/command_summary.h"
#include "cli/orders/orders_command.h"
#include "telemetry/log.h"

namespace bookstore::cli {
namespace {

struct Ctl {
  CtlOptions options;
  std::string id, reason, list_state, cursor, format = "diagram";
  int limit = 50;
  bool approve = false, decline = false;
  int exit_code = kCtlDone;
};
using CtlPtr = std::shared_ptr<Ctl>;

std::string user() {
  const char* name = std::getenv("USER");
  return name != nullptr && *name != '\0' ? name : "operator";
}

void add_common(CLI::App& command, const CtlPtr& ctl) {
  AdminOptions& admin = ctl->options.admin;
  command.add_option("--state", admin.state, "the folder of a platform on this machine")
      ->capture_default_str()
      ->type_name("DIR");
  command.add_option("--url", admin.url, "a platform elsewhere, with --token-file")
      ->type_name("http://HOST:PORT");
  command.add_option("--token-file", admin.token_file, "the operators' token")->type_name("FILE");
  command.add_flag("--json", ctl->options.as_json, "for programs: what the platform answers");
}

CLI::App* add(CLI::App& orders, const CtlPtr& ctl, const std::string& name,
              const std::string& purpose) {
  CLI::App* const command = orders.add_subcommand(name, purpose);
  add_common(*command, ctl);
  return command;
}

void add_id(CLI::App& command, const CtlPtr& ctl) {
  command.add_option("id", ctl->id, "ord_…")->required()->type_name("ORDER");
}

void add_said(CLI::App& command, const CtlPtr& ctl, bool reason_required) {
  command.add_option("--reason", ctl->reason, "why; kept for operators, never shown to a shopper")
      ->required(reason_required)
      ->type_name("TEXT");
  command.add_option("--by", ctl->options.by, "who acts")->capture_default_str()->type_name("NAME");
}

void add_list(CLI::App& orders, const CtlPtr& ctl) {
  CLI::App* const list = add(orders, ctl, "list", "Orders of one state, page by page.");
  list->add_option("of", ctl->list_state,
                   "a state (in_review, needs_attention, accepted, failed, …) or all; without "
                   "one, what waits for a person")
      ->type_name("STATE");
  list->add_option("-n,--limit", ctl->limit, "orders on a page")
      ->capture_default_str()
      ->check(CLI::Range(1, 100));
  list->add_option("--cursor", ctl->cursor, "where the page before ended")->type_name("ORDER");
  list->callback([ctl] {
    ctl->exit_code = orders_list(ctl->options, ctl->list_state, ctl->limit, ctl->cursor);
  });
  list->footer("Of a state that orders leave, the longest waiting first; else the newest first.");
}

void add_find(CLI::App& orders, const CtlPtr& ctl) {
  CLI::App* const find =
      add(orders, ctl, "find", "Whose order is it? By name, e-mail address or number.");
  find->add_option("about", ctl->id,
                   "part of the customer's name, the whole e-mail address, or the end of the "
                   "order's number (four characters or more)")
      ->required()
      ->type_name("TEXT");
  find->add_option("-n,--limit", ctl->limit, "orders to show, the newest first")
      ->capture_default_str()
      ->check(CLI::Range(1, 100));
  find->callback([ctl] { ctl->exit_code = orders_find(ctl->options, ctl->id, ctl->limit); });
}

void add_show(CLI::App& orders, const CtlPtr& ctl) {
  CLI::App* const show = add(orders, ctl, "show", "All that is known of an order.");
  add_id(*show, ctl);
  show->callback([ctl] { ctl->exit_code = orders_show(ctl->options, ctl->id); });
  show->footer("'you may' names the actions that are possible now.");
}

void add_timeline(CLI::App& orders, const CtlPtr& ctl) {
  CLI::App* const timeline =
      add(orders, ctl, "timeline", "What happened to an order, on every host, in causal order.");
  add_id(*timeline, ctl);
  timeline->add_option("--format", ctl->format, "diagram, json or shiviz")
      ->capture_default_str()
      ->check(CLI::IsMember({"diagram", "json", "shiviz"}));
  timeline->callback(
      [ctl] { ctl->exit_code = orders_timeline(ctl->options, ctl->id, ctl->format); });
  timeline->footer(
      "A line is a host, a dot an event, an arrow a message that arrived; time runs downwards, "
      "and\n"
      "only what an arrow or a line connects is ordered. ShiViz loads --format shiviz as it is.");
}

void add_retry(CLI::App& orders, const CtlPtr& ctl) {
  CLI::App* const retry =
      add(orders, ctl, "retry", "Let an order that needs attention go on from where it stopped.");
  add_id(*retry, ctl);
  add_said(*retry, ctl, false);
  retry->callback(
      [ctl] { ctl->exit_code = orders_act(ctl->options, "retry", ctl->id, ctl->reason); });
}

void add_abort(CLI::App& orders, const CtlPtr& ctl) {
  CLI::App* const abort =
      add(orders, ctl, "abort", "Give an order up: stock returned, authorisation voided.");
  add_id(*abort, ctl);
  add_said(*abort, ctl, true);
  abort->callback(
      [ctl] { ctl->exit_code = orders_act(ctl->options, "abort", ctl->id, ctl->reason); });
  abort->footer(
      "Refused once the order is decided, but where the bank refused the capture for good.");
}

void add_review(CLI::App& orders, const CtlPtr& ctl) {
  CLI::App* const review = add(orders, ctl, "review", "Decide about an order in review.");
  add_id(*review, ctl);
  auto* const approve = review->add_flag("--approve", ctl->approve, "execute it");
  auto* const decline = review->add_flag("--decline", ctl->decline, "reject it, uncharged");
  approve->excludes(decline);
  add_said(*review, ctl, false);
  review->callback([ctl] {
    if (!ctl->approve && !ctl->decline) throw CLI::RequiredError("--approve or --decline");
    ctl->exit_code = orders_review(ctl->options, ctl->id, ctl->approve, ctl->reason);
  });
  review->footer(
      "The first decision counts. What nobody decides within seven days is declined. The shopper\n"
      "was answered 'in review' and is not charged before an approval.");
}

void add_breaker_mode(CLI::App& breakers, const CtlPtr& ctl, const std::string& name,
                      const std::string& mode, const std::string& purpose) {
  CLI::App* const command = add(breakers, ctl, name, purpose);
  command->add_option("breaker", ctl->id, "such as fraud/checkout or payment/execution")
      ->required()
      ->type_name("SERVICE/WORK");
  add_said(*command, ctl, mode != "automatic");
  command->callback(
      [ctl, mode] { ctl->exit_code = breakers_set(ctl->options, ctl->id, mode, ctl->reason); });
}

void add_breakers(CLI::App& app, const CtlPtr& ctl) {
  CLI::App* const breakers = add(app, ctl, "breakers", command_summary("breakers"));
  breakers->require_subcommand(0, 1);
  breakers->callback([breakers, ctl] {
    if (breakers->get_subcommands().empty()) ctl->exit_code = breakers_list(ctl->options);
  });
  add_breaker_mode(*breakers, ctl, "open", "forced_open", "Do not ask it, until it is released.");
  add_breaker_mode(*breakers, ctl, "observe", "observing",
                   "Ask it whatever happens, until it is released.");
  add_breaker_mode(*breakers, ctl, "release", "automatic", "Let the shop decide again.");
  breakers->get_subcommand("release")->alias("close");
  add(*breakers, ctl, "list", "The same as without a subcommand.")->callback([ctl] {
    ctl->exit_code = breakers_list(ctl->options);
  });
  breakers->footer(
      "The list counts the calls of the last ten seconds. Work is 'checkout' while a shopper "
      "waits,\n"
      "'execution' for accepted orders, 'browse' for readers, or 'background'. Opening\n"
      "verification/checkout, payment/checkout or one of the executor turns every new order away;\n"
      "under execution accepted orders wait. Your word holds for the whole shop, through restarts\n"
      "too, until you release it. Exit code 3: it may not be in force yet; say it again.\n"
      "  bookstorectl breakers open payment/execution --reason 'the provider is being changed'");
}

}  // namespace

int run_ctl(int argc, const char* const* argv) {
  telemetry::init_log("bookstorectl", telemetry::Level::kError);  // a person reads the answer
  CLI::App app("Operates a running bookstore.", "bookstorectl");
  app.require_subcommand(1);
  app.footer(
      "Exit codes: 0 done, 1 refused, 2 wrong usage, 3 nobody answers or not now, 4 no such "
      "order.\n"
      "Each command has its own --help.");
  const auto ctl = std::make_shared<Ctl>();
  ctl->options.by = user();
  CLI::App* const orders = app.add_subcommand("orders", command_summary("orders"));
  orders->require_subcommand(1);
  add_list(*orders, ctl);
  add_find(*orders, ctl);
  add_show(*orders, ctl);
  add_timeline(*orders, ctl);
  add_retry(*orders, ctl);
  add_abort(*orders, ctl);
  add_review(*orders, ctl);
  add_breakers(app, ctl);
  add_cluster(app, ctl->exit_code);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? kCtlDone : kCtlUsage;
  }
  return ctl->exit_code;
}

}  // namespace bookstore::cli
