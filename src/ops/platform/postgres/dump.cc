#include "platform/postgres/dump.h"

#include <poll.h>
#include <sys/wait.h>

#include <array>

#include "absl/strings/match.h"
#include "base/status.h"
#include "platform/postgres/postgres_versions.h"
#include "platform/postgres/server_check.h"
#include "platform/supervisor/subprocess.h"
#include "postgres/connect.h"
#include "postgres/decode.h"

namespace bookstore::platform {
namespace {

constexpr int kDumpPollMs = 100;
constexpr size_t kDumpLineBytesMax = 600;

// Managed services add extensions that only a superuser can create, and schemas for them. Either
// would make a restore fail, so the dump has only the extensions that the owner can create, and
// omits schemas that hold nothing of their own.
constexpr postgres::Statement kDumpSelection{R"sql(
SELECT format('--extension=%I', extname) FROM pg_extension
WHERE extnamespace = to_regnamespace('public') AND (extname = 'vector'
  OR extname IN (SELECT name FROM pg_available_extension_versions WHERE trusted))
UNION ALL
SELECT format('--exclude-schema=%I', nspname) FROM pg_namespace n
WHERE nspname !~ '^(pg_|information_schema$|public$)' AND NOT EXISTS (
  SELECT FROM pg_depend d WHERE refclassid = 'pg_namespace'::regclass AND refobjid = n.oid
    AND deptype = 'n' AND classid <> 'pg_extension'::regclass AND NOT EXISTS (
      SELECT FROM pg_depend WHERE (classid, objid, deptype) = (d.classid, d.objid, 'e'))))sql"};

// Extracts the progress and the first error from the output of a program run with --verbose. Later
// lines of an error are dropped, because they may quote a row.
struct DumpOutput {
  std::string line, error;
  int tables = 0;

  void append(std::string_view bytes) {
    for (const char c : bytes) {
      if (c != '\n') {
        if (line.size() < kDumpLineBytesMax) line += c;
        continue;
      }
      tables += absl::StrContains(line, ": dumping contents of table ") ||
                absl::StrContains(line, ": processing data for table ");
      const size_t start = line.find("error: ");
      if (error.empty() && start != std::string::npos) error = line.substr(start + 7);
      line.clear();
    }
  }
};

}  // namespace

absl::StatusOr<DumpPrograms> DumpPrograms::find(int major_version, StopSignal& stop) {
  BOOKSTORE_ASSIGN_OR_RETURN(const PostgresVersions installed, installed_postgres());
  BOOKSTORE_ASSIGN_OR_RETURN(const int version, choose_client_version(installed, major_version));
  return DumpPrograms(version, installed.at(version), stop);
}

absl::StatusOr<std::vector<std::string>> DumpPrograms::select(postgres::Connection& connection,
                                                              base::Deadline deadline) {
  BOOKSTORE_RETURN_IF_ERROR(check_extension_schemas(connection, deadline));
  return postgres::all<std::string>(connection.query(kDumpSelection, {}, deadline));
}

absl::Status DumpPrograms::dump(const std::string& url, const std::string& snapshot,
                                std::vector<std::string> selection,
                                const std::filesystem::path& archive,
                                const OnTable& on_table) const {
  selection.insert(selection.end(), {"--format=custom", "--compress=1", "--lock-wait-timeout=60s",
                                     "--snapshot=" + snapshot, "--file=" + archive.string()});
  return run("pg_dump", url, std::move(selection), on_table);
}

absl::Status DumpPrograms::load(const std::filesystem::path& archive, const std::string& url,
                                const OnTable& on_table) const {
  // Only the superuser that created pgvector may set its comment.
  return run(
      "pg_restore", url,
      {"--single-transaction", "--no-owner", "--no-privileges", "--no-comments", "--no-tablespaces",
       "--no-publications", "--no-subscriptions", "--", archive.string()},
      on_table);
}

absl::Status DumpPrograms::read(const std::filesystem::path& archive,
                                const OnTable& on_table) const {
  return run("pg_restore", "", {"--file=/dev/null", "--", archive.string()}, on_table);
}

absl::Status DumpPrograms::run(const std::string& program, const std::string& url,
                               std::vector<std::string> arguments, const OnTable& on_table) const {
  SubprocessSpec spec{.argv = {(bin_ / program).string(), "--verbose", "--no-password"},
                      .environment = {"LC_ALL=C", "PGCLIENTENCODING=UTF8", "PGCONNECT_TIMEOUT=30",
                                      "PGTARGETSESSIONATTRS=read-write"}};
  if (!url.empty()) {
    const postgres::SplitConninfo split = postgres::split_password(url);
    spec.argv.push_back("--dbname=" + split.conninfo);
    if (!split.password.empty()) spec.environment.push_back("PGPASSWORD=" + split.password);
  }
  spec.argv.insert(spec.argv.end(), arguments.begin(), arguments.end());
  BOOKSTORE_ASSIGN_OR_RETURN(const Subprocess child, spawn(spec));
  DumpOutput output;
  std::array<char, 4096> buffer;
  for (ssize_t size = -1; size != 0;) {
    // On SIGTERM, the program cancels its running statement and exits.
    if (stop_.requested()) kill(child.pid, SIGTERM);
    pollfd readable{child.output.get(), POLLIN, 0};
    poll(&readable, 1, kDumpPollMs);
    size = ::read(child.output.get(), buffer.data(), buffer.size());
    if (size > 0) output.append({buffer.data(), static_cast<size_t>(size)});
    on_table(output.tables);
  }
  int wait_status = 0;
  waitpid(child.pid, &wait_status, 0);
  if (stop_.requested()) return absl::CancelledError("interrupted");
  if (wait_status == 0) return absl::OkStatus();
  if (absl::StrContains(output.error, "unrecognized configuration parameter"))
    output.error += "; the server is older than this program, so restore into PostgreSQL " +
                    std::to_string(major_version_) + " or later";
  return absl::UnavailableError(
      program + " failed: " + (output.error.empty() ? describe_exit(wait_status) : output.error));
}

}  // namespace bookstore::platform
