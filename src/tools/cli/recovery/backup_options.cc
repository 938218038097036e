#include "cli/recovery/backup_options.h"

#include <unistd.h>

#include <CLI/CLI.hpp>

#include "cli/command_summary.h"
#include "cli/recovery/backup_command.h"
#include "cli/recovery/restore_command.h"
#include "platform/options.h"

namespace bookstore::cli {
namespace {

// Inherited by pg_dump and the trial restore, so that they do not delay checkouts. It must be well
// above the niceness of suggestions (platform/service_specs.cc).
constexpr int kBackupNiceness = 19;

constexpr char kBackupFooter[] =
    "Writes one consistent snapshot of the database with pg_dump, whether the shop is selling or\n"
    "stopped, and verifies it by restoring it into a temporary database under /tmp. DIR appears\n"
    "only after that has succeeded, and is never overwritten.\n"
    "The backup contains customer data, but not the platform key: back up platform.key from the\n"
    "state folder separately.\n"
    "Exit codes: 0 the backup is complete and verified, 1 otherwise.\n\n"
    "Examples:\n"
    "  ./bookstore backup /backup/shop-$(date +%F)\n"
    "  ./bookstore backup --verify /backup/shop-2026-12-26";

constexpr char kRestoreFooter[] =
    "Checks the backup and the key, then creates a new database. The platform must be stopped.\n"
    "If the state folder has no executor logs, the shop sells after 'up'. If it has, or with\n"
    "--database, checkout stays closed until 'reconcile' has looked for later orders.\n"
    "Stop the original shop first; a copy for a drill needs its own provider ledger.\n"
    "An interrupted restore can be repeated; until then, 'up' refuses the state folder.\n"
    "Exit codes: 0 restored, 1 otherwise.\n\n"
    "Examples:\n"
    "  ./bookstore restore /backup/shop-2026-12-26 --key /keys/platform.key\n"
    "  ./bookstore restore /backup/shop-2026-12-26 --replace   # keeps the logs and the key\n"
    "  ./bookstore restore --database URL   # after a point-in-time recovery of that database";

int backup_main(BackupOptions options, bool as_json) {
  if (options.database == platform::kPrivateDatabase) options.database.clear();
  [[maybe_unused]] const int niceness = nice(kBackupNiceness);
  platform::StopSignal stop;
  terminal::Console console(as_json ? stderr : stdout);
  const auto manifest = run_backup(options, {console, stop});
  if (!manifest.ok()) return terminal::fail(manifest.status());
  if (as_json) std::puts(json::write(manifest_json(*manifest)).c_str());
  return 0;
}

int restore_main(RestoreOptions options, bool as_json) {
  if (options.database == platform::kPrivateDatabase) options.database.clear();
  platform::StopSignal stop;
  terminal::Console console(as_json ? stderr : stdout);
  const auto result = run_restore(options, {console, stop});
  if (!result.ok()) return terminal::fail(result.status());
  const json::Object summary{{"orders_until", result->orders_until},
                             {"orders", result->orders},
                             {"checkout_closed", result->checkout_closed}};
  if (as_json) std::puts(json::write(summary).c_str());
  return 0;
}

void add_state_and_json(CLI::App& command, std::filesystem::path& state, bool& as_json) {
  state = platform::default_state_folder();
  command.add_option("--state", state, "state folder of the platform")
      ->capture_default_str()
      ->type_name("DIR");
  command.add_flag("--json", as_json, "print the result as JSON, and the messages to stderr");
}

}  // namespace

void add_backup(CLI::App& app, const std::shared_ptr<int>& exit_code) {
  auto options = std::make_shared<BackupOptions>();
  auto as_json = std::make_shared<bool>(false);
  CLI::App* const command = app.add_subcommand("backup", command_summary("backup"));
  command->add_option("folder", options->folder, "new folder for the backup")
      ->required()
      ->type_name("DIR");
  command->add_option("--database", options->database, "back up this database (libpq URL)")
      ->type_name("URL");
  command->add_flag("--verify", options->verify_only, "verify the existing backup in DIR")
      ->excludes("--database");
  command->add_flag("--quick", options->quick,
                    "verify by reading the whole archive, without a temporary database");
  add_state_and_json(*command, options->state, *as_json);
  command->callback([=] { *exit_code = backup_main(*options, *as_json); });
  command->footer(kBackupFooter);
}

void add_restore(CLI::App& app, const std::shared_ptr<int>& exit_code) {
  auto options = std::make_shared<RestoreOptions>();
  auto as_json = std::make_shared<bool>(false);
  CLI::App* const command = app.add_subcommand("restore", command_summary("restore"));
  command->add_option("backup", options->backup, "folder that 'backup' wrote")->type_name("DIR");
  command
      ->add_option("--key", options->key,
                   "the shop's platform key (default: the one in the state folder)")
      ->type_name("FILE");
  command
      ->add_flag("--without-key", options->without_key,
                 "restore although the key is lost; continue with 'up --reset-key'")
      ->excludes("--key");
  command->add_flag("--replace", options->replace,
                    "move the state folder's current database aside");
  command
      ->add_option("--database", options->database,
                   "load DIR into this empty external database; without DIR, use this database, "
                   "which was restored to a point in time")
      ->type_name("URL");
  command
      ->add_flag("--new-cluster", options->new_cluster,
                 "no executor has its log any more: sell without 'reconcile'")
      ->needs("--database");
  command
      ->add_flag("--keep-closed", options->keep_closed,
                 "execute no order until 'reconcile' has run, even without executor logs")
      ->excludes("--new-cluster");
  add_state_and_json(*command, options->state, *as_json);
  command->callback([=] { *exit_code = restore_main(*options, *as_json); });
  command->footer(kRestoreFooter);
}

}  // namespace bookstore::cli
