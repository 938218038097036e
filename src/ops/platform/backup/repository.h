#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "platform/backup/contents.h"
#include "platform/config/settings.h"
#include "platform/supervisor/subprocess.h"

// Configures and calls pgBackRest (docs/adr/0119). No error and no argument contains a secret.
namespace bookstore::platform {

// The values of the --backup-* options, with the contents of the files that they name.
struct RepositoryOptions {
  std::string location;  // an absolute folder, or s3://BUCKET[/PATH]
  std::string passphrase;
  std::string s3_endpoint;  // HOST[:PORT]
  std::string s3_region, s3_key_id, s3_secret;
  std::string s3_ca;  // PEM; empty: the system's authorities
  base::DurationMs interval_ms = 0;
  int64_t keep = 0;
  uint64_t wal_limit_bytes = 0;

  bool is_s3() const { return location.starts_with("s3://"); }
};

// Reads the options from `settings`, which must pass setting_error() and contain backup-repository.
// Without backup-passphrase-file, the passphrase is empty. An error names the option.
absl::StatusOr<RepositoryOptions> read_repository_options(const Settings& settings);

// Returns the first line of a private file, or InvalidArgument if it is not a valid passphrase.
absl::StatusOr<std::string> read_passphrase(const std::filesystem::path& file);

// Returns FailedPrecondition, with the remedy, if pgBackRest is not installed.
absl::Status check_pgbackrest_installed();

// A PostgreSQL server on this machine.
struct LocalServer {
  std::filesystem::path data;
  std::filesystem::path socket_folder;  // not needed for a restore
  int port = 5432;
  std::optional<User> user;  // who runs it; empty: the current user

  // Makes `user` the owner of `path`.
  absl::Status take_ownership(const std::filesystem::path& path) const;
};

// The methods block and are thread-safe. They poll `cancelled`, and return Cancelled if it is true.
class Repository {
 public:
  using Cancelled = std::function<bool()>;

  // Writes pgBackRest's configuration, with the secrets, to the private folder `work`, whose parent
  // must exist and be accessible to the server's user. Does not access the repository.
  static absl::StatusOr<Repository> configure(RepositoryOptions options, LocalServer server,
                                              const std::filesystem::path& work);

  // Returns NotFound if there is no repository at the location, Unauthenticated if the passphrase
  // does not decrypt it, DataLoss if its index is damaged, and Unavailable if it is unreachable.
  absl::StatusOr<RepositoryInfo> info(const Cancelled& cancelled) const;
  // Lists the WAL from the start of `backup` on, for follow_wal(), and all timeline history files.
  absl::StatusOr<std::vector<WalFile>> list_wal(const RepositoryInfo& info,
                                                const BaseBackup& backup,
                                                const Cancelled& cancelled) const;
  // Returns true if the backup has its manifest and its recorded size. Does not read the contents.
  absl::StatusOr<bool> has_files(const BaseBackup& backup, const Cancelled& cancelled) const;

  // Runs a command, such as {"restore", "--set=LABEL"}, as the server's user and returns its
  // output, which `on_output` also receives in pieces. An error has pgBackRest's message.
  absl::StatusOr<std::string> run(
      const std::vector<std::string>& arguments, base::DurationMs timeout_ms,
      const Cancelled& cancelled,
      const std::function<void(std::string_view)>& on_output = {}) const;

  // Returns the settings, as "name=value", with which the server archives to the repository.
  std::vector<std::string> archive_settings() const;

  const RepositoryOptions& options() const { return options_; }
  const LocalServer& server() const { return server_; }
  const std::filesystem::path& work() const { return work_; }

 private:
  absl::StatusOr<std::vector<WalFile>> list(std::vector<std::string> arguments,
                                            const Cancelled& cancelled) const;

  RepositoryOptions options_;
  LocalServer server_;
  std::filesystem::path work_;
  std::string program_;
};

}  // namespace bookstore::platform
