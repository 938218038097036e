#include "platform/backup/setup.h"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "base/bytes.h"
#include "base/file.h"
#include "base/status.h"
#include "crypto/hash.h"
#include "platform/options.h"

namespace bookstore::platform {
namespace {

namespace fs = std::filesystem;

constexpr base::DurationMs kCreateRepositoryTimeoutMs = 120'000;

// The lines of first_use_record().
enum FirstUseLine { kUsedLocation, kUsedDataFolder, kUsedIdentity, kFirstUseLines };

fs::path pgbackrest_folder(const LocalServer& server) {
  return server.data.parent_path() / "pgbackrest";
}

// The system identifier is the first field of the control file in every version.
absl::StatusOr<std::string> read_system_id(const LocalServer& server) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string control,
                             base::read_file(server.data / "global/pg_control"));
  uint64_t id = 0;
  std::memcpy(&id, control.data(), std::min(sizeof id, control.size()));
  return std::to_string(id);
}

absl::Status check_repository_is_outside(const fs::path& repository, const fs::path& folder) {
  if (!(repository / "").string().starts_with((folder / "").string())) return absl::OkStatus();
  return absl::InvalidArgumentError("--backup-repository: " + repository.string() +
                                    " would be lost together with " + folder.string() +
                                    "; choose a folder on another disk, or an S3 bucket");
}

// Creates only the last component, because a missing parent suggests an unmounted disk.
absl::Status create_repository_folder(const fs::path& folder, const LocalServer& server) {
  std::error_code error;
  BOOKSTORE_RETURN_IF_ERROR(
      check_repository_is_outside(fs::weakly_canonical(folder, error), server.data.parent_path()));
  if (mkdir(folder.c_str(), 0700) != 0 && errno != EEXIST)
    return base::file_error("cannot create", folder);
  for (fs::directory_iterator entry(folder, error), end; entry != end; entry.increment(error))
    if (entry->path().filename() != "lost+found") return absl::OkStatus();
  if (error) return absl::InvalidArgumentError(error.message());
  // A network file system may refuse this and still let the user write.
  server.take_ownership(folder / ".").IgnoreError();
  return absl::OkStatus();
}

absl::Status create_or_check_repository(const RepositoryOptions& options, const LocalServer& server,
                                        const Repository::Cancelled& cancelled) {
  if (!options.is_s3())
    BOOKSTORE_RETURN_IF_ERROR(create_repository_folder(options.location, server));
  const fs::path trial = pgbackrest_folder(server).string() + ".new";
  const absl::Cleanup remove_trial = [&trial] {
    std::error_code ignored;
    fs::remove_all(trial, ignored);
  };
  BOOKSTORE_ASSIGN_OR_RETURN(const auto repository, Repository::configure(options, server, trial));
  absl::Status found = own_repository_info(repository, cancelled).status();
  if (!absl::IsNotFound(found)) return found;
  return repository.run({"stanza-create", "--no-online"}, kCreateRepositoryTimeoutMs, cancelled)
      .status();
}

absl::Status with_repository_advice(const absl::Status& error, const RepositoryOptions& options,
                                    const LocalServer& server) {
  std::string advice = "choose a new, empty location with --backup-repository";
  if (absl::IsUnauthenticated(error)) {
    advice =
        "a repository keeps its first passphrase and serves one shop, so use that "
        "passphrase, or " +
        advice;
  } else if (!absl::IsFailedPrecondition(error) && !absl::IsDataLoss(error)) {
    advice = options.is_s3() ? "check the bucket and the --backup-s3-* options; the endpoint needs "
                               "the host name in its certificate"
                             : "check that its disk is mounted and that the user " +
                                   server.user.value_or(current_user()).name + " can write there";
  }
  return {error.code(), "cannot use the backup repository " + options.location + ": " +
                            base::str(error.message()) + "; " + advice};
}

absl::StatusOr<std::string> ensure_passphrase(const fs::path& file, bool in_use,
                                              const LocalServer& server) {
  std::error_code ignored;
  if (fs::exists(file, ignored)) return read_passphrase(file);
  if (in_use)
    return absl::FailedPreconditionError(
        "the backup passphrase " + file.string() +
        " is missing; put back your copy, or the value of repo1-cipher-pass in " +
        (pgbackrest_folder(server) / "pgbackrest.conf").string() + ", with mode 600");
  BOOKSTORE_RETURN_IF_ERROR(ensure_key_file(file));
  return read_passphrase(file);
}

}  // namespace

absl::Status check_backup_options(const Settings& settings, const StateDir& state) {
  if (!settings.contains("backup-repository")) return absl::OkStatus();
  if (settings.contains("database") && settings.at("database").front() != kPrivateDatabase)
    return absl::InvalidArgumentError(
        "--backup-repository works only with the embedded database; back up an external one with "
        "its own tools, and pass '--unset backup-repository --external-backup' (docs/backups.md)");
  std::error_code ignored;
  if (fs::exists(state.drill_marker(), ignored))
    return absl::FailedPreconditionError(
        "--backup-repository: this shop is a restore drill, which must not write to a repository; "
        "to replace the original, run 'restore --take-over'");
  BOOKSTORE_ASSIGN_OR_RETURN(const RepositoryOptions options, read_repository_options(settings));
  if (!options.is_s3())
    BOOKSTORE_RETURN_IF_ERROR(
        check_repository_is_outside(fs::weakly_canonical(options.location, ignored), state.path()));
  return check_pgbackrest_installed();
}

fs::path first_use_record(const LocalServer& server) {
  return pgbackrest_folder(server) / "first-use";
}

absl::StatusOr<RepositoryInfo> own_repository_info(const Repository& repository,
                                                   const Repository::Cancelled& cancelled) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string system_id, read_system_id(repository.server()));
  auto info = repository.info(cancelled);
  if (!info.ok() || info->system_id == system_id) return info;
  return absl::FailedPreconditionError(
      "it holds the backups of another database: that of another shop, or of this one before it "
      "was upgraded or loaded from a dump ('restore' recovers that database)");
}

absl::StatusOr<Repository> set_up_repository(const Settings& settings, const LocalServer& server,
                                             const fs::path& default_passphrase,
                                             terminal::Console& console,
                                             const Repository::Cancelled& cancelled) {
  BOOKSTORE_RETURN_IF_ERROR(check_pgbackrest_installed());
  BOOKSTORE_ASSIGN_OR_RETURN(RepositoryOptions options, read_repository_options(settings));
  const fs::path record = first_use_record(server);
  std::vector<std::string> used = absl::StrSplit(base::read_file(record).value_or(""), '\n');
  used.resize(kFirstUseLines);
  const bool in_use = used[kUsedLocation] == options.location;
  std::error_code ignored;
  if (in_use && fs::exists(used[kUsedDataFolder], ignored) &&
      !fs::equivalent(used[kUsedDataFolder], server.data, ignored))
    return absl::FailedPreconditionError(
        "this database is a copy of " + used[kUsedDataFolder] + ", which archives to " +
        options.location + "; pass '--unset backup-repository', or remove the original");
  const bool own_passphrase = !options.passphrase.empty();
  if (!own_passphrase) {
    BOOKSTORE_ASSIGN_OR_RETURN(options.passphrase,
                               ensure_passphrase(default_passphrase, in_use, server));
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string system_id, read_system_id(server));
  const std::string identity = base::to_hex(crypto::hmac_sha256(options.passphrase, system_id));
  if (!in_use || used[kUsedIdentity] != identity) {
    console.line("checking the backup repository " + options.location);
    absl::Status usable = create_or_check_repository(options, server, cancelled);
    if (absl::IsCancelled(usable)) return usable;
    if (!usable.ok()) return with_repository_advice(usable, options, server);
    console.line("IMPORTANT: a restore needs the passphrase in " +
                 (own_passphrase ? settings.at("backup-passphrase-file").front()
                                 : default_passphrase.string()) +
                 "; keep a copy away from this machine");
  }
  used = {options.location, server.data, identity};
  BOOKSTORE_ASSIGN_OR_RETURN(Repository repository,
                             Repository::configure(options, server, pgbackrest_folder(server)));
  BOOKSTORE_RETURN_IF_ERROR(base::write_file(record, absl::StrJoin(used, "\n"), {.mode = 0600}));
  BOOKSTORE_RETURN_IF_ERROR(server.take_ownership(record));
  return repository;
}

}  // namespace bookstore::platform
