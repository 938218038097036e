#include "cli/cli.h"

#include <CLI/CLI.hpp>
#include <memory>
#include <string>
#include <vector>

#include "cli/audit/causality_check.h"
#include "cli/catalogue/embed_command.h"
#include "cli/catalogue/import_options.h"
#include "cli/command_summary.h"
#include "cli/commands.h"
#include "cli/demo/demo.h"
#include "cli/local/certificates_command.h"
#include "cli/local/up_options.h"
#include "platform/postgres/temporary_database.h"
#include "platform/state/install_paths.h"
#include "resilience/policy_file.h"
#include "telemetry/log.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

using ExitCode = std::shared_ptr<int>;

void add_state(CLI::App& command, std::filesystem::path& state) {
  command.add_option("--state", state, "where the platform keeps its data")
      ->capture_default_str()
      ->type_name("DIR");
}

void add_up(CLI::App& app, const ExitCode& exit_code) {
  auto options = std::make_shared<platform::PlatformOptions>();
  auto detach = std::make_shared<bool>(false);
  CLI::App* const command = app.add_subcommand("up", command_summary("up"));
  add_state(*command, options->state);
  command->add_flag("--detach", *detach, "return as soon as everything is ready");
  add_up_options(*command, *options);
  command->callback([=] {
    options->default_state = command->count("--state") == 0;
    *exit_code = up(*options, *detach);
  });
  command->footer(
      "./bookstore first installs and builds what is missing. The URLs are printed when the\n"
      "platform is ready. Without --detach, Ctrl-C stops it.\n"
      "A second platform runs beside the first with another --state and --http; its other ports\n"
      "are chosen free and written to DIR/endpoints.json.\n"
      "Several orchestrators take the ports from --http on; orders, keys and waits are shared, so\n"
      "a shopper may go on at any of them.");
}

void add_down(CLI::App& app, const ExitCode& exit_code) {
  auto state = std::make_shared<std::filesystem::path>(platform::default_state_folder());
  CLI::App* const command = app.add_subcommand("down", command_summary("down"));
  add_state(*command, *state);
  command->callback([=] { *exit_code = down(*state); });
}

void add_status(CLI::App& app, const ExitCode& exit_code) {
  auto state = std::make_shared<std::filesystem::path>(platform::default_state_folder());
  auto as_json = std::make_shared<bool>(false);
  CLI::App* const command = app.add_subcommand("status", command_summary("status"));
  add_state(*command, *state);
  command->add_flag("--json", *as_json, "for programs");
  command->callback([=] { *exit_code = status(*state, *as_json); });
  command->footer("Exit code 0 when everything is ready, 1 otherwise.");
}

void add_logs(CLI::App& app, const ExitCode& exit_code) {
  auto options = std::make_shared<LogsOptions>();
  options->state = platform::default_state_folder();
  CLI::App* const command = app.add_subcommand("logs", command_summary("logs"));
  command->add_option("service", options->service, "one service alone; 'status' lists them");
  add_state(*command, options->state);
  command->add_flag("-f,--follow", options->follow, "go on as they speak, until Ctrl-C");
  command->add_option("-n,--lines", options->lines, "how many of the last lines to show first")
      ->capture_default_str()
      ->check(CLI::Range(0, 1'000'000));
  auto order_id = std::make_shared<std::string>();
  auto as_json = std::make_shared<bool>(false);
  auto* const why = command->add_option("--why", *order_id, "what became of one order, and why")
                        ->type_name("ORDER")
                        ->excludes("service")
                        ->excludes("--follow");
  command->add_flag("--json", *as_json, "with --why: for programs")->needs(why);
  command->callback([=] {
    *exit_code = why->count() == 0 ? logs(*options) : logs_why(options->state, *order_id, *as_json);
  });
  command->footer(
      "--why tells one order's story over all services: what each did, in the order of the "
      "order's\n"
      "own clocks, with the warnings of its time, and who did not answer. What a line of the log\n"
      "asks of you stands in docs/failure-model.md.\n"
      "Exit codes of --why: 0 told, 2 no order's id, 3 nobody can tell now, 4 no such order.");
}

void add_demo(CLI::App& app, const ExitCode& exit_code) {
  auto state = std::make_shared<std::filesystem::path>(platform::default_state_folder());
  CLI::App* const command = app.add_subcommand("demo", command_summary("demo"));
  add_state(*command, *state);
  auto check = std::make_shared<bool>(false);
  command->add_flag("--check-causality", *check,
                    "then read every order's timeline and check its vector clocks");
  command->callback([=] { *exit_code = demo(*state, *check); });
  command->footer("It changes the shop as real orders do, and can be run again and again.");
}

void add_audit(CLI::App& app, const ExitCode& exit_code) {
  auto options = std::make_shared<AuditOptions>();
  options->state = platform::default_state_folder();
  CLI::App* const command = app.add_subcommand("audit", command_summary("audit"));
  add_state(*command, options->state);
  command->add_option("--database", options->database, "look into this PostgreSQL (libpq URL)")
      ->type_name("URL");
  command->add_option("--wait", options->wait_s, "first wait this long for orders under way to end")
      ->capture_default_str()
      ->check(CLI::Range(0, 3'600))
      ->type_name("SECONDS");
  command->add_flag("--json", options->as_json, "for programs");
  command->callback([=] { *exit_code = audit_command(*options); });
  command->footer(
      "Every order ended or is parked with a reason; free + held + sold = all that was\n"
      "counted in, and both are what the orders say; captures at the provider = completed orders, "
      "with their totals; no\n"
      "authorisation is left of an order that ended otherwise; our ledger is the provider's; no\n"
      "fence was lowered. Exit code 0 when all of it holds, 2 when not, 1 when nobody could look.");
}

void add_check_shiviz(CLI::App& check, const ExitCode& exit_code) {
  auto file = std::make_shared<std::filesystem::path>();
  CLI::App* const command =
      check.add_subcommand("shiviz", "Is this log one that ShiViz loads, and causally possible?");
  command->add_option("file", *file, "as GET /v1/orders/{id}/timeline?format=shiviz gives it")
      ->required()
      ->type_name("FILE");
  command->callback([=] { *exit_code = check_shiviz_file(*file); });
  command->footer(
      "Clocks are strict JSON with their own host, own counters run 1, 2, 3, …, every named host\n"
      "has lines and no number goes beyond them, labels are unique; and, which ShiViz itself does\n"
      "not check, each clock covers those of the events that it names. Exit code 0: sound; 2: "
      "not.");
}

int check_policy_file(const std::filesystem::path& file) {
  const auto policy = resilience::read_failure_policy(file);
  if (!policy.ok()) return terminal::fail(policy.status());
  std::printf("the failure policy '%s' is good: a shop would go by it\n", policy->name.c_str());
  return 0;
}

void add_check_policy(CLI::App& check, const ExitCode& exit_code) {
  auto file = std::make_shared<std::filesystem::path>();
  CLI::App* const command =
      check.add_subcommand("policy", "Would a shop take this file as its failure policy?");
  command->add_option("file", *file, "a changed copy of data/failure_policy.json")
      ->required()
      ->type_name("FILE");
  command->callback([=] { *exit_code = check_policy_file(*file); });
  command->footer(
      "Changes nothing. Exit code 0: it would; 1: it would not, and which place is wrong.");
}

void add_check(CLI::App& app, const ExitCode& exit_code) {
  CLI::App* const command = app.add_subcommand("check", command_summary("check"));
  command->require_subcommand(1);
  add_check_policy(*command, exit_code);
  add_check_shiviz(*command, exit_code);
  command->footer("See also './bookstore check tokenizer --help', which is a separate program.");
}

void add_embed(CLI::App& app, const ExitCode& exit_code) {
  auto options = std::make_shared<EmbedOptions>();
  CLI::App* const command = app.add_subcommand("embed", command_summary("embed"));
  command->add_option("text", options->texts, "texts; without any, lines of JSON are read")
      ->type_name("TEXT…");
  command->add_option("--input", options->input, "read lines {\"text\":\"…\"} from it, not stdin")
      ->excludes("text")
      ->type_name("FILE");
  command->add_flag("--user-text", options->user_text,
                    "special tokens such as [SEP] are text, as the services take them");
  command->add_option("--precision", options->precision, "of the model's layers")
      ->capture_default_str()
      ->check(CLI::IsMember({"fp32", "int8"}));
  command->add_option("--threads", options->threads, "computing threads (default: one a core)")
      ->check(CLI::Range(1, 1'024))
      ->type_name("N");
  command
      ->add_option(
          "--model", options->model,
          "a sentence-transformers folder (./bookstore passes the downloaded model by default)")
      ->required()
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command->add_flag("--own-model", options->own_model, "the model is not the pinned one");
  command->callback([=] { *exit_code = embed(*options); });
  command->footer(
      "Prints {\"ids\":[…],\"embedding\":[…]} for each text, as the reference implementation "
      "gives\n"
      "them: special tokens that a text spells have their ids unless --user-text is given. A bad "
      "line\n"
      "ends it with its number and exit code 1; the lines before it are answered. Texts of the\n"
      "command line are also compared, on stderr.\n\n"
      "  ./bookstore embed 'a whale hunt' 'a sea adventure'\n"
      "  echo '{\"text\":\"a whale hunt\"}' | ./bookstore embed");
}

void add_with_database(CLI::App& app, const ExitCode& exit_code) {
  auto program = std::make_shared<std::vector<std::string>>();
  CLI::App* const command = app.add_subcommand("with-database", command_summary("with-database"));
  command->add_option("program", *program, "the program and its arguments, after --")->required();
  command->callback([=] { *exit_code = platform::with_database(*program); });
}

}  // namespace

int run(int argc, const char* const* argv) {
  // A command says in its own words what went wrong; warnings of the libraries are for services.
  telemetry::init_log("bookstore", telemetry::Level::kError);
  CLI::App app("Runs a bookstore. './bookstore --help' lists all commands.", "bookstore");
  app.require_subcommand(1);
  const auto exit_code = std::make_shared<int>(0);
  add_up(app, exit_code);
  add_down(app, exit_code);
  add_status(app, exit_code);
  add_logs(app, exit_code);
  add_import(app, exit_code);
  add_demo(app, exit_code);
  add_audit(app, exit_code);
  add_check(app, exit_code);
  add_embed(app, exit_code);
  add_certificates(app, exit_code);
  add_with_database(app, exit_code);
  CLI11_PARSE(app, argc, argv);
  return *exit_code;
}

}  // namespace bookstore::cli
