// `./bookstore chaos`.
#include <CLI/CLI.hpp>

#include "absl/strings/str_join.h"
#include "cli/command_summary.h"
#include "platform/service_specs.h"
#include "telemetry/log.h"
#include "tests/chaos/chaos.h"
#include "tests/chaos/victims.h"
#include "tests/history/commands.h"

namespace bookstore::chaos {
namespace {

void add_chaos(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<ChaosOptions>();
  CLI::App* const command = app.add_subcommand("chaos", cli::command_summary("chaos"));
  command->add_option("--rounds", options->rounds, "how often each is struck")
      ->capture_default_str()
      ->check(CLI::Range(1, 1'000));
  command->add_option("--rate", options->rate_per_s, "orders a second, started on time")
      ->capture_default_str()
      ->check(CLI::Range(0.1, 10'000.0))
      ->type_name("R");
  command->add_option("--orchestrators", options->orchestrators, "how many orchestrators")
      ->capture_default_str()
      ->check(CLI::Range(1, platform::kOrchestratorsMax));
  command
      ->add_option("--minutes", options->minutes,
                   "instead of rounds: so long, every fault there is, in an order of its own")
      ->check(CLI::Range(1, 55))
      ->type_name("N");
  command->add_option("--seed", options->seed, "replays the order of faults")->type_name("S");
  command
      ->add_option(
          "--processes", options->processes,
          "who is struck, in this order (default: all, then the database and the supervisor). "
          "A name alone is killed; 'leader' and 'follower' are members of the order executor")
      ->delimiter(',')
      ->type_name("NAME[:HOW],…");
  command->add_option("--calm", options->calm_ms, "from one's return to the next fault, in ms")
      ->capture_default_str()
      ->check(CLI::Range(0, 600'000))
      ->type_name("MS");
  command
      ->add_option("--history", options->history,
                   "write down what clients hear of the order executor meanwhile, and judge it")
      ->type_name("FILE");
  command->add_option("--model", options->model, "a sentence-transformers folder (needed)")
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command->add_flag("--own-model", options->own_model, "the model is not the pinned one");
  command->add_flag("--keep", options->keep, "leave the platform's folder, also when all is well");
  command->add_flag("--json", options->as_json, "for programs; progress goes to stderr");
  command->add_flag("--check-causality", options->check_causality,
                    "then read every accepted order's timeline and check its vector clocks");
  command->add_option("--timelines", options->timelines, "and write them all as a ShiViz log")
      ->type_name("FILE");
  history::add_history_commands(*command, exit_code);
  command->callback([&exit_code, options, command] {
    if (!command->get_subcommands().empty()) return;  // it has done its work
    if (options->model.empty()) throw CLI::RequiredError("--model");
    exit_code = chaos(*options);
  });
  command->footer(
      "Besides names of processes: " + absl::StrJoin(all_faults(), ", ") +
      ".\n\n"
      "It starts a platform of its own on free ports and never touches another. Clients repeat\n"
      "their request with the same key until it is answered; when all has come to rest, every\n"
      "accepted order must have ended, completed orders must be the captures of the provider's\n"
      "ledger, and nothing may be held. Exit code 0: so it is; 2: it is not, and the platform's\n"
      "folder stays for a look.");
}

}  // namespace
}  // namespace bookstore::chaos

int main(int argc, char** argv) {
  bookstore::telemetry::init_log("bookstore", bookstore::telemetry::Level::kError);
  CLI::App app("Fault injection. './bookstore --help' lists all commands.", "bookstore");
  app.require_subcommand(1);
  int exit_code = 0;
  bookstore::chaos::add_chaos(app, exit_code);
  CLI11_PARSE(app, argc, argv);
  return exit_code;
}
