// `archive` is the continuous backup of a shop that runs without `up`, as in the Debian package.

#include <unistd.h>

#include "absl/strings/str_replace.h"
#include "base/status.h"
#include "cli/commands.h"
#include "configuration/option_table.h"
#include "platform/backup/continuous_backup.h"
#include "platform/backup/setup.h"

namespace bookstore::cli {
namespace {

constexpr char kArchiveFooter[] =
    "The Debian package's bookstore-backup.service runs this command as the user postgres. With a\n"
    "state folder, use 'up --backup-repository' instead. See docs/backups.md.\n"
    "It exits with code 2 if a restored copy has taken over the repository.";

struct ArchiveOptions {
  platform::Settings settings;
  platform::LocalServer server{.socket_folder = "/run/postgresql"};
  std::filesystem::path files = "/etc/bookstore";
  std::string shop_database = "bookstore";
  bool set_up = false;
};

void print_archive_settings(const platform::Repository& repository) {
  terminal::Console console(stdout);
  for (const std::string& setting : repository.archive_settings()) {
    const size_t equals = setting.find('=');
    console.line(setting.substr(0, equals) + " = '" +
                 absl::StrReplaceAll(setting.substr(equals + 1), {{"'", "''"}, {"\\", "\\\\"}}) +
                 "'");
  }
}

absl::Status run_archive(ArchiveOptions options) {
  if (geteuid() == 0) {
    BOOKSTORE_ASSIGN_OR_RETURN(options.server.user, platform::find_user("postgres"));
  }
  platform::StopSignal stop;
  terminal::Console console(stderr);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const platform::Repository repository,
      platform::set_up_repository(options.settings, options.server,
                                  options.files / "secrets/backup.passphrase", console,
                                  [&stop] { return stop.requested(); }));
  if (options.set_up) {
    print_archive_settings(repository);
    return absl::OkStatus();
  }
  platform::ContinuousBackup backup(repository, options.shop_database,
                                    [&] { return platform::collect_package_files(options.files); });
  if (const absl::Status started = backup.start(); !started.ok())
    return exit_error(kExitCheckFailed, base::str(started.message()));
  while (!stop.wait_ms(60'000)) continue;
  return absl::OkStatus();
}

}  // namespace

void add_archive(CommandLine& line) {
  auto& options = line.make<ArchiveOptions>();
  CLI::App* const command =
      line.add("archive", kNoOptions, [&](Shop&) { return run_archive(options); });
  for (const configuration::TableOption& option : configuration::option_table()) {
    const std::string name = option.name;
    if (!name.starts_with("backup-")) continue;
    const auto record = [&options, name](const std::string& value) {
      validate_setting(name, {value});
      options.settings[name] = {value};
    };
    command->add_option_function<std::string>("--" + name, record, option.help)
        ->type_name(option.type.value_name)
        ->envname(process::variable_name(name))
        ->required(name == "backup-repository");
  }
  command->add_option("--data", options.server.data, "data folder of the PostgreSQL server")
      ->required()
      ->type_name("DIR");
  command->add_option("--port", options.server.port, "its port (default: 5432)")
      ->check(CLI::Range(1, 65'535));
  command->add_option("--dbname", options.shop_database, "the shop's database (default: bookstore)")
      ->type_name("NAME");
  command->add_flag("--set-up", options.set_up,
                    "only create the repository, and print the lines for postgresql.conf");
  command->footer(kArchiveFooter);
}

}  // namespace bookstore::cli
