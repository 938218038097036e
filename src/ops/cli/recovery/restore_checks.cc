#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/file.h"
#include "base/status.h"
#include "cli/recovery/restore_plan.h"
#include "cluster_record/cluster_store.h"
#include "crypto/hash.h"
#include "keys/platform_key.h"
#include "platform/config/config_file.h"
#include "platform/os/ports.h"
#include "platform/postgres/database_checks.h"
#include "platform/postgres/embedded_postgres.h"
#include "platform/postgres/server_check.h"
#include "platform/state/endpoints.h"
#include "platform/state/executor_folders.h"
#include "postgres/schema_version.h"

namespace bookstore::cli {
namespace {

namespace fs = std::filesystem;

constexpr postgres::Statement kStoredClosure{"SELECT closed_code AS value FROM executor.cluster"};

absl::Status check_schema_is_known(int64_t version) {
  const int newest = postgres::built_schema_version();
  if (version <= newest) return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrCat("a newer version wrote this database (schema ",
                                                    version, "; this version supports up to ",
                                                    newest, "); restore it with that version"));
}

ExecutorLogs find_executor_logs(const platform::StateDir& state, const std::string& cluster_id) {
  const auto ours = cluster_record::ClusterId::parse(cluster_id);
  ExecutorLogs logs;
  for (const platform::ExecutorFolder& folder : platform::find_executor_folders(state)) {
    const auto theirs = cluster_record::ClusterId::parse(folder.cluster_id);
    if (folder.replaced) {
      if (folder.has_log && ours && theirs && ours->lineage == theirs->lineage)
        logs.replaced[fs::path(folder.path).replace_extension()] = folder.path;  // newest is last
    } else if (ours && theirs && ours->lineage != theirs->lineage) {
      logs.foreign.push_back(folder.path);
    } else if (folder.has_log) {
      logs.own.push_back(folder.path);
    }
  }
  for (const fs::path& member : logs.own) logs.replaced.erase(member);
  return logs;
}

bool is_backup_option(const platform::Settings::value_type& setting) {
  return setting.first.starts_with("backup-");
}

// Returns true if the source is a repository. The options decide if the source is unrecognisable.
bool names_repository(const RestoreOptions& options) {
  const std::set<fs::path> names = folder_entry_names(options.backup);
  if (options.backup.empty() || names.contains(kBackupManifest)) return false;
  return options.backup.string().starts_with("s3://") || names.contains("archive") ||
         std::ranges::any_of(options.settings, is_backup_option);
}

absl::Status check_empty_folder(const RestorePlan& plan) {
  std::set<fs::path> names = folder_entry_names(plan.state.path());
  // The other files of an interrupted restore have already passed this check.
  if (names.contains(plan.state.restore_marker().filename()) &&
      !platform::has_embedded_database(plan.state))
    return absl::OkStatus();
  for (const fs::path& harmless :
       {plan.state.logs(), plan.state.lock(), plan.state.passphrase_file(), fs::path("lost+found")})
    names.erase(harmless.filename());
  if (names.empty() || plan.options.replace) return absl::OkStatus();
  return absl::AlreadyExistsError(
      plan.state.path().string() +
      " is not empty; choose an empty --state, or pass --replace, which deletes nothing");
}

absl::Status check_repository_options(RestorePlan& plan) {
  if (plan.external())
    return absl::InvalidArgumentError(
        "a repository is restored to a server on this machine; omit --database and unset "
        "BOOKSTORE_DATABASE");
  if (!plan.options.key.empty() || plan.options.without_key)
    return absl::InvalidArgumentError(
        "a repository contains the keys; omit --key and --without-key");
  if (plan.options.target.time_ms > plan.context.clock.wall_ms())
    return absl::OutOfRangeError(
        "--time is in the future; check its offset from UTC, or omit it to restore the newest "
        "point");
  BOOKSTORE_RETURN_IF_ERROR(check_empty_folder(plan));
  platform::Settings settings = plan.options.settings;
  std::error_code ignored;
  if (settings
          .try_emplace("backup-passphrase-file", std::vector{plan.state.passphrase_file().string()})
          .second &&
      !fs::exists(plan.state.passphrase_file(), ignored))
    return absl::InvalidArgumentError(
        "pass the repository's passphrase with --backup-passphrase-file FILE");
  const std::string source = plan.options.backup.string().starts_with("s3://")
                                 ? plan.options.backup
                                 : platform::StateDir(plan.options.backup).path();
  if (const std::string error = platform::setting_error("backup-repository", {source});
      !error.empty())
    return absl::InvalidArgumentError(source + ": " + error);
  settings["backup-repository"] = {source};
  BOOKSTORE_ASSIGN_OR_RETURN(plan.repository, platform::read_repository_options(settings));
  return platform::check_pgbackrest_installed();
}

// Decides how the restored shop's options differ from `config`, the text of its bookstore.toml.
absl::Status choose_restored_options(RestorePlan& plan, const std::string& config) {
  BOOKSTORE_ASSIGN_OR_RETURN(const platform::Settings stored, platform::parse_config(config));
  if (!plan.options.take_over &&
      (plan.repository || !platform::read_endpoints(plan.state.endpoints()).ok())) {
    // A drill must neither occupy the original's address nor receive its shoppers.
    base::SystemRandom random;
    BOOKSTORE_ASSIGN_OR_RETURN(const uint16_t port, platform::choose_consecutive_ports(1, random));
    plan.changes = {{"http", std::vector{std::to_string(port)}},
                    {"listen", std::nullopt},
                    {"orchestrators", std::nullopt}};
  }
  // A loaded dump is a new server, whose WAL does not continue that in the repository.
  const bool archives = plan.options.take_over && plan.repository;
  plan.stops_archiving = !plan.repository && stored.contains("backup-repository");
  for (const auto& setting : stored) {
    if (!is_backup_option(setting)) continue;
    const bool kept = archives && !setting.first.starts_with("backup-s3-");
    plan.changes[setting.first] = kept ? std::optional(setting.second) : std::nullopt;
  }
  for (const auto& setting : plan.options.settings)
    if (archives || !is_backup_option(setting)) plan.changes[setting.first] = setting.second;
  if (archives) plan.changes["backup-repository"] = std::vector{plan.repository->location};
  plan.changes["backup-passphrase-file"] = std::nullopt;  // the default file is written
  return absl::OkStatus();
}

absl::Status check_external_target(RestorePlan& plan) {
  BOOKSTORE_RETURN_IF_ERROR(
      platform::check_server(plan.options.database, {}, plan.context.console, plan.context.clock));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection, plan.context.connect(plan.options.database));
  BOOKSTORE_RETURN_IF_ERROR(postgres::check_schema_files(*connection, plan.context.deadline()));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto found, read_contents(*connection, plan.context.deadline()));
  if (plan.manifest.has_value()) {
    if (found.tables == 0) return absl::OkStatus();
    // The load is one transaction, so an interrupted restore has loaded everything or nothing.
    if (base::read_file(plan.state.restore_marker()).value_or("") != plan.marker() ||
        found.key_check != plan.contents.key_check ||
        found.order_count() != plan.contents.order_count())
      return absl::FailedPreconditionError(
          "the database in --database is not empty; create an empty one for the backup");
  } else if (found.schema_version == 0) {
    return absl::FailedPreconditionError(
        "the database in --database contains no shop; to load a backup into it, pass its folder");
  }
  plan.contents = found;
  plan.loaded = true;
  // Executors of a closed shop only wait for `reconcile`, so they may keep running.
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string closure,
                             platform::read_if_exists(*connection, "executor.cluster",
                                                      kStoredClosure, plan.context.deadline()));
  if (!closure.empty() && plan.options.take_over && !plan.options.new_cluster)
    return absl::OkStatus();
  BOOKSTORE_ASSIGN_OR_RETURN(const bool running,
                             platform::has_running_executors(*connection, plan.context.stop));
  if (!running) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "the database in --database is live: order executors are running on it. Check the URL; if "
      "it is the restored database, stop the executors and repeat this command");
}

absl::Status check_restored_key(RestorePlan& plan) {
  const fs::path file = plan.options.key.empty() ? plan.state.key_file() : plan.options.key;
  const auto key = plan.options.key.empty() ? keys::load_platform_key(file, keys::IfMissing::kFail)
                                            : keys::load_platform_key_file(file);
  const std::string advice =
      "; pass the shop's platform key with --key FILE, or --without-key "
      "if it is lost";
  if (!key.ok()) return absl::FailedPreconditionError(base::str(key.status().message()) + advice);
  const std::string check_value = keys::key_check_value(*key);
  if (!plan.contents.key_check.empty() && plan.contents.key_check != check_value)
    return absl::FailedPreconditionError("the key in " + file.string() +
                                         " is not the key of this database" + advice);
  const auto present = keys::load_platform_key_file(plan.state.key_file());
  if (!plan.options.key.empty() &&
      !(present.ok() && keys::key_check_value(*present) == check_value)) {
    BOOKSTORE_ASSIGN_OR_RETURN(std::string text, base::read_file(file));
    plan.new_key.emplace(std::move(text));
  }
  return absl::OkStatus();
}

absl::Status check_state_folder(RestorePlan& plan) {
  plan.logs = find_executor_logs(plan.state, plan.contents.cluster_id);
  const bool has_logs = !plan.logs.own.empty() || !plan.logs.replaced.empty();
  if (has_logs && plan.options.new_cluster)
    return absl::FailedPreconditionError(
        plan.state.path().string() +
        " has executor logs, which may hold later orders; omit --new-cluster");
  const auto last = platform::read_endpoints(plan.state.endpoints());
  std::error_code ignored;
  plan.leaves_external = !plan.external() && last.ok() && last->database_is_external;
  plan.had_database = platform::has_embedded_database(plan.state);
  const char* const conflict = plan.had_database            ? "has a database"
                               : plan.leaves_external       ? "uses an external database"
                               : !plan.logs.foreign.empty() ? "has another shop's executor logs"
                               : plan.new_key && fs::exists(plan.state.key_file(), ignored)
                                   ? "has another platform key"
                                   : nullptr;
  if (conflict != nullptr && !plan.options.replace)
    return absl::AlreadyExistsError(
        absl::StrCat(plan.state.path().string(), " already ", conflict,
                     "; choose an empty --state, or pass --replace, which deletes nothing"));
  // A drill changes the folder's options, and ends with the deletion of the folder.
  const bool has_shop = conflict != nullptr || (has_logs && !plan.external());
  if (has_shop && !plan.options.take_over && !fs::exists(plan.state.drill_marker(), ignored))
    return absl::FailedPreconditionError(
        plan.state.path().string() +
        " belongs to a real shop; choose an empty --state for a drill, or pass --take-over");
  return absl::OkStatus();
}

}  // namespace

std::set<fs::path> folder_entry_names(const fs::path& folder) {
  std::set<fs::path> names;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(folder, ignored))
    names.insert(entry.path().filename());
  return names;
}

std::string RestorePlan::marker() const {
  const std::string checksum = manifest ? manifest->sha256 : "";
  return base::to_hex(crypto::sha256(checksum + options.database)) + "\n";
}

absl::Status check_restore(RestorePlan& plan) {
  if (!plan.external() && plan.options.backup.empty())
    return absl::InvalidArgumentError("pass a repository, a backup's folder or --database URL");
  if (platform::running_supervisor(plan.state).has_value())
    return absl::FailedPreconditionError(
        "a platform is running in " + plan.state.path().string() +
        "; stop it with './bookstore down', or choose another --state");
  BOOKSTORE_RETURN_IF_ERROR(platform::check_folder_schema(plan.state));
  if (plan.options.new_cluster && !plan.external())
    return absl::InvalidArgumentError("--new-cluster needs an external --database");
  if (names_repository(plan.options)) return check_repository_options(plan);
  const RecoveryTarget& target = plan.options.target;
  if (target.time_ms || !target.base_backup.empty() || target.accept_wal_gap ||
      std::ranges::any_of(plan.options.settings, is_backup_option))
    return absl::InvalidArgumentError(
        "the source is not a repository, so --time, --base-backup, --accept-wal-gap and the "
        "--backup-* options do not apply");
  if (!plan.options.backup.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(plan.manifest, open_backup(plan.options.backup, plan.context.stop));
    BOOKSTORE_RETURN_IF_ERROR(check_backup_schema(plan.options.backup, *plan.manifest));
    plan.contents = plan.manifest->contents;
    plan.result.orders_until = plan.manifest->snapshot_time;
    const auto version = static_cast<int>(plan.manifest->postgres_version);
    BOOKSTORE_RETURN_IF_ERROR(platform::DumpPrograms::find(version, plan.context.stop).status());
  }
  if (plan.external()) BOOKSTORE_RETURN_IF_ERROR(check_external_target(plan));
  BOOKSTORE_RETURN_IF_ERROR(check_schema_is_known(plan.contents.schema_version));
  if (!plan.options.without_key) BOOKSTORE_RETURN_IF_ERROR(check_restored_key(plan));
  BOOKSTORE_RETURN_IF_ERROR(check_state_folder(plan));
  return choose_restored_options(plan, base::read_file(plan.state.config_file()).value_or(""));
}

absl::Status check_recovered_shop(RestorePlan& plan, const std::string& url) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection, plan.context.connect(url));
  BOOKSTORE_RETURN_IF_ERROR(postgres::check_schema_files(*connection, plan.context.deadline()));
  BOOKSTORE_ASSIGN_OR_RETURN(plan.contents, read_contents(*connection, plan.context.deadline()));
  if (plan.contents.schema_version == 0)
    return absl::FailedPreconditionError(
        "the restored server has no shop in the database 'bookstore'");
  BOOKSTORE_RETURN_IF_ERROR(check_schema_is_known(plan.contents.schema_version));
  if (plan.result.packaged) {
    BOOKSTORE_RETURN_IF_ERROR(platform::install_saved_files(plan.files, plan.scratch));
    return run_package_script(plan, plan.options.replace ? "check" : "check-empty");
  }
  BOOKSTORE_RETURN_IF_ERROR(check_state_folder(plan));
  const auto config = plan.files.find("bookstore.toml");
  return choose_restored_options(plan, config == plan.files.end() ? "" : config->second);
}

}  // namespace bookstore::cli
