#include "postgres/migrate.h"

#include <chrono>
#include <map>
#include <set>
#include <thread>

#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/check.h"
#include "base/file.h"
#include "base/status.h"
#include "crypto/hash.h"
#include "postgres/decode.h"
#include "postgres/transaction.h"

namespace bookstore::postgres {
namespace {

// Arbitrary key of the advisory lock that every migrating process takes.
constexpr int64_t kMigrationLock = 0x626f6f6b73746f72;

// Well below a checkout's deadlines, and below deadlock_timeout, so that a deadlock ends the
// migration's transaction and not an order's.
constexpr Statement kSetLockTimeout{"SET LOCAL lock_timeout = '250ms'"};
constexpr base::DurationMs kLockRetryPauseMs = 1'000;
constexpr char kLockNotAvailable[] = "55P03";

constexpr char kCreateTable[] = R"sql(
CREATE TABLE IF NOT EXISTS public.schema_migration (
  version    integer PRIMARY KEY,
  name       text NOT NULL,
  checksum   text NOT NULL,
  applied_at timestamptz NOT NULL DEFAULT now()
))sql";

constexpr Statement kLock{"SELECT pg_advisory_lock($1)"};
constexpr Statement kUnlock{"SELECT pg_advisory_unlock($1)"};
constexpr Statement kApplied{
    "SELECT version, name, checksum FROM public.schema_migration ORDER BY version"};
constexpr Statement kRecord{
    "INSERT INTO public.schema_migration (version, name, checksum) VALUES ($1, $2, $3)"};

struct AppliedMigration {
  int version = 0;
  std::string name;
  std::string checksum;
};
BOOST_DESCRIBE_STRUCT(AppliedMigration, (), (version, name, checksum))

struct MigrationFile {
  std::string name;
  std::string sql;
  std::string checksum;
};
using Files = std::map<int, MigrationFile>;

std::string checksum_of(const std::string& sql) {
  return base::to_hex(crypto::sha256(sql));
}

// Returns the numeric prefix of a name like "0001_catalogue.sql", or 0 if the name is malformed.
int version_of(const std::string& name) {
  if (name.size() < 10 || name[4] != '_' || !name.ends_with(".sql")) return 0;
  int version = 0;
  for (const char c : name.substr(0, 4)) {
    if (c < '0' || c > '9') return 0;
    version = version * 10 + (c - '0');
  }
  return version;
}

absl::StatusOr<Files> read_files(const std::filesystem::path& folder) {
  std::error_code error;
  std::filesystem::directory_iterator entries(folder, error);
  if (error) {
    return absl::NotFoundError(
        absl::StrCat("migrations: ", folder.string(), ": ", error.message()));
  }
  Files files;
  for (const auto& entry : entries) {
    const std::string name = entry.path().filename().string();
    if (entry.path().extension() != ".sql") continue;
    const int version = version_of(name);
    if (version == 0) {
      return absl::FailedPreconditionError(
          absl::StrCat("migrations: ", name, " is not named NNNN_name.sql"));
    }
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string sql, base::read_file(entry.path()));
    const auto [place, added] = files.emplace(version, MigrationFile{name, sql, checksum_of(sql)});
    if (!added) {
      return absl::FailedPreconditionError(
          absl::StrCat("migrations: ", place->second.name, " and ", name, " have the same number"));
    }
  }
  return files;
}

// Verifies that the applied migrations match the files. Returns the highest applied version.
absl::StatusOr<int> check_applied(const Result& applied, const Files& files, NewerSchema newer) {
  int highest = 0;
  std::set<int> known;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto migrations, all<AppliedMigration>(applied));
  for (const auto& [version, name, checksum] : migrations) {
    const auto file = files.find(version);
    if (newer == NewerSchema::kAccept && files.lower_bound(version) == files.end()) {
      highest = version;
      continue;
    }
    if (file == files.end()) {
      return absl::FailedPreconditionError(
          absl::StrCat("the database has migration ", name,
                       ", which this program does not know: it was migrated by a newer version"));
    }
    if (file->second.checksum != checksum) {
      return absl::FailedPreconditionError(absl::StrCat(
          "migration ", file->second.name,
          " was changed after it was applied: restore the file and add a new one instead"));
    }
    known.insert(version);
    highest = version;
  }
  for (const auto& [version, file] : files) {
    if (version < highest && !known.contains(version)) {
      return absl::FailedPreconditionError(
          absl::StrCat("migration ", file.name,
                       " is new, but sorts before one that is already "
                       "applied: give it a number above ",
                       highest));
    }
  }
  return highest;
}

absl::Status try_apply(Connection& connection, int version, const MigrationFile& file,
                       base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto transaction, Transaction::begin(connection, deadline));
  BOOKSTORE_RETURN_IF_ERROR(transaction.query(kSetLockTimeout).status());
  BOOKSTORE_RETURN_IF_ERROR(connection.run(file.sql, deadline));
  BOOKSTORE_RETURN_IF_ERROR(
      transaction.query(kRecord, {version, file.name, file.checksum}).status());
  return transaction.commit();
}

absl::Status apply(Connection& connection, int version, const MigrationFile& file,
                   base::Deadline deadline) {
  while (true) {
    const absl::Status status = try_apply(connection, version, file, deadline);
    const bool blocked = sqlstate(status) == kLockNotAvailable || absl::IsAborted(status);
    if (!blocked || deadline.remaining_ms(connection.clock()) <= kLockRetryPauseMs)
      return base::annotate(status, absl::StrCat("migration ", file.name));
    std::this_thread::sleep_for(std::chrono::milliseconds(kLockRetryPauseMs));
  }
}

absl::StatusOr<MigrationReport> apply_new(Connection& connection, const Files& files,
                                          base::Deadline deadline, NewerSchema newer) {
  BOOKSTORE_RETURN_IF_ERROR(connection.run(kCreateTable, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const Result applied, connection.query(kApplied, {}, deadline));
  MigrationReport report;
  BOOKSTORE_ASSIGN_OR_RETURN(report.version, check_applied(applied, files, newer));
  report.newer = report.version > 0 && !files.contains(report.version);
  for (auto file = files.upper_bound(report.version); file != files.end(); ++file) {
    BOOKSTORE_RETURN_IF_ERROR(apply(connection, file->first, file->second, deadline));
    report.applied.push_back(file->second.name);
    report.version = file->first;
  }
  return report;
}

}  // namespace

absl::StatusOr<MigrationReport> migrate(Connection& connection, const std::filesystem::path& folder,
                                        base::Deadline deadline, NewerSchema newer) {
  BOOKSTORE_ASSIGN_OR_RETURN(const Files files, read_files(folder));
  // The transaction lets the wait exceed kServerTimeoutMs. The lock belongs to the session.
  BOOKSTORE_ASSIGN_OR_RETURN(auto waiting, Transaction::begin(connection, deadline));
  BOOKSTORE_RETURN_IF_ERROR(waiting.query(kLock, {kMigrationLock}).status());
  BOOKSTORE_RETURN_IF_ERROR(waiting.commit());
  auto report = apply_new(connection, files, deadline, newer);
  absl::Status unlocked = connection.query(kUnlock, {kMigrationLock}, deadline).status();
  if (report.ok() && !unlocked.ok()) return unlocked;
  return report;
}

}  // namespace bookstore::postgres
