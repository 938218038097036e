#include <CLI/CLI.hpp>
#include <memory>

#include "cli/command_summary.h"
#include "cli/recovery/reconcile_command.h"

namespace bookstore::cli {
namespace {

constexpr char kReconcileFooter[] =
    "Without --yes, the plan is applied only after confirmation on a terminal. An interrupted run\n"
    "leaves checkout closed; repeat the command to finish it. For processes that './bookstore up'\n"
    "did not start, specify --database, --members and --payment.\n"
    "Exit codes: 0 success or nothing to do, 1 rejected or not confirmed, 3 unavailable";

CLI::App* add_recovery_command(CLI::App& parent, const std::string& name,
                               const std::string& summary,
                               const std::shared_ptr<ReconcileOptions>& options, int& exit_code) {
  CLI::App* const command = parent.add_subcommand(name, summary);
  ClusterOptions& cluster = options->cluster;
  command->add_option("--state", cluster.state, "state folder of a local platform")
      ->capture_default_str()
      ->type_name("DIR");
  command->add_option("--database", options->database, "the shop's database (libpq URL)")
      ->type_name("URL");
  command->add_option("--members", cluster.members, "all members of the order executor")
      ->delimiter(',')
      ->type_name("HOST:PORT,…");
  command->add_option("--payment", options->payment, "a payment service, to read the provider")
      ->type_name("HOST:PORT");
  command
      ->add_option("--certificates", cluster.certificates,
                   "folder with ca.pem and operator.pem, for remote processes")
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command->add_flag("--plaintext", cluster.plaintext, "connect without TLS");
  command->add_flag("--accept-provider-loss", options->accept_provider_loss,
                    "continue although the provider lacks operations that it has approved");
  command->add_flag("--dry-run", options->dry_run, "print the plan and change nothing");
  command->add_flag("-y,--yes", options->yes, "apply the plan without confirmation")
      ->excludes("--dry-run");
  command->add_flag("--json", cluster.as_json, "print JSON");
  command->callback([options, &exit_code] { exit_code = reconcile_command(*options); });
  return command;
}

}  // namespace

void add_reconcile(CLI::App& app, int& exit_code) {
  const auto options = std::make_shared<ReconcileOptions>();
  CLI::App* const command =
      add_recovery_command(app, "reconcile", command_summary("reconcile"), options, exit_code);
  const auto not_empty = [](const std::string& text) -> std::string {
    return text.empty() ? "must not be empty" : "";
  };
  CLI::Option* const resolve =
      command->add_option("--resolve", options->resolve, "only mark this lost order as handled")
          ->check(not_empty)
          ->excludes("--dry-run")
          ->type_name("ORDER");
  resolve->needs(
      command->add_option("--note", options->note, "how it was handled, such as 'refunded'")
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
      kReconcileFooter + ",\n4 no such lost order.");
}

void add_force_new(CLI::App& cluster, int& exit_code) {
  const auto options = std::make_shared<ReconcileOptions>();
  options->force_new = true;
  add_recovery_command(cluster, "force-new", "Start a new cluster after the loss of a majority",
                       options, exit_code)
      ->footer(std::string("Reconciles the database with the payment provider and any surviving "
                           "logs, prints what may be\n"
                           "lost, and starts a new cluster from the database. Start the surviving "
                           "members first. The old\n"
                           "cluster is fenced: a member that returns archives its log and joins "
                           "the new one. Rejected\n"
                           "while there is a leader.\n") +
               kReconcileFooter + ".");
}

}  // namespace bookstore::cli
