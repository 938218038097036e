#include "cli/cli.h"

#include <CLI/CLI.hpp>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/strip.h"
#include "base/installation.h"
#include "cli/audit/causality_check.h"
#include "cli/catalogue/embed_command.h"
#include "cli/catalogue/import_options.h"
#include "cli/command_summary.h"
#include "cli/commands.h"
#include "cli/common_options.h"
#include "cli/ctl.h"
#include "cli/demo/demo.h"
#include "cli/deploy/deploy_commands.h"
#include "cli/fraud/fraud_command.h"
#include "cli/local/certificates_command.h"
#include "cli/local/keys_command.h"
#include "cli/local/settings_command.h"
#include "cli/local/up_options.h"
#include "cli/operators/operator_commands.h"
#include "cli/recovery/backup_options.h"
#include "cli/recovery/reconcile_command.h"
#include "cli/suggestions/suggestions_command.h"
#include "failure_policy/policy_file.h"
#include "platform/postgres/temporary_database.h"
#include "platform/state/address.h"
#include "platform/state/install_paths.h"
#include "process/options.h"
#include "process/version.h"
#include "telemetry/log.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

using ExitCode = std::shared_ptr<int>;

// The commands of bookstorectl, which this program also accepts.
constexpr const char* kCtlCommands[] = {"orders", "customers", "breakers", "cluster"};

void add_state(CLI::App& command, std::filesystem::path& state) {
  command.add_option("--state", state, "state folder of the platform")
      ->capture_default_str()
      ->type_name("DIR");
}

void add_up(CLI::App& app, const ExitCode& exit_code) {
  auto options = std::make_shared<platform::PlatformOptions>();
  auto detach = std::make_shared<bool>(false);
  CLI::App* const command = app.add_subcommand("up", command_summary("up"));
  add_state(*command, options->state);
  command->add_flag("--detach", *detach,
                    "run in the background; return once all services are ready");
  add_up_options(*command, *options);
  command->callback([=] {
    options->default_state = command->count("--state") == 0;
    *exit_code = up(*options, *detach);
  });
  command->footer(
      "./bookstore first installs and builds anything missing, and prints the URLs when the\n"
      "platform is ready. Without --detach, press Ctrl-C to stop it.\n"
      "To run a second platform, use a different --state and --http. Its other ports are chosen\n"
      "automatically and written to DIR/endpoints.json.\n"
      "Multiple orchestrators use consecutive ports, starting at --http. They share orders and\n"
      "idempotency keys, so a client can use any of them.");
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
  command->add_flag("--json", *as_json, "print JSON");
  command->callback([=] { *exit_code = status(*state, *as_json); });
  command->footer(
      "Exit codes: 0 every check of the supervisor and the services ran and passed, 1 otherwise.");
}

void add_logs(CLI::App& app, const ExitCode& exit_code) {
  auto options = std::make_shared<LogsOptions>();
  CLI::App* const command = app.add_subcommand("logs", command_summary("logs"));
  command->add_option("service", options->service,
                      "show only this service (see 'status' for names)");
  auto admin = std::make_shared<AdminOptions>();
  add_admin_options(*command, *admin);
  command->add_flag("-f,--follow", options->follow, "stream new lines until Ctrl-C");
  command->add_option("-n,--lines", options->lines, "number of recent lines to show")
      ->capture_default_str()
      ->check(CLI::Range(0, 1'000'000));
  auto order_id = std::make_shared<std::string>();
  auto as_json = std::make_shared<bool>(false);
  auto* const why = command->add_option("--why", *order_id, "explain the outcome of one order")
                        ->type_name("ORDER")
                        ->excludes("service")
                        ->excludes("--follow");
  command->add_flag("--json", *as_json, "print JSON (with --why)")->needs(why);
  command->callback([=] {
    options->state = admin->state;
    *exit_code = why->count() == 0 ? logs(*options) : explain_order(*admin, *order_id, *as_json);
  });
  command->footer(
      "--why traces one order across all services. It lists the order's events in causal order,\n"
      "with the warnings and outages that occurred while the order was in flight. See\n"
      "docs/failure-model.md for how to respond to each log event.\n"
      "--url works only with --why, and shows the order's events without the services' logs.\n"
      "Exit codes with --why: 0 success, 2 invalid order id, 3 unavailable, 4 order not found.");
}

void add_demo(CLI::App& app, const ExitCode& exit_code) {
  auto options = std::make_shared<DemoOptions>();
  CLI::App* const command = app.add_subcommand("demo", command_summary("demo"));
  add_admin_options(*command, options->shop);
  command->remove_option(command->get_option("--ca-file"));
  command->get_option("--url")
      ->description("URL of a remote shop")
      ->type_name("http://HOST[:PORT]");
  command
      ->add_option("--database", options->database, "with --url: the shop's database (libpq URL)")
      ->type_name("URL");
  command->add_flag("--check-causality", options->check_causality,
                    "also verify the vector clocks in each order's timeline");
  command->add_flag("--smoke", options->smoke, "only buy one book; needs no database or token")
      ->excludes("--check-causality");
  add_wait_option(*command, options->wait_s, "with --smoke: retry for up to this long");
  CLI::Option* const payments = command
                                    ->add_flag("--payments", options->payments,
                                               "pay with Stripe's test cards, then run the audit")
                                    ->excludes("--smoke", "--check-causality");
  command->add_option("--country", options->country, "the buyer's country (default: DE)")
      ->needs(payments);
  command
      ->add_option("--postal-code", options->postal_code,
                   "the buyer's postal code (default: 10115)")
      ->needs(payments);
  command->add_option("--region", options->region, "the buyer's state or province")
      ->needs(payments);
  command->callback([=] { *exit_code = demo(*options); });
  command->footer(
      "The demo places real orders, which reduce stock. It can be run repeatedly.\n"
      "Exit codes: 0 every result is as expected, 1 otherwise.");
}

void add_audit(CLI::App& app, const ExitCode& exit_code) {
  auto options = std::make_shared<AuditOptions>();
  options->state = platform::default_state_folder();
  CLI::App* const command = app.add_subcommand("audit", command_summary("audit"));
  add_state(*command, options->state);
  command->add_option("--database", options->database, "audit this PostgreSQL database (libpq URL)")
      ->type_name("URL");
  const CLI::Validator address(
      [](const std::string& text) {
        return std::string(platform::parse_address(std::string(absl::StripPrefix(text, "dns:///")))
                               .status()
                               .message());
      },
      "");
  command->add_option("--members", options->members, "executor members (one is sufficient)")
      ->delimiter(',')
      ->type_name("HOST:PORT,…");
  command->add_option("--payment", options->payment, "payment service, to read the provider")
      ->check(address)
      ->type_name("HOST:PORT");
  command
      ->add_option("--certificates", options->certificates,
                   "folder with ca.pem and operator.pem, for remote services")
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command->add_flag("--plaintext", options->plaintext, "connect without TLS");
  command->add_option("--wait", options->wait_s, "wait up to this long for in-flight orders")
      ->capture_default_str()
      ->check(CLI::Range(0, 3'600))
      ->type_name("SECONDS");
  command
      ->add_option_function<std::string>(
          "--since",
          [=](const std::string& text) {
            options->period_ms = process::parse_duration(text).value_or(0);
            if (options->period_ms < 60'000)
              throw CLI::ValidationError("--since",
                                         "use a duration of at least 1m, such as 12h or 7d");
          },
          "audit only the orders placed within this time, such as 1d")
      ->type_name("DURATION");
  command->add_flag("--json", options->as_json, "print JSON");
  command->callback([=] { *exit_code = audit_command(*options); });
  command->footer(
      "Checks these invariants:\n"
      "  - every order is final, or needs attention and has a reason\n"
      "  - free + held + sold copies equal the stock received, and match the orders\n"
      "  - the provider's captures match the completed orders and their totals\n"
      "  - no authorisation remains for an order that ended without completing\n"
      "  - the payment ledger matches the provider's ledger\n"
      "  - no fencing token has decreased\n"
      "  - the executor's leader has every unfinished order, and checkout is open\n"
      "  - every lost order that 'reconcile' has recorded is resolved\n"
      "With --since, the work does not grow with the number of older orders. It skips the stock\n"
      "totals, which depend on all orders, and later changes to older orders, such as refunds.\n"
      "Without a local platform, specify --database, --members and --payment.\n"
      "Exit codes: 0 all invariants hold, 1 a check could not run, 2 an invariant is violated.");
}

void add_check_shiviz(CLI::App& check, const ExitCode& exit_code) {
  auto file = std::make_shared<std::filesystem::path>();
  CLI::App* const command =
      check.add_subcommand("shiviz", "Validate the format and causality of a ShiViz log");
  command->add_option("file", *file, "output of GET /v1/orders/{id}/timeline?format=shiviz")
      ->required()
      ->type_name("FILE");
  command->callback([=] { *exit_code = check_shiviz_file(*file); });
  command->footer(
      "Checks that each clock is strict JSON and includes its own host, that each host counts\n"
      "1, 2, 3, …, that clocks refer only to events in the log, and that labels are unique.\n"
      "Unlike ShiViz, also checks that each clock covers the clocks of the events it refers to.\n"
      "Exit codes: 0 valid, 1 unreadable file, 2 invalid.");
}

int check_policy_file(const std::filesystem::path& file) {
  const auto policy = failure_policy::read_failure_policy(file);
  if (!policy.ok()) return terminal::fail(policy.status());
  std::printf("failure policy '%s' is valid\n", policy->name.c_str());
  return 0;
}

void add_check_policy(CLI::App& check, const ExitCode& exit_code) {
  auto file = std::make_shared<std::filesystem::path>();
  CLI::App* const command = check.add_subcommand("policy", "Validate a failure policy file");
  command->add_option("file", *file, "policy in the format of data/failure_policy.json")
      ->required()
      ->type_name("FILE");
  command->callback([=] { *exit_code = check_policy_file(*file); });
  command->footer(
      "Does not apply the policy. Exit codes: 0 valid, 1 invalid (the error names the field).");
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
  command->add_option("text", options->texts, "texts to embed (default: read JSON Lines)")
      ->type_name("TEXT…");
  command
      ->add_option("--input", options->input,
                   "read lines {\"text\":\"…\"} from FILE instead of stdin")
      ->excludes("text")
      ->type_name("FILE");
  command->add_flag("--user-text", options->user_text,
                    "treat special tokens such as [SEP] as plain text, as the services do");
  command->add_option("--precision", options->precision, "inference precision")
      ->capture_default_str()
      ->check(CLI::IsMember({"fp32", "int8"}));
  command->add_option("--threads", options->threads, "worker threads (default: one per core)")
      ->check(CLI::Range(1, 1'024))
      ->type_name("N");
  options->model = base::installed_data("model");
  command
      ->add_option("--model", options->model,
                   "sentence-transformers model folder (default: the supplied model)")
      ->required(options->model.empty())
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command->add_flag("--own-model", options->own_model, "allow a model other than the pinned one");
  command->callback([=] { *exit_code = embed(*options); });
  command->footer(
      "Prints {\"ids\":[…],\"embedding\":[…]} for each text. As in the reference implementation,\n"
      "special tokens in a text map to their ids, unless --user-text is set. An invalid input\n"
      "line stops the command with its line number and exit code 1; earlier lines are printed.\n"
      "For texts given as arguments, pairwise cosine similarities are printed to stderr.\n\n"
      "Examples:\n"
      "  ./bookstore embed 'a whale hunt' 'a sea adventure'\n"
      "  echo '{\"text\":\"a whale hunt\"}' | ./bookstore embed");
}

void add_with_database(CLI::App& app, const ExitCode& exit_code) {
  auto program = std::make_shared<std::vector<std::string>>();
  CLI::App* const command = app.add_subcommand("with-database", command_summary("with-database"));
  command->add_option("program", *program, "the program and its arguments, after --")->required();
  command->callback([=] { *exit_code = platform::run_with_temporary_database(*program); });
}

}  // namespace

int run(int argc, const char* const* argv) {
  for (const char* const name : kCtlCommands) {
    if (argc > 1 && std::string_view(argv[1]) == name) return run_ctl(argc, argv);
  }
  // Commands print their own errors, so library warnings are suppressed.
  telemetry::init_log("bookstore", telemetry::Level::kError);
  CLI::App app("Runs and administers a bookstore.", "bookstore");
  app.set_version_flag("--version", process::version());
  app.require_subcommand(1);
  const auto exit_code = std::make_shared<int>(0);
  add_up(app, exit_code);
  add_down(app, exit_code);
  add_status(app, exit_code);
  add_logs(app, exit_code);
  add_import(app, exit_code);
  add_export(app, exit_code);
  add_settings(app, *exit_code);
  add_demo(app, exit_code);
  add_audit(app, exit_code);
  add_backup(app, exit_code);
  add_restore(app, exit_code);
  add_reconcile(app, *exit_code);
  add_tokens(app, *exit_code);
  add_audit_log(app, *exit_code);
  add_fraud(app, *exit_code);
  add_suggestions(app, *exit_code);
  add_check(app, exit_code);
  add_embed(app, exit_code);
  add_certificates(app, exit_code);
  add_keys(app, exit_code);
  add_migrate(app, *exit_code);
  add_secrets(app, *exit_code);
  add_idle(app);
  add_with_database(app, exit_code);
  for (const char* const name : kCtlCommands) app.add_subcommand(name, command_summary(name));
  warn_of_unknown_variables();
  add_remote_shop_variables(app, {argv, argv + argc});
  return run_command_line(app, argc, argv, *exit_code);
}

}  // namespace bookstore::cli
