#include <chrono>
#include <memory>
#include <thread>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "cli/commands.h"
#include "json/json.h"
#include "platform/postgres/embedded_postgres.h"
#include "platform/postgres/schema.h"
#include "platform/postgres/server_check.h"
#include "platform/postgres/service_roles.h"
#include "platform/secrets.h"
#include "postgres/blockers.h"
#include "postgres/connect.h"
#include "postgres/schema_version.h"
#include "postgres/transaction.h"

namespace bookstore::cli {
namespace {

constexpr base::DurationMs kMigrateConnectTimeoutMs = 10'000;
constexpr base::DurationMs kMigrateConnectPauseMs = 500;

// Serialises whole runs, because concurrent changes to an extension, a role or a privilege fail.
// The key is arbitrary, and closing the connection releases the lock.
constexpr postgres::Statement kLockMigrateCommand{"SELECT pg_advisory_lock(7092165981920194919)"};

constexpr char kMigrateFooter[] =
    "Connect as the owner of the database. The command is safe to repeat, to run concurrently and\n"
    "to run while the services do. Services wait until the schema has their version. A schema "
    "that\n"
    "is newer than this program, as after a rollback, is left as it is.\n"
    "With --role-passwords, each service logs in as DATABASE_SERVICE, such as bookstore_payment,\n"
    "and the owner needs CREATEROLE. A name that is not 1 to 50 lower-case letters, digits and\n"
    "underscores is replaced by bookstore_HASH.\n"
    "Without that option, all services must use the owner's role.\n"
    "'up' migrates the database of its state folder itself.\n\n"
    "Example:\n"
    "  bookstore migrate --database postgresql://bookstore@db/bookstore \\\n"
    "    --database-password-file secrets/database/owner.password --role-passwords "
    "secrets/database";

struct MigrateOptions {
  std::filesystem::path role_passwords;
  bool sample_catalogue = false;
  base::DurationMs wait_ms = 0;
};

absl::StatusOr<std::unique_ptr<postgres::Connection>> wait_for_database_server(
    const Shop& shop, const MigrateOptions& options, terminal::Console& console,
    const base::Clock& clock) {
  const auto deadline = base::Deadline::after(clock, options.wait_ms);
  for (absl::Status reported;;) {
    auto connection = postgres::Connection::open(
        shop.database, clock, base::Deadline::after(clock, kMigrateConnectTimeoutMs));
    if (connection.ok()) return connection;
    if (deadline.passed(clock)) return mark_unavailable(connection.status());
    if (std::exchange(reported, connection.status()) != connection.status())
      console.line("waiting for the " + base::str(reported.message()));
    std::this_thread::sleep_for(std::chrono::milliseconds(kMigrateConnectPauseMs));
  }
}

absl::Status wait_for_other_runs(postgres::Connection& connection, const std::string& url,
                                 terminal::Console& console, base::Deadline deadline) {
  const auto print = [&](const std::string& line) { console.line(line); };
  return postgres::report_blockers(connection, url, print, [&]() -> absl::Status {
    // The transaction lets the wait exceed the session's statement timeout.
    BOOKSTORE_ASSIGN_OR_RETURN(auto waiting, postgres::Transaction::begin(connection, deadline));
    BOOKSTORE_RETURN_IF_ERROR(waiting.query(kLockMigrateCommand).status());
    return waiting.commit();
  });
}

absl::StatusOr<postgres::MigrationReport> run_migrate(const Shop& shop,
                                                      const MigrateOptions& options,
                                                      terminal::Console& console) {
  const base::SystemClock clock;
  const std::string& url = shop.database;
  if (url.empty()) return exit_error(kExitUsage, "--database is empty; give a PostgreSQL URL");
  BOOKSTORE_RETURN_IF_ERROR(postgres::check_conninfo(url));
  platform::RoleSettings roles;
  roles.on_password_change = [&console](const std::string& role) {
    console.line("warning: replacing the password of " + role +
                 "; a service that has the old one can no longer connect");
  };
  if (!options.role_passwords.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(roles.passwords,
                               platform::read_role_passwords(options.role_passwords));
  }
  BOOKSTORE_RETURN_IF_ERROR(wait_for_database_server(shop, options, console, clock).status());
  BOOKSTORE_RETURN_IF_ERROR(platform::check_server(
      url, {.service_roles = !roles.passwords.empty(), .role_passwords = roles.passwords}, console,
      clock));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lock,
                             wait_for_database_server(shop, options, console, clock));
  const auto deadline = [&] {
    return base::Deadline::after(clock, platform::kMigrationsTimeoutMs);
  };
  BOOKSTORE_RETURN_IF_ERROR(wait_for_other_runs(*lock, url, console, deadline()));
  BOOKSTORE_RETURN_IF_ERROR(postgres::check_schema_files(*lock, deadline()));
  BOOKSTORE_RETURN_IF_ERROR(platform::ensure_vector_extension(url, clock, deadline()));
  BOOKSTORE_ASSIGN_OR_RETURN(
      auto report, platform::migrate_schema(*lock, url, console, postgres::NewerSchema::kAccept));
  for (const std::string& file : report.applied) console.line("migrated    " + file);
  // This version's privileges would revoke those that the newer version's services need.
  roles.apply_privileges = !report.newer;
  if (!roles.passwords.empty())
    BOOKSTORE_RETURN_IF_ERROR(
        platform::apply_service_roles(url, roles, clock, deadline()).status());
  if (options.sample_catalogue && !report.newer)
    BOOKSTORE_RETURN_IF_ERROR(platform::load_sample_catalogue(url, console, clock));
  return report;
}

Outcome migrate_main(const Shop& shop, const MigrateOptions& options) {
  terminal::Console console(shop.as_json ? stderr : stdout);
  const auto report = run_migrate(shop, options, console);
  console.end_progress();
  if (!report.ok()) return report.status();
  console.line(absl::StrCat(
      "the database has schema version ", report->version,
      report->newer
          ? ", which is newer than this program's; its schema and privileges were not changed"
          : ""));
  const json::Object summary{
      {"schema_version", report->version},
      {"newer", report->newer},
      {"applied", json::Array(report->applied.begin(), report->applied.end())}};
  if (shop.as_json) print_json(summary);
  return 0;
}

}  // namespace

void add_migrate(CommandLine& line) {
  auto& options = line.make<MigrateOptions>();
  CLI::App* const command = line.add("migrate", kDatabase | kJson,
                                     [&](Shop& shop) { return migrate_main(shop, options); });
  command
      ->add_option("--role-passwords", options.role_passwords,
                   "create a role per service, with the passwords that 'secrets' wrote")
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command->add_flag("--sample-catalogue", options.sample_catalogue,
                    "load the sample books if the catalogue is empty and was never live");
  command->get_option("--database")->required();
  add_duration(*command, "--wait", options.wait_ms, "wait up to this long for the server");
  command->footer(kMigrateFooter);
}

}  // namespace bookstore::cli
