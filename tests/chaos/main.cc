// Entry point and command-line options of `./bookstore chaos`.
#include <CLI/CLI.hpp>

#include "absl/strings/str_join.h"
#include "cli/command_line.h"
#include "cli/command_summary.h"
#include "configuration/option_table.h"
#include "platform/service_specs.h"
#include "telemetry/log.h"
#include "tests/chaos/chaos.h"
#include "tests/chaos/fault_spec.h"
#include "tests/history/commands.h"

namespace bookstore::chaos {
namespace {

void add_chaos(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<ChaosOptions>();
  CLI::App* const command = app.add_subcommand("chaos", cli::command_summary("chaos"));
  command->add_option("--rounds", options->rounds, "how many times each fault is injected")
      ->capture_default_str()
      ->check(CLI::Range(1, 1'000));
  command->add_option("--rate", options->rate_per_s, "orders per second (open loop)")
      ->capture_default_str()
      ->check(cli::real_range(0.1, 10'000))
      ->type_name("R");
  command->add_flag("--raw-cards", options->raw_cards,
                    "pay with card numbers instead of payment methods");
  command->add_option("--orchestrators", options->orchestrators, "number of orchestrators")
      ->capture_default_str()
      ->check(CLI::Range(1, configuration::kOrchestratorsMax));
  command
      ->add_option("--minutes", options->minutes,
                   "run for this long instead of --rounds; by default all faults, shuffled")
      ->check(CLI::Range(1, 55))
      ->type_name("N");
  command->add_option("--seed", options->seed, "replays the order of faults")->type_name("S");
  command
      ->add_option("--processes", options->processes,
                   "faults to inject, in order (default: kill each service, the database and the "
                   "supervisor). A bare NAME is killed; 'leader' and 'follower' select an executor")
      ->delimiter(',')
      ->type_name("NAME[:HOW],…");
  command
      ->add_option("--calm", options->pause_ms, "pause between recovery and the next fault, in ms")
      ->capture_default_str()
      ->check(CLI::Range(0, 600'000))
      ->type_name("MS");
  command
      ->add_option("--history", options->history,
                   "record a history of executor operations and check its linearizability")
      ->type_name("FILE");
  command->add_option("--model", options->model, "sentence-transformers model folder (required)")
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command->add_flag("--own-model", options->own_model, "allow a model other than the pinned one");
  command->add_flag("--keep", options->keep, "keep the state folder even if the run passes");
  command->add_flag("--json", options->as_json, "print JSON; progress goes to stderr");
  command->add_flag("--check-causality", options->check_causality,
                    "check the vector clocks in the timeline of every accepted order");
  command->add_option("--timelines", options->timelines, "also write the timelines as a ShiViz log")
      ->type_name("FILE");
  history::add_history_commands(*command, exit_code);
  command->callback([&exit_code, options, command] {
    if (!command->get_subcommands().empty()) return;  // A subcommand has already run.
    if (options->model.empty()) throw CLI::RequiredError("--model");
    exit_code = chaos(*options);
  });
  command->footer(
      "Besides process names, --processes accepts: " + absl::StrJoin(all_faults(), ", ") +
      ".\n\n"
      "Starts its own platform on free ports and does not affect any other. Clients retry with\n"
      "the same idempotency key until they get a final response. After the load stops, every\n"
      "order with a 202 must have been executed, completed orders must match the captures in the\n"
      "provider's ledger, and no holds may remain. Exit code 0: every invariant holds; 1: the\n"
      "run failed; 2: an invariant is violated, and the state folder is kept for inspection.");
}

}  // namespace
}  // namespace bookstore::chaos

int main(int argc, char** argv) {
  bookstore::telemetry::init_log("bookstore", bookstore::telemetry::Level::kError);
  CLI::App app("Fault injection. './bookstore --help' lists all commands.", "bookstore");
  app.require_subcommand(1);
  int exit_code = 0;
  bookstore::chaos::add_chaos(app, exit_code);
  return bookstore::cli::run_command_line(app, argc, argv, exit_code);
}
