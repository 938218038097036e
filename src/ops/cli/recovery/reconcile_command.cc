#include "cli/recovery/reconcile_command.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <iostream>
#include <thread>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "base/status.h"
#include "cli/commands.h"
#include "cli/local/readiness_text.h"
#include "cli/operators/record_command.h"
#include "cli/recovery/reconcile_procedure.h"
#include "cli/recovery/reconcile_store.h"
#include "json/json.h"
#include "platform/state/endpoints.h"
#include "terminal/console.h"

namespace bookstore::cli::reconcile {
namespace {

struct ReconcileOptions {
  bool force_new = false;
  bool accept_provider_loss = false;
  bool dry_run = false;
  bool yes = false;
  std::string resolve, note;  // if `resolve` is set, only marks that lost order as handled
  std::function<void(const json::Object&)> on_report = print_json;  // called with --json
};

constexpr base::DurationMs kQueryTimeoutMs = 10'000;
constexpr base::DurationMs kReadinessLagMs = 3'000;
constexpr auto kReadinessPollInterval = std::chrono::milliseconds(100);

constexpr const char* kMayBeLost[] = {
    "cancellations and operator aborts that only the lost logs had; those orders will execute",
    "the queue settings ('cluster settings')",
    "orders that are newer than the database, unless the provider or a surviving log has them"};

struct Report {
  Procedure::Assessment assessment;
  std::string review_warning = {};  // empty unless canceled orders may be resubmitted
  std::vector<UnresolvedOrder> unresolved = {};
  std::string cluster_id = {};  // of the new cluster; empty unless the plan was applied
  bool checkout_open = false;
};

// With --database, no address comes from the local platform.
absl::Status locate_services(Shop& shop, const ReconcileOptions& options) {
  BOOKSTORE_RETURN_IF_ERROR(shop.locate_services(shop.database.empty()));
  if (!options.resolve.empty() ||
      (!shop.payment.empty() && (options.force_new || !shop.members.empty())))
    return absl::OkStatus();
  return exit_error(kExitUsage, "--database also needs --payment and --members");
}

std::string explanation_of(const OrderPlan& order) {
  std::string text = order.explanation;
  if (order.lost && order.lost->charged)
    text += " (" + money::format_money(order.lost->amount) + ")";
  return order.void_first ? text + "; its authorisation will be voided" : text;
}

std::string plan_table(const Plan& plan) {
  std::vector<std::vector<terminal::Cell>> rows;
  rows.reserve(plan.orders.size());
  for (const OrderPlan& order : plan.orders)
    rows.push_back(
        {{order.order_id}, {std::string(name_of(order.action))}, {explanation_of(order)}});
  return rows.empty() ? "" : terminal::format_table({"order", "action", "reason"}, rows, false);
}

std::string review_warning(const Procedure::Assessment& assessment) {
  const auto count = std::ranges::count_if(assessment.plan.orders, [](const OrderPlan& order) {
    return order.action == Action::kResubmit || order.action == Action::kContinue;
  });
  if (count == 0 || !assessment.survey.database_older) return "";
  return absl::StrCat(
      "unfinished orders: ", count,
      ". They will be executed even if they were canceled after the time of the database, because "
      "logs keep finished orders only briefly. To review them first, follow 'Review the unfinished "
      "orders' in docs/runbook/restore-from-backup.md");
}

// The services repeat their readiness checks periodically, so `status` lags behind the cluster.
void wait_for_local_readiness(const platform::StateDir& state, const base::Clock& clock) {
  const auto endpoints = platform::running_endpoints(state);
  const base::Deadline deadline = base::Deadline::after(clock, kReadinessLagMs);
  while (endpoints.ok() && !deadline.passed(clock) &&
         !summarize_readiness(query_readiness(*endpoints, clock)).issues.empty())
    std::this_thread::sleep_for(kReadinessPollInterval);
}

void print_plan(const Report& report, bool force_new) {
  const auto& [survey, plan] = report.assessment;
  terminal::Console console(stdout);
  // Omits the advice to run the command that is already running.
  const auto reason = absl::StripSuffix(survey.closed_reason, ": run './bookstore reconcile'");
  if (!reason.empty()) console.line(absl::StrCat("checkout is closed: ", reason));
  for (const std::string& warning : survey.warnings) console.line("warning: " + warning);
  console.line(absl::StrCat("read the payment provider, the database and ", survey.logs.size(),
                            survey.logs.size() == 1 ? " Raft log" : " Raft logs"));
  std::fputs(plan_table(plan).c_str(), stdout);
  if (!report.review_warning.empty()) console.line("warning: " + report.review_warning);
  if (!plan.differing_refunds.empty()) {
    console.line(absl::StrCat(
        "warning: the provider has refunds that the database lacks or has in another status. The "
        "shop reads them unless this is a dry run. Before you pack or refund these orders, follow "
        "'Book the later refunds' in docs/runbook/restore-from-backup.md:\n  ",
        absl::StrJoin(plan.differing_refunds, "\n  ")));
  }
  console.line(plan.needs_new_cluster
                   ? "plan: fence the Raft cluster and start a new one from the database"
                   : "nothing to change: checkout is open");
  if (!force_new) return;
  console.line("what may be lost:");
  for (const char* loss : kMayBeLost) console.line(std::string("  - ") + loss);
}

void print_unresolved(const std::vector<UnresolvedOrder>& unresolved) {
  if (unresolved.empty()) return;
  std::vector<std::vector<terminal::Cell>> rows;
  rows.reserve(unresolved.size());
  for (const auto& [order_id, lost] : unresolved) {
    rows.push_back({{order_id},
                    {lost.charged          ? "yes"
                     : lost.charge_unknown ? "unknown"
                                           : "no"},
                    {lost.amount.currency.empty() ? "unknown" : money::format_money(lost.amount)},
                    {lost.items.empty() ? "unknown" : lost.items},
                    {remedy_for(lost)}});
  }
  terminal::Console console(stdout);
  console.line("");
  console.table({"lost order", "charged", "amount", "items", "what to do"}, rows);
  console.line("then mark each one with './bookstore reconcile --resolve ORDER --note TEXT'");
}

json::Object report_json(const Report& report, bool force_new) {
  const auto& [survey, plan] = report.assessment;
  json::Array planned, lost_orders, may_be_lost;
  for (const OrderPlan& order : plan.orders) {
    planned.push_back(json::Object{{"order_id", order.order_id},
                                   {"action", name_of(order.action)},
                                   {"reason", explanation_of(order)}});
  }
  for (const auto& [order_id, lost] : report.unresolved) {
    lost_orders.push_back(json::Object{{"order_id", order_id},
                                       {"charged", lost.charged},
                                       {"charge_unknown", lost.charge_unknown},
                                       {"currency", lost.amount.currency},
                                       {"amount_minor", lost.amount.minor},
                                       {"items", lost.items},
                                       {"source", lost.source},
                                       {"cause", lost.cause},
                                       {"remedy", remedy_for(lost)}});
  }
  json::Array warnings(survey.warnings.begin(), survey.warnings.end());
  if (!report.review_warning.empty()) warnings.emplace_back(report.review_warning);
  if (force_new) may_be_lost = json::Array(std::begin(kMayBeLost), std::end(kMayBeLost));
  return {{"needed", plan.needs_new_cluster},
          {"applied", !report.cluster_id.empty()},
          {"cluster_id", report.cluster_id},
          {"checkout_open", report.checkout_open},
          {"warnings", warnings},
          {"orders", planned},
          {"lost_orders", lost_orders},
          {"differing_refunds",
           json::Array(plan.differing_refunds.begin(), plan.differing_refunds.end())},
          {"may_be_lost", may_be_lost}};
}

absl::Status confirm_plan(const Shop& shop, const ReconcileOptions& options) {
  if (options.yes) return absl::OkStatus();
  if (!shop.as_json && ::isatty(STDIN_FILENO) != 0 && ::isatty(STDOUT_FILENO) != 0) {
    std::string input;
    std::cout << "Apply this plan? [y/N] " << std::flush;
    if (std::getline(std::cin, input) && (input == "y" || input == "yes")) return absl::OkStatus();
  }
  return absl::FailedPreconditionError(absl::StrCat(
      "nothing was changed; to apply the plan, run './bookstore ",
      options.force_new ? "cluster force-new" : "reconcile", " --yes' with the same options"));
}

absl::Status confirm_and_apply(const Shop& shop, const ReconcileOptions& options,
                               Procedure& procedure, Report& report) {
  const auto print = [&](const std::string& text) {
    if (!shop.as_json) std::cout << text << '\n' << std::flush;
  };
  // The database would refuse too, but only after the confirmation.
  if (const auto& survey = report.assessment.survey; survey.drill)
    return absl::FailedPreconditionError("nothing was changed; " + survey.closed_reason);
  BOOKSTORE_RETURN_IF_ERROR(confirm_plan(shop, options));
  const std::string confirmed = plan_table(report.assessment.plan);
  const auto id = procedure.apply(report.assessment);
  record_command(shop.database, options.force_new ? "cluster.force_new" : "cluster.reconcile",
                 id.value_or(""), id.ok());
  if (!id.ok()) {
    return absl::Status(id.status().code(),
                        absl::StrCat(id.status().message(),
                                     "; checkout may stay closed until the command is repeated"));
  }
  report.cluster_id = *id;
  const std::string applied = plan_table(report.assessment.plan);
  if (applied != confirmed && !applied.empty())
    print("final plan, made after fencing:\n" + applied);
  print("applied the plan; the new cluster is " + *id);
  if (report.assessment.survey.known.expected_voters == 0) {
    print("no member is running; checkout opens when the members start");
    return absl::OkStatus();
  }
  BOOKSTORE_RETURN_IF_ERROR(procedure.wait_until_open(*id));
  report.checkout_open = true;
  print("checkout is open");
  return absl::OkStatus();
}

absl::Status run_reconciliation(Shop& shop, const ReconcileOptions& options) {
  const bool is_local = shop.database.empty();
  BOOKSTORE_RETURN_IF_ERROR(locate_services(shop, options));
  const bool as_json = shop.as_json;
  const base::SystemClock clock;
  const auto deadline = [&] { return base::Deadline::after(clock, kQueryTimeoutMs); };
  BOOKSTORE_ASSIGN_OR_RETURN(postgres::Pool* const pool, shop.pool());
  if (!options.resolve.empty()) {
    BOOKSTORE_RETURN_IF_ERROR(resolve_lost_order(*pool, options.resolve, options.note, deadline()));
    record_command(shop.database, "order.resolve", options.resolve, true);
    shop.print(json::Object{{"resolved", options.resolve}}, options.resolve + " is resolved");
    return absl::OkStatus();
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const postgres::Lease session, pool->acquire(deadline()));
  if (!options.dry_run) BOOKSTORE_RETURN_IF_ERROR(lock_reconciliation(*session, deadline()));
  Procedure procedure(
      *pool, {shop.members, shop.payment, options.force_new, options.accept_provider_loss});
  auto assessment = procedure.assess();
  if (!assessment.ok()) {
    return absl::Status(assessment.status().code(),
                        absl::StrCat(assessment.status().message(), "; nothing was changed"));
  }
  Report report{*std::move(assessment)};
  report.review_warning = review_warning(report.assessment);
  if (!as_json) print_plan(report, options.force_new);
  absl::Status result;
  if (report.assessment.plan.needs_new_cluster && !options.dry_run) {
    result = confirm_and_apply(shop, options, procedure, report);
    if (report.checkout_open && is_local)
      wait_for_local_readiness(platform::StateDir(shop.state), clock);
  } else {
    report.checkout_open = report.assessment.survey.checkout_open();
  }
  if (!options.dry_run && (result.ok() || !report.cluster_id.empty()))
    result.Update(request_refund_syncs(*pool, report.assessment.plan, deadline()));
  auto unresolved = unresolved_lost_orders(*pool, deadline());
  if (!unresolved.ok()) return result.ok() ? unresolved.status() : result;
  report.unresolved = *std::move(unresolved);
  if (as_json) options.on_report(report_json(report, options.force_new));
  if (!as_json) print_unresolved(report.unresolved);
  return result;
}

}  // namespace
}  // namespace bookstore::cli::reconcile

namespace bookstore::cli {

namespace {

using reconcile::ReconcileOptions;

constexpr char kReconcileFooter[] =
    "Without --yes, the plan is applied only after confirmation on a terminal. An interrupted run\n"
    "leaves checkout closed; repeat the command to finish it. For processes that './bookstore up'\n"
    "did not start, specify --database, all --members and --payment.";

absl::Status reconcile_command(const ReconcileOptions& options, Shop& shop) {
  const absl::Status status = reconcile::run_reconciliation(shop, options);
  if (absl::IsNotFound(status) && !options.resolve.empty())
    return exit_error(kExitNoSuchOrder, base::str(status.message()));
  return mark_unavailable(status);
}

void add_plan_options(CLI::App* command, ReconcileOptions& options) {
  command->add_flag("--accept-provider-loss", options.accept_provider_loss,
                    "continue although the provider lacks operations that it has approved");
  command->add_flag("--dry-run", options.dry_run, "print the plan and change nothing");
  command->add_flag("-y,--yes", options.yes, "apply the plan without confirmation")
      ->excludes("--dry-run");
}

}  // namespace

absl::StatusOr<json::Object> run_reconcile(Shop& shop, bool dry_run) {
  json::Object report;
  BOOKSTORE_RETURN_IF_ERROR(
      reconcile_command({.dry_run = dry_run,
                         .yes = true,
                         .on_report = [&](const json::Object& made) { report = made; }},
                        shop));
  return report;
}

void add_reconcile(CommandLine& line) {
  auto& options = line.make<ReconcileOptions>();
  CLI::App* const command = line.add("reconcile", kUsesAllServices,
                                     std::bind_front(reconcile_command, std::cref(options)));
  add_plan_options(command, options);
  const auto not_empty = [](const std::string& text) -> std::string {
    return text.empty() ? "must not be empty" : "";
  };
  CLI::Option* const resolve =
      command->add_option("--resolve", options.resolve, "only mark this lost order as handled")
          ->check(not_empty)
          ->excludes("--dry-run")
          ->type_name("ORDER");
  resolve->needs(
      command->add_option("--note", options.note, "how it was handled, such as 'refunded'")
          ->check([](const std::string& text) -> std::string {
            return text.empty() ? "must state how the order was handled, such as 'refunded'" : "";
          })
          ->needs(resolve)
          ->type_name("TEXT"));
  command->footer(
      std::string(
          "Reads the payment provider, the members' Raft logs and the database, and prints a plan. "
          "The\n"
          "plan completes captured orders, resubmits or aborts the other unfinished ones, and "
          "records\n"
          "lost orders, which the database cannot complete. A new Raft cluster then reopens "
          "checkout.\n"
          "Needs a leader, or else all members; if a majority is lost, use 'cluster force-new'.\n"
          "Unresolved lost orders are always listed. A charged one is never charged again under "
          "its\n"
          "Idempotency-Key, even after --resolve.\n") +
      kReconcileFooter);
}

void add_force_new(CommandLine& line, CLI::App* cluster) {
  auto& options = line.make<ReconcileOptions>();
  options.force_new = true;
  CLI::App* const command =
      line.add(cluster, "force-new", "Start a new cluster after the loss of a majority",
               kUsesAllServices, std::bind_front(reconcile_command, std::cref(options)));
  add_plan_options(command, options);
  command->footer(
      std::string("Reconciles the database with the payment provider and any surviving "
                  "logs, prints what may be\n"
                  "lost, and starts a new cluster from the database. Start the surviving "
                  "members first. The old\n"
                  "cluster is fenced: a member that returns archives its log and joins "
                  "the new one. Rejected\n"
                  "while there is a leader.\n") +
      kReconcileFooter);
}

}  // namespace bookstore::cli
