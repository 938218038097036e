#include "platform/postgres/schema.h"

#include "base/file.h"
#include "base/status.h"
#include "catalogue/import/import.h"
#include "catalogue/tables/table_source.h"
#include "platform/state/install_paths.h"
#include "postgres/pool.h"

namespace bookstore::platform {
namespace {

constexpr base::DurationMs kAnyBookTimeoutMs = 60'000;
constexpr postgres::Statement kAnyBook{
    "SELECT EXISTS (SELECT FROM catalogue.published_books) AS any"};

}  // namespace

absl::StatusOr<postgres::MigrationReport> migrate_schema(const std::string& url,
                                                         terminal::Console& console,
                                                         const base::Clock& clock,
                                                         postgres::NewerSchema newer) {
  const base::Deadline deadline = base::Deadline::after(clock, kMigrationsTimeoutMs);
  BOOKSTORE_ASSIGN_OR_RETURN(auto connection, postgres::Connection::open(url, clock, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto report,
      postgres::migrate(*connection, project_root() / "db" / "migrations", deadline, newer));
  for (const std::string& file : report.applied) console.line("migrated    " + file);
  return report;
}

absl::Status load_sample_catalogue(const std::string& url, terminal::Console& console,
                                   const base::Clock& clock) {
  postgres::Pool pool({.conninfo = url, .connections_max = 1}, clock);
  const base::Deadline deadline = base::Deadline::after(clock, kAnyBookTimeoutMs);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto any, pool.query(kAnyBook, {}, deadline));
  if (any[0].boolean("any")) return absl::OkStatus();
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string text,
                             base::read_file(project_root() / "data" / "catalogue.csv"));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto source, catalogue::open_table(text, {}));
  BOOKSTORE_ASSIGN_OR_RETURN(const catalogue::ImportReport report,
                             catalogue::import_source(*source, pool, clock, {},
                                                      [&console](const base::Progress& progress) {
                                                        console.progress(progress);
                                                      }));
  if (report.complete()) return absl::OkStatus();
  if (!report.read_error.empty())
    return absl::DataLossError("data/catalogue.csv: " + report.read_error);
  const catalogue::LineMessage& first = report.bad_lines.items.front();
  return absl::DataLossError("data/catalogue.csv, line " + std::to_string(first.line) + ": " +
                             first.reason);
}

}  // namespace bookstore::platform
