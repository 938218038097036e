#include "platform/postgres/postgres_versions.h"

#include <charconv>
#include <cstdlib>
#include <string>

#include "base/file.h"
#include "base/status.h"
#include "platform/supervisor/subprocess.h"

namespace bookstore::platform {
namespace {

namespace fs = std::filesystem;

constexpr char kInstalledIn[] = "/usr/lib/postgresql";

// Returns 0 if the text does not start with a number.
int leading_number(std::string_view text) {
  int number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// Parses output such as "postgres (PostgreSQL) 15.20 (Debian 15.20-0+deb12u1)".
absl::StatusOr<int> version_of_programs(const fs::path& bin) {
  BOOKSTORE_ASSIGN_OR_RETURN(const SubprocessResult result,
                             run_subprocess({.argv = {(bin / "postgres").string(), "--version"}}));
  const size_t name_end = result.output.find(") ");
  const int version = name_end == std::string::npos
                          ? 0
                          : leading_number(std::string_view(result.output).substr(name_end + 2));
  if (version > 0) return version;
  return absl::NotFoundError(bin.string() +
                             " (BOOKSTORE_POSTGRES_BIN) does not contain a PostgreSQL server");
}

// Returns an empty path if the variable is not set.
fs::path named_programs() {
  const char* const named = std::getenv("BOOKSTORE_POSTGRES_BIN");
  return named == nullptr ? "" : named;
}

std::string installation_advice(int major) {
  return "install that version (on Debian and Ubuntu, the package postgresql-" +
         std::to_string(major) + "; see https://www.postgresql.org/download). Unless it is under " +
         kInstalledIn + ", name the folder of its programs in BOOKSTORE_POSTGRES_BIN";
}

}  // namespace

absl::StatusOr<PostgresVersions> installed_postgres() {
  PostgresVersions found;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(kInstalledIn, error)) {
    const int version = leading_number(entry.path().filename().string());
    if (version > 0 && fs::exists(entry.path() / "bin" / "postgres", error))
      found[version] = entry.path() / "bin";
  }
  if (const fs::path named = named_programs(); !named.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(const int version, version_of_programs(named));
    found[version] = named;
  }
  if (found.empty())
    return absl::NotFoundError(
        "PostgreSQL's programs are not installed in /usr/lib/postgresql; install PostgreSQL, name "
        "the folder of its programs in BOOKSTORE_POSTGRES_BIN, or run this command on a host that "
        "has it");
  return found;
}

int version_of_database(const fs::path& data) {
  const auto text = base::read_file(data / "PG_VERSION");
  return text.ok() ? leading_number(*text) : 0;
}

absl::StatusOr<fs::path> choose_postgres(const PostgresVersions& installed, const fs::path& data) {
  const int needed = version_of_database(data);
  if (needed == 0) {
    for (const auto& [version, bin] : installed)
      if (bin == named_programs()) return bin;
    return installed.rbegin()->second;
  }
  if (const auto found = installed.find(needed); found != installed.end()) return found->second;
  std::string installed_list;
  for (const auto& [version, bin] : installed)
    installed_list += (installed_list.empty() ? "" : ", ") + std::to_string(version);
  return absl::FailedPreconditionError(
      "the database in " + data.string() + " was created by PostgreSQL " + std::to_string(needed) +
      " and requires that version (installed: " + installed_list + "); " +
      installation_advice(needed) +
      ". To move the data to a newer version, see docs/operations.md");
}

absl::StatusOr<int> choose_client_version(const PostgresVersions& installed, int major) {
  if (const auto found = installed.lower_bound(major); found != installed.end())
    return found->first;
  return absl::FailedPreconditionError("the programs of PostgreSQL " + std::to_string(major) +
                                       " or later are required; " + installation_advice(major));
}

}  // namespace bookstore::platform
