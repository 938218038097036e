#include "postgres/schema_version.h"

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "postgres/decode.h"
#include "postgres/error.h"
#include "telemetry/log.h"

namespace bookstore::postgres {
namespace {

constexpr base::DurationMs kSchemaCheckTimeoutMs = 3'000;
constexpr char kUndefinedTable[] = "42P01";
constexpr Statement kHasSchema{
    "SELECT to_regclass('public.schema_migration') IS NOT NULL AS found"};
constexpr Statement kSchemaChecksums{
    "SELECT coalesce(string_agg(checksum, ';' ORDER BY version), '') FROM public.schema_migration"};
constexpr Statement kSchemaVersion{
    "SELECT coalesce(max(version), 0) AS version FROM public.schema_migration"};

}  // namespace

absl::StatusOr<std::string> applied_schema_checksums(Connection& connection,
                                                     base::Deadline deadline) {
  // A query of the missing table would put an error into the server's log at every first start.
  BOOKSTORE_ASSIGN_OR_RETURN(const bool found,
                             one<bool>(connection.query(kHasSchema, {}, deadline)));
  if (!found) return "";
  return one<std::string>(connection.query(kSchemaChecksums, {}, deadline));
}

absl::Status check_schema_checksums(std::string_view checksums, const std::string& subject,
                                    const std::string& export_option) {
  const std::string_view built = built_schema_checksums();
  if (!checksums.empty() && (built.starts_with(checksums) || checksums.starts_with(built)))
    return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrCat(
      subject,
      " was made with other schema files (db/migrations) and cannot be upgraded; it was not "
      "changed. To start a new shop with its books and stock, but without its orders, run "
      "'./bookstore export books.csv ",
      export_option,
      "', './bookstore up --detach --state NEW' and "
      "'./bookstore import books.csv --only --recount --state NEW'. "
      "See docs/runbook/other-schema-files.md"));
}

absl::Status check_schema_files(Connection& connection, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string applied,
                             applied_schema_checksums(connection, deadline));
  if (applied.empty()) return absl::OkStatus();
  return check_schema_checksums(applied, "the database", "--database URL");
}

absl::Status check_schema_files(Pool& pool) {
  constexpr base::DurationMs kTimeoutMs = 10'000;
  const auto deadline = base::Deadline::after(pool.clock(), kTimeoutMs);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool.acquire(deadline));
  return check_schema_files(*lease, deadline);
}

absl::Status check_schema_version(Pool& pool) {
  const auto deadline = base::Deadline::after(pool.clock(), kSchemaCheckTimeoutMs);
  const auto rows = pool.query(kSchemaVersion, {}, deadline);
  if (absl::IsPermissionDenied(rows.status()))
    return base::annotate(rows.status(), "run 'bookstore migrate --role-passwords DIR'");
  if (!rows.ok() && sqlstate(rows.status()) != kUndefinedTable) return rows.status();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool.acquire(deadline));
  BOOKSTORE_RETURN_IF_ERROR(check_schema_files(*lease, deadline));
  const int64_t found = one<int64_t>(rows).value_or(0);
  const int needed = built_schema_version();
  if (found < needed)
    return absl::FailedPreconditionError(absl::StrCat("the database has schema version ", found,
                                                      ", and this program needs ", needed,
                                                      "; run 'bookstore migrate'"));
  if (found > needed)
    telemetry::log(telemetry::Level::kInfo, "schema_newer",
                   {{"database", std::to_string(found)}, {"program", std::to_string(needed)}});
  return absl::OkStatus();
}

}  // namespace bookstore::postgres
