#include <unistd.h>

#include <csignal>
#include <iostream>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "cli/commands.h"
#include "cli/recovery/reconcile_command.h"
#include "cli/recovery/restore.h"
#include "configuration/option_table.h"
#include "json/encode.h"
#include "platform/options.h"

namespace bookstore::cli {

BOOST_DESCRIBE_STRUCT(RestoreResult, (), (orders_until, orders, checkout_closed, drill))

namespace {

constexpr char kRestoreFooter[] =
    "Restores the database, starts the shop in the background and lists the orders that were "
    "lost.\n"
    "A repository also has the keys and settings; a folder that 'backup' wrote needs --key.\n"
    "By default the copy is a drill on a free port: checkout stays closed, and nothing is sent to\n"
    "the payment provider, mail, webhooks or the repository. --take-over replaces the original,\n"
    "which must be stopped: it reconciles with the provider, opens checkout and archives.\n"
    "--database is an empty external database to load a folder into or, without SOURCE, one that\n"
    "was restored to a point in time. The command then starts nothing and prints the next steps.\n"
    "An interrupted restore can be repeated.\n\n"
    "Examples:\n"
    "  ./bookstore restore /mnt/backup --backup-passphrase-file FILE --state drill\n"
    "  ./bookstore restore /mnt/backup --backup-passphrase-file FILE --take-over\n"
    "  ./bookstore restore /backup/shop-2026-12-26 --key platform.key --take-over\n"
    "  ./bookstore restore --database URL --take-over";

struct RestoreArguments : RestoreOptions {
  bool yes = false;
  bool keep_closed = false;
  std::vector<std::string> up_arguments;
};

absl::Status confirm_take_over() {
  if (isatty(STDIN_FILENO) != 0) {
    std::string input;
    std::cerr << "Two shops with one payment provider charge orders twice.\n"
                 "Is the original shop stopped, and will it stay stopped? [y/N] ";
    if (std::getline(std::cin, input) && (input == "y" || input == "yes")) return absl::OkStatus();
  }
  return absl::FailedPreconditionError(
      "nothing was restored: stop the original shop, and confirm that with --yes. Two shops with "
      "one payment provider charge orders twice");
}

// Runs a program whose output the operator sees. With --json, stdout is reserved for the result.
absl::Status run_restore_step(const Shop& shop, std::vector<std::string> argv) {
  if (shop.as_json) argv.insert(argv.begin(), {"/bin/sh", "-c", R"(exec "$@" >&2)", "sh"});
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto finished,
      platform::run_subprocess({.argv = argv, .death_signal = SIGTERM, .inherit_output = true}));
  return finished.ok() ? absl::OkStatus() : absl::AbortedError("see the error above");
}

// Starts the restored shop and compares it with the provider. Adds the outcome to `report`.
absl::Status start_restored_shop(Shop& shop, const RestoreArguments& options, bool packaged,
                                 terminal::Console& console, json::Object& report) {
  // Nothing needs cleaning up from here on, so Ctrl-C may end the process.
  sigset_t none;
  sigemptyset(&none);
  pthread_sigmask(SIG_SETMASK, &none, nullptr);
  const bool opens = options.take_over && !options.keep_closed;
  const std::string mode = opens ? "--yes" : "--dry-run";
  const std::string state = " --state " + shop.state.string();
  const std::string steps = packaged
                                ? absl::StrCat("'", kPackageTakeOver, " start ", mode, "'")
                                : absl::StrCat("'./bookstore up --detach", state,
                                               options.without_key ? " --reset-key" : "",
                                               "' and './bookstore reconcile ", mode, state, "'");
  console.line("Continuing with " + steps + ".");
  std::vector<std::string> start = {platform::binary_folder() / "bookstore", "up", "--detach",
                                    "--restoring"};
  start.insert(start.end(), options.up_arguments.begin(), options.up_arguments.end());
  if (packaged) start = {kPackageTakeOver, "start", mode};
  absl::Status status = run_restore_step(shop, start);
  if (status.ok() && !packaged) {
    const auto reconciliation = run_reconcile(shop, /*dry_run=*/!opens);
    status = reconciliation.status();
    if (status.ok()) report["reconciliation"] = *reconciliation;
  }
  BOOKSTORE_RETURN_IF_ERROR(base::annotate(
      status, "the data is restored, but " + steps + " did not finish; repeat the failed one"));
  report["checkout_closed"] = !opens;
  console.line(
      opens ? "This shop has taken over, and checkout is open. Never start the original again."
      : options.take_over
          ? "Checkout stays closed until you run 'reconcile'."
          : "The drill succeeded, and the plan above was not applied. To end the drill, run "
            "'./bookstore down" +
                state +
                "' and delete that folder. To replace the original, "
                "restore again with --take-over.");
  return absl::OkStatus();
}

void print_external_steps(const RestoreArguments& options, terminal::Console& console) {
  const std::string state = " --state " + options.state.string();
  console.line(!options.take_over ? "This copy is a drill: it cannot sell until 'restore "
                                    "--database URL --take-over' has run. Next:"
               : options.new_cluster
                   ? "If the payment provider has later charges, checkout closes until 'reconcile' "
                     "has run. Next:"
                   : "Checkout stays closed until 'reconcile' has looked for later orders in the "
                     "executors' logs and at the payment provider. Next:");
  console.line("  ./bookstore up --detach" + state + (options.without_key ? " --reset-key" : ""));
  console.line("  ./bookstore reconcile" + state + (options.take_over ? "" : " --dry-run"));
  console.line(
      "If you start the services yourself, run 'bookstore migrate' with its usual options and "
      "start them instead of 'up'.");
}

Outcome restore_main(Shop& shop, RestoreArguments options) {
  if (shop.database == platform::kPrivateDatabase) shop.database.clear();
  options.state = shop.state;
  options.database = shop.database;
  // Without --state, `up` prefers the default gRPC ports, which a drill must leave to the original.
  if (!options.take_over || shop.state != platform::default_state_folder())
    options.up_arguments.push_back("--state=" + shop.state.string());
  if (options.without_key) options.up_arguments.emplace_back("--reset-key");
  if (options.take_over && !options.yes) BOOKSTORE_RETURN_IF_ERROR(confirm_take_over());
  platform::StopSignal stop;
  terminal::Console console(shop.as_json ? stderr : stdout);
  const auto result = run_restore(options, {console, stop});
  if (!result.ok())
    return options.database.empty() ? result.status() : mark_unavailable(result.status());
  json::Value report = json::encode(*result);
  if (options.database.empty()) {
    BOOKSTORE_RETURN_IF_ERROR(
        start_restored_shop(shop, options, result->packaged, console, report.as_object()));
  } else {
    print_external_steps(options, console);
  }
  if (shop.as_json) print_json(report);
  return 0;
}

void add_restore_source_options(CLI::App& command, RestoreOptions& options) {
  command
      .add_option("source", options.backup,
                  "backup repository (DIR or s3://BUCKET/PATH), or a folder that 'backup' wrote")
      ->type_name("SOURCE");
  const auto set_time = [&options](const std::string& text) {
    options.target.time_ms = parse_recovery_time(text);
    if (!options.target.time_ms)
      throw CLI::ValidationError("--time",
                                 "expected a time with its offset from UTC, such as '2026-12-26 "
                                 "14:05+02:00' or 2026-12-26T12:05:30Z");
  };
  command
      .add_option_function<std::string>(
          "--time", set_time,
          "point to restore, such as 2026-12-26T12:05:30Z (default: the newest)")
      ->type_name("TIME");
  command
      .add_option("--base-backup", options.target.base_backup,
                  "start from this base backup, if a later one is damaged")
      ->type_name("LABEL");
  command
      .add_flag("--accept-wal-gap", options.target.accept_wal_gap,
                "restore up to missing or damaged WAL, and lose all later changes")
      ->excludes("--time");
  command
      .add_option("--key", options.key,
                  "platform key for a folder or --database (default: the one in the state folder)")
      ->type_name("FILE");
  command
      .add_flag("--without-key", options.without_key,
                "restore although that key is lost, as with 'up --reset-key'")
      ->excludes("--key");
}

void add_restore_up_options(CLI::App& command, RestoreArguments& options) {
  for (const configuration::TableOption& option : configuration::option_table()) {
    const std::string name = option.name;
    if (!option.belongs_to(configuration::kUp) ||
        !(name == "http" || name == "listen" || name == "backup-passphrase-file" ||
          name.starts_with("backup-s3-")))
      continue;
    const auto record = [&options, &option, name](std::string value) {
      if (option.type.is_path() && !value.empty()) value = std::filesystem::absolute(value);
      validate_setting(name, {value});
      options.settings[name] = {value};
    };
    command.add_option_function<std::string>("--" + name, record, "as for 'up'")
        ->type_name(option.type.value_name);
  }
  auto& arguments = options.up_arguments;
  command
      .add_option_function<std::string>(
          "--model",
          [&arguments](const std::string& folder) { arguments.push_back("--model=" + folder); },
          "as for 'up'")
      ->type_name("DIR");
  command.add_flag_callback(
      "--own-model", [&arguments] { arguments.emplace_back("--own-model"); }, "as for 'up'");
}

}  // namespace

void add_restore(CommandLine& line) {
  auto& options = line.make<RestoreArguments>();
  CLI::App* const command =
      line.add("restore", kUsesDatabase, [&](Shop& shop) { return restore_main(shop, options); });
  command->add_flag("--take-over", options.take_over,
                    "replace the stopped original (default: a drill)");
  command->add_flag("-y,--yes", options.yes, "confirm that the original is stopped");
  command->add_flag("--keep-closed", options.keep_closed,
                    "take over, but execute no order until you run 'reconcile'");
  command->add_flag("--replace", options.replace, "move the state folder's current database aside");
  command
      ->add_flag("--new-cluster", options.new_cluster,
                 "no executor has its log any more: sell without 'reconcile'")
      ->needs("--database", "--take-over")
      ->excludes("--keep-closed");
  add_restore_source_options(*command, options);
  add_restore_up_options(*command, options);
  command->footer(kRestoreFooter);
}

}  // namespace bookstore::cli
